// One mistake for each argument. A comment with its name marks the lines that the report must have.
#include <omp.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CASE(name) if (strcmp(argv[1], name) == 0)

int counter;
struct Account {
  int balance;
};

static int descend(int n) { return n < 0 ? 0 : descend(n + 1) + counter; }
static void* nothing(void* it) { return it; }

static void races(char** argv) {
  int a[100] = {0}, x = 0, flag = 0;
  double real = 0;
  struct Account* account = calloc(1, sizeof *account);
  char* text = calloc(32, 1);
  CASE("shift") {
#pragma omp parallel for
    for (int i = 0; i < 99; i++) a[i] = a[i + 1];  // shift
  }
  CASE("heap") {
#pragma omp parallel
    ++account->balance;  // heap
  }
  CASE("two-names") {
#pragma omp parallel
    if (omp_get_thread_num() == 0) {
#pragma omp critical(one)
      counter++;  // two-names
    } else {
#pragma omp critical(two)
      counter--;  // two-names
    }
  }
  CASE("overlap") {
#pragma omp parallel sections
    {
      memcpy(text + 3, "abcdefgh", 8);  // overlap
#pragma omp section
      text[10] = 1;  // overlap
    }
  }
  CASE("text") {
#pragma omp parallel sections
    {
      snprintf(text, 32, "%d", x);  // text
#pragma omp section
      strcat(text, "!");  // text
    }
  }
  CASE("atomic") {
#pragma omp parallel
    if (omp_get_thread_num() == 0) {
      x = real > 0;  // atomic
    } else {
#pragma omp atomic
      real += 1;  // atomic
    }
  }
  CASE("relaxed") {
#pragma omp parallel num_threads(2)
    if (omp_get_thread_num() == 0) {
      x = 1;  // relaxed
#pragma omp atomic write
      flag = 1;
    } else {
      for (int seen = 0; !seen;) {
#pragma omp atomic read
        seen = flag;
      }
      x = 2;  // relaxed
    }
  }
  CASE("tasks") {
#pragma omp parallel num_threads(2)
#pragma omp single
    {
#pragma omp task depend(in : x)
      x = 1;  // tasks
#pragma omp task depend(in : x)
      flag = x;  // tasks
    }
  }
  CASE("grandchild") {
#pragma omp parallel
#pragma omp single
    {
#pragma omp task
#pragma omp task
      counter = 1;  // grandchild
#pragma omp taskwait
      x = counter;  // grandchild
    }
  }
  a[0] = x + flag;
}

int main(int argc, char** argv) {
  omp_lock_t lock;
  pthread_t thread;
  omp_init_lock(&lock);
  races(argv);
  CASE("barrier") {
#pragma omp parallel
    if (omp_get_thread_num() == 1) {
#pragma omp barrier  // barrier
    }
  }
  CASE("twice") {
    omp_set_lock(&lock);  // twice
    omp_set_lock(&lock);  // twice
  }
  CASE("unset") omp_unset_lock(&lock);  // unset
  CASE("null") {
#pragma omp parallel
    if (omp_get_thread_num() == 2) *argv[argc] = 1;  // null
  }
  CASE("stack") {
#pragma omp parallel
    if (omp_get_thread_num() == 1) descend(0);
  }
  CASE("endless") for (;;) counter = 0;
  CASE("target") {
#pragma omp target  // target
    argc++;
  }
  CASE("pthread") pthread_create(&thread, NULL, nothing, NULL);  // pthread
  CASE("exit") return 3;
}
