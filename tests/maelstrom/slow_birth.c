// Preloaded, it holds up each new guest while that still has all descriptors of its parent, as a busy machine does.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <time.h>

static long (*real)(long, ...);

__attribute__((constructor)) static void find_real(void) { real = (long (*)(long, ...))dlsym(RTLD_NEXT, "syscall"); }

long syscall(long number, ...) {
  long a[6];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < 6; ++i) a[i] = va_arg(list, long);
  va_end(list);
  if (number == SYS_setsid) real(SYS_nanosleep, &(struct timespec){0, 10000000}, 0L);
  return real(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}
