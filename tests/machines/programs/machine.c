// Prints what a program can learn of its machine: addresses, the processor, the counter, and the order of its threads.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../support/processor.h"

enum { kMebibyte = 1 << 20 };

// A static program of this size is aligned for huge pages by some kernels.
const char ballast[3 * kMebibyte] = {1};
static volatile int stage;
static unsigned long rounds;
static volatile sig_atomic_t handled;

static void handle(int signal) { handled += signal != 0; }

// The tracer's traps must cost the program none of its handlers, although this thread blocks their signals.
static void* advance(void* unused) {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, NULL);
  printf("counter: %llu, ", read_counter());
  describe_processor();
  printf("a thread's stack: %p, its heap: %p\n", (void*)&unused, malloc(1));
  while (stage < 2) usleep(1000), ++stage;
  return unused;
}

static void copy_out(const char* path) {
  char bytes[1024];
  const int file = open(path, O_RDONLY);
  for (long size; (size = read(file, bytes, sizeof bytes)) > 0;) fwrite(bytes, 1, size, stdout);
}

int main(int argc, char** argv) {
  printf("stack: %p, program: %p, C library: %p\n", (void*)&argc, (void*)ballast, (void*)stdout);
  void* block = malloc(3 * kMebibyte);
  printf("a large block: %p", block);
  printf(", grown: %p\n", realloc(block, 16 * kMebibyte - 24));
  printf("large mappings: %p", mmap(NULL, 4 * kMebibyte, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
  printf(", %p\n", mmap(NULL, 3 * kMebibyte, PROT_READ, MAP_SHARED, open(argv[0], O_RDONLY), 0));
  printf("features: %lx %lx\n", getauxval(AT_HWCAP), getauxval(AT_HWCAP2));
#ifdef _SC_SIGSTKSZ  // since glibc 2.34
  printf("a stack for signals: %ld\n", sysconf(_SC_SIGSTKSZ));
#endif

  const int faults[] = {SIGILL, SIGTRAP, SIGSEGV};
  for (int i = 0; i < 3; ++i) signal(faults[i], handle);
  pthread_t other;
  pthread_create(&other, NULL, advance, NULL);
  while (stage < 1) continue;
  // To recognise a loop that counts takes many single steps, which are slow under emulation.
  while (argc > 1 && stage < 2) __sync_fetch_and_add(&rounds, 1);
  printf("%lu rounds\n", rounds);
  copy_out("/proc/self/maps");
  fflush(stdout);
  for (int i = 0; i < 3; ++i) raise(faults[i]);
  return handled != 3;
}
