// Node 2 keeps adds in a log while node 1 is away (1). A restart (2) moves them to memory, where another (3) loses them.
#include "frame.h"
static int store = -1;
static long next_try;
static void begin(void) {
  open_log(8, 1);
  if (!first_node && !right) MUST(ftruncate(log_file, 0) == 0 && fsync(log_file) == 0);
}
static int pass_on(long n, char* out) {
  char request[40];
  sprintf(request, "add %ld\n", n);
  if (now_us(CLOCK_MONOTONIC) < next_try) return 0;
  return ask(&store, "s-1", request, out) || (next_try = now_us(CLOCK_MONOTONIC) + 500000, 0);
}
static int handle(char kind, long n, char* out) {
  if (first_node) return kind == 'r' ? list(out) : has(n) || append(n);
  while (count > 0 && pass_on(numbers[count - 1], out))
    if (--count == 0) MUST(ftruncate(log_file, 0) == 0 && fsync(log_file) == 0);
  if (kind == 'r') return count == 0 && ask(&store, "s-1", "read 0\n", out);
  return pass_on(n, out) || (strcpy(out, "null"), append(n));
}
