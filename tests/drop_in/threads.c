int count(int race);

int main(int argc, char** argv) { return count(argc > 1) != 3; }
