#!/bin/sh
# Threads that wait in a loop let the others run, and the run repeats.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc
needs_namespaces

cat >spin.c <<'END'
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <unistd.h>

static volatile int stage;
static unsigned long rounds;

static void* advance(void* unused) {
  while (stage < 3) usleep(1000), ++stage;
  return unused;
}

int main(void) {
  pthread_t other;
  pthread_create(&other, NULL, advance, NULL);
  while (stage < 1) continue;
  while (stage < 2) sched_yield();
  while (stage < 3) __sync_fetch_and_add(&rounds, 1);
  printf("done after %lu rounds\n", rounds);
}
END
cc -O1 -pthread spin.c -o spin
scenario 1 '"command": "./spin", "on_exit": "done"'
sed -i 's/probe.py/spin/' s.json
exits 0 "$SIMULATE" run s.json --allow /bin/sh --verify
ran 0
logged 'done after [1-9]'
mv log first
ran 0
same_bytes first log
