// A record takes two writes. After a kill between them, the half stays, and all later records are misread.
#include "frame.h"
static void begin(void) { open_log(16, right); }
static int handle(char kind, long n, char* out) {
  if (kind == 'r') return open_log(16, right), list(out);
  MUST(put(log_file, &(long){n + 1}, 8) && put(log_file, &(long){0}, 8) && fsync(log_file) == 0);
  return 1;
}
