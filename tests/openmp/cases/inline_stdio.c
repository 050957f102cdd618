// With optimisation, putc_unlocked and getc_unlocked are inline. The arguments are the call, and what guards it.
#include <omp.h>
#include <stdio.h>
#include <string.h>

static void unlocked_call(int puts, FILE* file) {
  if (puts)
    putc_unlocked('x', file);
  else
    getc_unlocked(file);
}

static void locking_call(int puts, FILE* file) {
  if (puts)
    fprintf(file, "%d", 1);
  else
    fgetc(file);
}

int main(int argc, char** argv) {
  const int puts = strcmp(argv[argc - 2], "put") == 0;
  const int locks = strcmp(argv[argc - 1], "lock") == 0;
  const int tries = strcmp(argv[argc - 1], "try") == 0;
  FILE* file = fopen("/dev/zero", puts ? "w" : "r");
  // The file now has a buffer, so the inline forms call nothing.
  locking_call(puts, file);
#pragma omp parallel
  for (int i = 0; i < 5; i++) {
    if (omp_get_thread_num() != 0) {
      locking_call(puts, file);
      continue;
    }
    if (locks) flockfile(file);
    if (tries && ftrylockfile(file) != 0) continue;
    unlocked_call(puts, file);
    if (locks || tries) funlockfile(file);
  }
  return fclose(file);
}
