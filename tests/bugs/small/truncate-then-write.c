// The last id is saved with O_TRUNC, write and fsync. A kill after the first leaves an empty file.
#include "frame.h"
static long last;
static void begin(void) { last = load("last"); sync_folder(); }
static int handle(char kind, long n, char* out) {
  ++last;
  (right ? replace : write_file)("last", &last, 8);
  return sprintf(out, "%ld", last);
}
