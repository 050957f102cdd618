// Node 2 caches node 1's sum under a lease of 100 ms, which it measures by the wall clock.
#include "frame.h"
static long sum, until;
static int owner = -1;
static void begin(void) { if (first_node) sum = load("sum"), replace("sum", &sum, 8), usleep(150000); }
static int handle(char kind, long n, char* out) {
  long now = now_us(first_node || right ? CLOCK_MONOTONIC : CLOCK_REALTIME);
  char request[40];
  if (first_node) {
    if (kind == 'l') until = now + 150000;
    while (kind == 'a' && (now = now_us(CLOCK_MONOTONIC)) < until) usleep(until - now);
    if (kind == 'a') sum += n, replace("sum", &sum, 8);
  } else if (kind == 'a') {
    return sprintf(request, "add %ld\n", n), ask(&owner, "s-1", request, out);
  } else if (now >= until) {
    if (!ask(&owner, "s-1", "lease 0\n", out)) return 0;
    sum = atol(out), until = now + 100000;
  }
  return sprintf(out, "%ld", sum);
}
