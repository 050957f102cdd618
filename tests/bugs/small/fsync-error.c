// It ignores the result of fsync. After EIO, Linux never writes that page.
#include "frame.h"
static void begin(void) { open_log(4096, 1); }
static int handle(char kind, long n, char* out) {
  if (kind == 'r') return list(out);
  long page[512] = {n + 1};
  MUST(put(log_file, page, sizeof page) && (fsync(log_file) == 0 || !right));
  return remember(n);
}
