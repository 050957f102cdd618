// Wrong: all threads add to `sum` at once. reduction(+ : sum) makes it right.
#include <stdio.h>

int main(void) {
  long sum = 0;
#pragma omp parallel for
  for (int i = 1; i <= 1000; i++) sum += i;
  printf("%ld\n", sum);
}
