// A twentieth of the work is serial.
#include <stdio.h>

static long work(long steps) {
  long sum = 0;
  for (long i = 0; i < steps; i++) sum += i % 7;
  return sum;
}

int main(void) {
  long sum = work(80000);
#pragma omp parallel for reduction(+ : sum)
  for (int i = 0; i < 19 * 16; i++) sum += work(5000);
  printf("%ld\n", sum);
}
