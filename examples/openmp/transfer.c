// Wrong: two transfers take the locks of their accounts in opposite orders.
#include <omp.h>
#include <stdio.h>

omp_lock_t alice, bob;

int main(void) {
  int at_alice = 100, at_bob = 100;
  omp_init_lock(&alice);
  omp_init_lock(&bob);
#pragma omp parallel sections
  {
#pragma omp section
    {
      omp_set_lock(&alice);
      omp_set_lock(&bob);
      at_alice -= 10, at_bob += 10;
      omp_unset_lock(&bob);
      omp_unset_lock(&alice);
    }
#pragma omp section
    {
      omp_set_lock(&bob);
      omp_set_lock(&alice);
      at_bob -= 30, at_alice += 30;
      omp_unset_lock(&alice);
      omp_unset_lock(&bob);
    }
  }
  printf("%d %d\n", at_alice, at_bob);
}
