// It replies, and syncs at once afterwards.
#define AFTER_REPLY MUST(right || fsync(log_file) == 0)
#include "frame.h"
static void begin(void) { open_log(8, 1); }
static int handle(char kind, long n, char* out) {
  if (kind == 'r') return list(out);
  if (right) return append(n);
  MUST(put(log_file, &(long){n + 1}, 8));
  return remember(n);
}
