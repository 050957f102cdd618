// The lock of a FILE between two threads, one case for each argument.
#include <omp.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <string.h>

#define CASE(name) if (strcmp(which, name) == 0)

static const char* which;
static FILE* file;
int item;

static void wrong(int first) {
  CASE("flush_beside") first ? putc_unlocked('x', file) : fflush(NULL);
  CASE("by_caller") fprintf(file, "%d", first);
  CASE("too_late") {
    if (first) {
      fputs("text", file);
    } else {
      flockfile(file);
      funlockfile(file);
      fflush_unlocked(file);
    }
  }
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
  CASE("by_caller") __fsetlocking(file, FSETLOCKING_BYCALLER);
#pragma omp parallel num_threads(2)
  {
    wrong(omp_get_thread_num() == 0);
    right(omp_get_thread_num() == 0);
  }
}
