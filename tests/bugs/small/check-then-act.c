// Threads read the last id from a file and write the next, without a lock.
#define LOCKED right
#include "frame.h"
static void begin(void) { MUST((log_file = open("last", O_RDWR | O_CREAT, 0600)) >= 0); sync_folder(); }
static int handle(char kind, long n, char* out) {
  long id = load("last") + 1;
  MUST(pwrite(log_file, &id, 8, 0) == 8 && fsync(log_file) == 0);
  return sprintf(out, "%ld", id);
}
