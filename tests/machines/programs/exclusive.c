// For arm64: threads that spin with LDXR and STXR, through which single steps never get, and with an atomic that shows no result.
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile int stage;
static int lock = 1;
static long rounds;

static void* advance(void* unused) {
  usleep(1000);
  __atomic_store_n(&lock, 0, __ATOMIC_RELEASE);
  while (stage < 2) usleep(1000), ++stage;
  return unused;
}

int main(void) {
  pthread_t other;
  pthread_create(&other, NULL, advance, NULL);
  int was, failed;
  long count;
  do __asm__ volatile("1: ldaxr %w0, %2; stxr %w1, %w3, %2; cbnz %w1, 1b" : "=&r"(was), "=&r"(failed), "+Q"(lock) : "r"(1));
  while (was != 0);
  while (stage < 1)
    __asm__ volatile("1: ldxr %0, %2; add %0, %0, 1; stxr %w1, %0, %2; cbnz %w1, 1b; mov %0, 0"
                     : "=&r"(count), "=&r"(failed), "+Q"(rounds));
  while (stage < 2) __asm__ volatile(".arch_extension lse; stadd %1, %0" : "+Q"(rounds) : "r"(1L));
  printf("done after %ld rounds\n", rounds);
}
