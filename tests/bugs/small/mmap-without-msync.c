// The last id lives in a mapped file, which is never synced.
#include "frame.h"
static long* last;
static void begin(void) {
  if (access("last", F_OK)) replace("last", &(long){0}, 8);
  sync_folder();
  MUST((last = mmap(0, 8, PROT_READ | PROT_WRITE, MAP_SHARED, open("last", O_RDWR), 0)) != MAP_FAILED);
}
static int handle(char kind, long n, char* out) {
  ++*last;
  MUST(!right || msync(last, 8, MS_SYNC) == 0);
  return sprintf(out, "%ld", *last);
}
