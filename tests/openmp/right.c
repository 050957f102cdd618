// Each construct, used rightly. It checks its own results, and passes with libgomp too.
#include <assert.h>
#include <limits.h>
#include <omp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define N 101
#define PRAGMA(...) _Pragma(#__VA_ARGS__)

static int hits[N];
static void each_once(void) {
  for (int i = 0; i < N; i++) assert(hits[i] == 1);
  memset(hits, 0, sizeof hits);
}

static volatile long n = N;
#define LOOPS(...)                                                                 \
  PRAGMA(omp parallel for schedule(__VA_ARGS__))                                   \
  for (int i = 0; i < N; i++) hits[i]++;                                           \
  each_once();                                                                     \
  PRAGMA(omp parallel for schedule(__VA_ARGS__))                                   \
  for (long i = 3 * n - 1; i >= 0; i -= 3) hits[i / 3]++;                          \
  each_once();                                                                     \
  PRAGMA(omp parallel for schedule(__VA_ARGS__))                                   \
  for (unsigned long long i = ULLONG_MAX - 1; i > ULLONG_MAX - 1 - 2 * n; i -= 2) \
    hits[(ULLONG_MAX - 1 - i) / 2]++;                                              \
  each_once();                                                                     \
  PRAGMA(omp parallel for schedule(__VA_ARGS__))                                   \
  for (long i = n; i < 0; i++) abort();
#define ORDERED(...)                                     \
  next = 0;                                              \
  PRAGMA(omp parallel for ordered schedule(__VA_ARGS__)) \
  for (int i = 0; i < N; i++) {                          \
    if (i % 5 == 4) continue;                            \
    PRAGMA(omp ordered)                                  \
    {                                                    \
      assert(next == i);                                 \
      next += i % 5 == 3 ? 2 : 1;                        \
    }                                                    \
  }

static void loops(void) {
  int next, last = 0, sum = 0, grid[12][12] = {{0}}, prefix[N];
  LOOPS(static) LOOPS(static, 3) LOOPS(dynamic) LOOPS(monotonic : dynamic, 7) LOOPS(guided) LOOPS(guided, 4) LOOPS(auto) LOOPS(runtime)
  ORDERED(static) ORDERED(static, 1) ORDERED(dynamic, 2) ORDERED(guided) ORDERED(runtime)
#pragma omp parallel for lastprivate(last) schedule(dynamic) collapse(2)
  for (int i = 0; i < 9; i++)
    for (int j = 0; j < 7; j++) last = i * j;
  assert(last == 48);
#pragma omp parallel for ordered(2) schedule(dynamic)
  for (int i = 1; i < 12; i++)
    for (int j = 1; j < 12; j++) {
#pragma omp ordered depend(sink : i - 1, j) depend(sink : i, j - 1)
      grid[i][j] = grid[i - 1][j] + grid[i][j - 1] + 1;
#pragma omp ordered depend(source)
    }
  assert(grid[11][11] == 705431);
#pragma omp parallel for reduction(inscan, + : sum)
  for (int i = 0; i < N; i++) {
    sum += i;
#pragma omp scan inclusive(sum)
    prefix[i] = sum;
  }
  for (int i = 0; i < N; i++) assert(prefix[i] == i * (i + 1) / 2);
}

static void exclusion(void) {
  int plain = 0, named = 0, locked = 0, nested = 0, counted = 0, most = 0, bins[4] = {0};
  double real = 0, reduced = 0;
  long double wide = 0;
  omp_lock_t lock;
  omp_nest_lock_t nest;
  omp_init_lock(&lock);
  omp_init_nest_lock(&nest);
#pragma omp parallel for reduction(+ : reduced, bins[:4]) reduction(max : most) schedule(dynamic)
  for (int i = 0; i < N; i++) {
#pragma omp critical
    plain++;
#pragma omp critical(other)
    named++;
    if (!omp_test_lock(&lock)) omp_set_lock(&lock);
    locked++;
    omp_unset_lock(&lock);
    omp_set_nest_lock(&nest);
    assert(omp_test_nest_lock(&nest) == 2);
    omp_unset_nest_lock(&nest);
    nested++;
    omp_unset_nest_lock(&nest);
    int ticket;
#pragma omp atomic capture
    ticket = counted++;
    hits[ticket]++;
#pragma omp atomic
    real += 0.5;
#pragma omp atomic
    wide += 2;
    reduced += i;
    bins[i % 4]++;
    most = i > most ? i : most;
  }
  each_once();
  assert(plain == N && named == N && locked == N && nested == N && real == N / 2.0 && wide == 2 * N);
  assert(reduced == 5050 && most == N - 1 && bins[0] == 26 && bins[3] == 25);
}

static void hand_over(void) {
  int data = 0, flag = 0, more = 0, fenced = 0;
#pragma omp parallel num_threads(2)
  if (omp_get_thread_num() == 0) {
    data = 1;
#pragma omp atomic write release
    flag = 1;
    more = 2;
#pragma omp flush
#pragma omp atomic write
    fenced = 1;
  } else {
    for (int seen = 0; !seen;) {
#pragma omp atomic read acquire
      seen = flag;
    }
    assert(data == 1);
    for (int seen = 0; !seen;) {
#pragma omp atomic read
      seen = fenced;
    }
#pragma omp flush
    assert(more == 2);
  }
}

static int own = 7;
#pragma omp threadprivate(own)

static void teams(void) {
  int singles = 0, a = 0, b = 0, inner = 0;
  char letters[1024];
  own = 9;
#pragma omp parallel copyin(own)
  {
    int secret = 0;
    assert(own == 9);
    own = omp_get_thread_num();
    letters[own] = 'x';
#pragma omp single copyprivate(secret)
    secret = 42 + singles++;
    assert(secret == 42 && letters[omp_get_num_threads() - 1] == 'x');
#pragma omp sections
    {
      a++;
#pragma omp section
      b++;
    }
    free(memset(malloc(40), own, 40));
  }
#pragma omp parallel
  assert(own == omp_get_thread_num());
  assert(singles == 1 && a == 1 && b == 1);
  omp_set_max_active_levels(2);
#pragma omp parallel num_threads(2) reduction(+ : inner)
#pragma omp parallel num_threads(3) reduction(+ : inner)
  inner += omp_get_level() * omp_get_team_size(1) * omp_get_num_threads();
  omp_set_max_active_levels(1);
  assert(inner == 6 * 12);
}

static void tasks(void) {
  int x = 0, y = 0, z = 0, total = 0, deep = 0, partial[1024] = {0};
#pragma omp parallel
#pragma omp single
  {
    for (int i = 0; i < 20; i++) {
#pragma omp task depend(inout : x)
      x = x * 2 % 1000 + 1;
#pragma omp task depend(in : x) depend(mutexinoutset : y)
      y += x;
    }
#pragma omp task depend(in : x) depend(out : z)
    z = x;
#pragma omp taskwait depend(in : z)
    assert(z == 575);
#pragma omp taskgroup
    {
#pragma omp task
#pragma omp task
      deep = 1;
    }
#pragma omp task if (0)
    deep++;
    assert(deep == 2);
#pragma omp taskloop grainsize(4) reduction(+ : total)
    for (int i = 0; i < N; i++) hits[i]++, total += i;
#pragma omp taskgroup task_reduction(+ : total)
    for (int i = 0; i < 600; i++) {
#pragma omp task in_reduction(+ : total)
      total++;
#pragma omp task
      partial[omp_get_thread_num()]++;
#pragma omp task
      own++;
    }
  }
  each_once();
  for (int i = 0; i < 1024; i++) total += partial[i];
  assert(total == 5050 + 1200 && y == 4130);
}

int main(void) {
  loops();
  exclusion();
  hand_over();
  teams();
  tasks();
  puts("all right");
}
