#!/bin/sh
# A process goes on after its main thread has exited. tests/linux/probes/processes.py compares the details with Linux.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc
needs_namespaces

cc -O1 -w -pthread -o join_main "$FAULTLINE_SOURCE_DIR/tests/servers/join_main.c"
scenario 1 '"command": "exec ./join_main", "on_exit": "done"' '"duration": "30s", "quiet": "25s"'
ran 0 --set 'systems.0.config.files=["join_main"]'
logged '^joined$'

# No probe asks this, because older kernels take the code of the main thread.
cat >codes.c <<'END'
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>
static void* last(void* main_thread) {
  pthread_join(*(pthread_t*)main_thread, NULL);
  return (void*)syscall(SYS_exit, 7);
}
int main(void) {
  static pthread_t first, second;
  first = pthread_self();
  pthread_create(&second, NULL, last, &first);
  syscall(SYS_exit, 3);
}
END
cc -pthread -o codes codes.c
# shellcheck disable=SC2016
scenario 1 '"command": "./codes; echo status $?; sleep 9"'
ran 0 --set 'systems.0.config.files=["codes"]'
logged '^status 7$'
finish
