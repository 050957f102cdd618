/* Counts a team of three, with a race if it is asked for. */
int count(int race) {
  int total = 0;
#pragma omp parallel num_threads(3)
  if (race) {
    total++;
  } else {
#pragma omp atomic
    total++;
  }
  return total;
}
