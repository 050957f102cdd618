// It takes each write that is not -1 as whole. A disk that fills up takes only what fits into the last block.
#include "frame.h"
static void begin(void) { open_log(3000, 1); }
static int handle(char kind, long n, char* out) {
  if (kind == 'r') return open_log(3000, 1), list(out);
  long record[375] = {n + 1};
  MUST((right ? put(log_file, record, 3000) : write(log_file, record, 3000) >= 0) && fsync(log_file) == 0);
  return 1;
}
