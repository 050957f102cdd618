// The lock of a FILE between two threads, one case for each argument.
#include <omp.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <string.h>
#include <unistd.h>

#define CASE(name) if (strcmp(which, name) == 0)

static const char* which;
static FILE* file;
int item;

static void wrong(int first) {
  CASE("flush_beside") first ? putc_unlocked('x', file) : fflush(NULL);
  CASE("by_caller") fprintf(file, "%d", first);
  CASE("end_beside") first ? (item = feof_unlocked(file)) : getc(file);
  CASE("seek_beside") first ? putc_unlocked('x', file) : fseek(file, 0, SEEK_SET);
  if (strstr(which, "too_late") != NULL && !first) {
    usleep(100);
    flockfile(file);
    funlockfile(file);
    putc_unlocked('x', file);
  }
  CASE("too_late") if (first) fputs("text", file);
  CASE("too_late_for_flush") if (first) fflush(NULL);
  CASE("leaked") if (!first) flockfile(file);
  CASE("printing") {
    if (first) {
      flockfile(file);
      item++;
      funlockfile(file);
    } else {
      fputs("text", file);
      item++;
    }
  }
  if (strstr(which, "blocked") == NULL) return;
  if (first) flockfile(file);
#pragma omp barrier
  CASE("flush_blocked") if (!first) fflush(NULL);
  CASE("close_blocked") if (!first) fclose(file);
#pragma omp barrier
}

static void right(int first) {
  CASE("own_files") {
    FILE* own = fopen("/dev/null", "w");
    fputs("text", own);
    fflush(NULL);
    fclose(own);
  }
  CASE("in_memory") fputs("text", file);
  CASE("nested") {
    fputs("text", file);
    flockfile(file);
    flockfile(file);
    funlockfile(file);
    if (!ferror_unlocked(file)) putc_unlocked('x', file);
    funlockfile(file);
  }
  if (strstr(which, "waits") == NULL) return;
  if (first) flockfile(file);
#pragma omp barrier
  if (first) {
    item++;
    putc_unlocked('x', file);
    funlockfile(file);
    return;
  }
  CASE("close_waits") fclose(file);
  CASE("call_waits") fputs("text", file);
  item++;
}

int main(int argc, char** argv) {
  which = argv[argc - 1];
  file = fopen("/dev/null", "w");
  CASE("in_memory") file = fmemopen(NULL, 100, "w");
  // With a buffer, the inline putc_unlocked calls nothing.
  fputs("text", file);
  CASE("by_caller") __fsetlocking(file, FSETLOCKING_BYCALLER);
#pragma omp parallel num_threads(2)
  {
    wrong(omp_get_thread_num() == 0);
    right(omp_get_thread_num() == 0);
  }
  CASE("leaked") fputs("text", file);
}
