// Each start writes the log anew, and empties the old one first. A second crash in those 2 ms loses all.
#include "frame.h"
static void begin(void) {
  open_log(8, 1);
  for (long i = 0; i < count; ++i) ++numbers[i];
  if (!right) MUST(ftruncate(log_file, 0) == 0 && fsync(log_file) == 0);
  replace("log", numbers, count * 8);
  open_log(8, 1);
}
static int handle(char kind, long n, char* out) { return kind == 'r' ? list(out) : append(n); }
