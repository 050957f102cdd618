// Threads print into each other's lines. With a second argument, a result follows whose digits depend on the schedule.
#include <omp.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>
#include <string>

int main(int argc, char** argv) {
  const std::string how = argv[1];
  if (how == "unsynced") std::ios::sync_with_stdio(false);
  if (how != "write") std::cout << "items: ";
  long result = 0;
#pragma omp parallel
  {
#pragma omp for schedule(dynamic)
    for (int i = 0; i < 24; ++i) {
      for (int part = 0; part < 3; ++part) {
        const std::string text = part == 2 ? "\n" : std::to_string(i * 7 + part);
#pragma omp critical
        if (how == "printf") {
          std::printf("%d%s", i, text.c_str());
        } else if (how == "write") {
          if (write(STDOUT_FILENO, text.data(), text.size()) < 0) _exit(1);
        } else if (how == "putchar") {
          std::putchar(text.back());
        } else {
          std::cout << i << text;
        }
      }
    }
#pragma omp critical
    result = result * 10 + omp_get_thread_num() + 1;
  }
  if (argc > 2) std::cout << "result " << result << '\n';
}
