// The C library and POSIX in parallel regions, one case for each argument. A comment with its name marks the lines that the
// report must have. The cases of right() have no race.
#include <assert.h>
#include <errno.h>
#include <math.h>
#include <omp.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

#define CASE(name) if (strcmp(which, name) == 0)

static const char* which;
static char lines[8][32];
static int item;

static void races(void) {
  char word[32] = "";
  int number = 0, *block = calloc(400, sizeof *block);
  long sum = 0;
  CASE("unlocked") {
#pragma omp parallel
    if (omp_get_thread_num() == 0)
      putc_unlocked('x', stdout);  // unlocked
    else
      putchar('y');  // unlocked
  }
  CASE("strtok") {
#pragma omp parallel for reduction(+ : sum)
    for (int i = 0; i < 8; i++)
      for (char* it = strtok(lines[i], " "); it; it = strtok(NULL, " ")) sum++;  // strtok
  }
  CASE("sscanf") {
#pragma omp parallel for
    for (int i = 0; i < 8; i++) sscanf("x 5% 7", "%*[a-z] %*d%% %d", &number);  // sscanf
  }
  CASE("printf") {
#pragma omp parallel sections
    {
      printf("%*d %f %.*s\n", 3, 1, 2.0, 5, lines[0]);  // printf
#pragma omp section
      lines[0][4] = 'x';  // printf
    }
  }
  CASE("strncpy") {
#pragma omp parallel for
    for (int i = 0; i < 8; i++) strncpy(word, lines[i], 8);  // strncpy
  }
  CASE("free") {
#pragma omp parallel reduction(+ : sum)
    {
#pragma omp for nowait
      for (int i = 0; i < 400; i++) sum += block[i];  // free
#pragma omp single
      free(block);  // free
    }
  }
  CASE("freed") {
#pragma omp parallel num_threads(2)
    if (omp_get_thread_num() == 0) {
      free(block);  // freed
    } else {
      usleep(10);
      number = block[100];  // freed
    }
  }
  CASE("clock") {
    struct timespec now;
#pragma omp parallel
    clock_gettime(CLOCK_MONOTONIC, &now);  // clock
  }
  CASE("lgamma") {
#pragma omp parallel reduction(+ : sum)
    sum += lgamma(item - 3.5);  // lgamma
  }
  CASE("fclose") {
    FILE* file = tmpfile();
#pragma omp parallel num_threads(2)
    if (omp_get_thread_num() == 0) {
      fclose(file);  // fclose
    } else {
      usleep(10);
      fputs(word, file);  // fclose
    }
  }
  CASE("mutex") {
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
#pragma omp parallel sections
    {
      pthread_mutex_init(&mutex, NULL);  // mutex
#pragma omp section
      pthread_mutex_lock(&mutex);  // mutex
    }
  }
  CASE("copied") {
    div_t shared;
#pragma omp parallel
    {
      const div_t own = div(item, 3);
      shared = own;  // copied
    }
  }
  CASE("readers") {
    pthread_rwlock_t lock = PTHREAD_RWLOCK_INITIALIZER;
#pragma omp parallel
    {
      pthread_rwlock_rdlock(&lock);
      item++;  // readers
      pthread_rwlock_unlock(&lock);
    }
  }
  CASE("hidden") {
#pragma omp parallel sections
    {
      {
        item = 1;
        item = 2;  // hidden
      }
#pragma omp section
      {
        usleep(10);
        number = item;
      }
    }
  }
}

static void misuses(void) {
  omp_lock_t lock;
  sem_t never;
  memset(&lock, 1, sizeof lock);
  CASE("uninitialised") omp_set_lock(&lock);  // uninitialised
  omp_init_lock(&lock);
  static omp_lock_t lasting;
  omp_init_lock(&lasting);
  CASE("twice") omp_init_lock(&lasting);  // twice
  CASE("another") {
#pragma omp parallel num_threads(2)
    {
      if (omp_get_thread_num() == 0) omp_set_lock(&lock);
#pragma omp barrier
      if (omp_get_thread_num() == 1) omp_unset_lock(&lock);  // another
    }
  }
  CASE("task") {
    omp_set_lock(&lock);
#pragma omp parallel master
    omp_unset_lock(&lock);  // task
  }
  CASE("held") omp_set_lock(&lock);
  omp_destroy_lock(&lock);                 // held
  CASE("destroyed") omp_test_lock(&lock);  // destroyed
  sem_init(&never, 0, 0);
  CASE("never") sem_wait(&never);  // never
}

static void fill(void) { item = 7; }

static void right(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_rwlock_t shared = PTHREAD_RWLOCK_INITIALIZER;
  pthread_barrier_t barrier;
  pthread_spinlock_t spin;
  sem_t ready;
  mtx_t mutex;
  cnd_t changed;
  int written = 0, spun = 0, passed = 0, arrived = 0, slots[4];
  pthread_barrier_init(&barrier, NULL, 4);
  pthread_spin_init(&spin, 0);
  sem_init(&ready, 0, 0);
  mtx_init(&mutex, mtx_plain);
  cnd_init(&changed);
  pthread_mutexattr_t attributes;
  pthread_mutex_t checking;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_settype(&attributes, PTHREAD_MUTEX_ERRORCHECK);
  pthread_mutex_init(&checking, &attributes);
#pragma omp parallel num_threads(4)
  {
    const int me = omp_get_thread_num();
    char *rest, *own = strdup(lines[0]);
    for (char* it = strtok_r(own, " ", &rest); it; it = strtok_r(NULL, " ", &rest)) assert(strlen(it) == 1 && sin(me) < 1);
    free(own);
    assert(pthread_mutex_lock(&checking) == 0 && pthread_mutex_lock(&checking) == EDEADLK);
    assert(pthread_mutex_unlock(&checking) == 0 && pthread_mutex_unlock(&checking) == EPERM);
    pthread_once(&once, fill);
    assert(item == 7);
    pthread_rwlock_wrlock(&shared);
    written++;
    pthread_rwlock_unlock(&shared);
    pthread_rwlock_rdlock(&shared);
    assert(written > 0);
    pthread_rwlock_unlock(&shared);
    pthread_spin_lock(&spin);
    spun++;
    pthread_spin_unlock(&spin);
    slots[me] = me;
    pthread_barrier_wait(&barrier);
    assert(slots[3 - me] == 3 - me);
    if (me == 0) {
      const struct timespec deadline = {.tv_sec = time(NULL) + 2};
      assert(sem_timedwait(&ready, &deadline) == -1 && errno == ETIMEDOUT && time(NULL) == deadline.tv_sec);
      passed = 1;
      sem_post(&ready);
    }
    mtx_lock(&mutex);
    if (++arrived == 4) cnd_broadcast(&changed);
    while (arrived < 4) cnd_wait(&changed, &mutex);
    mtx_unlock(&mutex);
    if (me == 1) assert(sem_wait(&ready) == 0 && passed);
  }
  printf("%d %d\n", written, spun);
}

static void outputs(void) {
  float sum = 0;
  const double begun = omp_get_wtime();
  CASE("varying") {
#pragma omp parallel for reduction(+ : sum)
    for (int i = 1; i <= 40; i++) {
      printf("row %d\n", i);
      sum += sqrtf(i) * i * i / 999;
    }
    printf("%.9g in %.9f s at %p\n", sum, omp_get_wtime() - begun, (void*)&sum);
  }
  CASE("pid") printf("%d\n", getpid());
  CASE("unknown") {
#pragma omp parallel
    if (getenv("NOT_SET") != NULL) puts("set");
  }
  CASE("nested") {
#pragma omp parallel master
#pragma omp parallel master
    printf("teams of %d and %d\n", omp_get_team_size(1), omp_get_team_size(2));
  }
}

// Thread 0 works. The others poll under a lock, or they work too and only look at the flag.
static void polls(void) {
  static double cells[4][20000];
  const int others_work = strcmp(which, "looking") == 0;
  if (!others_work && strcmp(which, "polling") != 0) return;
#pragma omp parallel num_threads(4)
  if (omp_get_thread_num() == 0) {
    for (int i = 1; i < 20000; i++) cells[0][i] = cells[0][i - 1] + i;
#pragma omp critical
    item = 1;
  } else {
    for (int i = 0, seen = 0; !seen; i++) {
      for (int k = 0; others_work && k < 20; k++) seen += cells[1][(20 * i + k) % 20000] > 0;
#pragma omp critical
      seen = item;
    }
  }
}

int main(int argc, char** argv) {
  which = argv[argc - 1];
  for (int i = 0; i < 8; i++) strcpy(lines[i], "a b c d");
  races();
  misuses();
  outputs();
  polls();
  CASE("right") right();
}
