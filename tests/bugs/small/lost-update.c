// Threads read and raise a number in memory, without a lock and without a system call between.
#define LOCKED right
#include "frame.h"
static volatile long next;
static void begin(void) { long life = load("life") + 1; replace("life", &life, 8); next = life << 32; }
static int handle(char kind, long n, char* out) {
  long id = next;
  sprintf(out, "%ld", id);
  next = id + 1;
  return 1;
}
