// dependences SEED ordered|unordered: sibling tasks with random dependences, beside the rules of OpenMP 5.2, section 15.9.5.
// "ordered": each two tasks that those rules order write one cell. "unordered": so do two that they do not order, if there are such.
#include <omp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TASKS = 7, ITEMS = 2, VARIABLES = 3 };
enum Type { IN, OUT, INOUTSET, ALL_MEMORY };
struct Item {
  enum Type type;
  int variable;
};

static struct Item items[TASKS][ITEMS];
static int variables[VARIABLES], cells[TASKS][TASKS], shares[TASKS][TASKS];

static int conflict(struct Item a, struct Item b) {
  if (a.type == ALL_MEMORY || b.type == ALL_MEMORY) return 1;
  return a.variable == b.variable && (a.type != b.type || a.type == OUT);
}

static int is_before(int first, int second) {
  for (int i = 0; i < ITEMS; i++)
    for (int j = 0; j < ITEMS; j++)
      if (conflict(items[first][i], items[second][j])) return 1;
  for (int between = first + 1; between < second; between++)
    if (is_before(first, between) && is_before(between, second)) return 1;
  return 0;
}

static void make_depobj(omp_depend_t* object, struct Item item) {
  if (item.type == IN) {
#pragma omp depobj(*object) depend(in : variables[item.variable])
  } else if (item.type == OUT) {
#pragma omp depobj(*object) depend(inout : variables[item.variable])
  } else if (item.type == INOUTSET) {
#pragma omp depobj(*object) depend(inoutset : variables[item.variable])
  } else {
#pragma omp depobj(*object) depend(out : omp_all_memory)
  }
}

int main(int argc, char** argv) {
  static const enum Type types[] = {IN, IN, IN, IN, INOUTSET, INOUTSET, INOUTSET, INOUTSET, INOUTSET, OUT, OUT, ALL_MEMORY};
  unsigned seed = (unsigned)atoi(argv[1]);
  for (int task = 0; task < TASKS; task++)
    for (int i = 0; i < ITEMS; i++) {
      items[task][i].type = types[rand_r(&seed) % 12];
      items[task][i].variable = rand_r(&seed) % VARIABLES;
    }

  int* unordered[TASKS * TASKS];
  int count = 0;
  for (int first = 0; first < TASKS; first++)
    for (int second = first + 1; second < TASKS; second++) {
      shares[first][second] = is_before(first, second);
      if (!shares[first][second]) unordered[count++] = &shares[first][second];
    }
  if (count > 0 && strcmp(argv[2], "unordered") == 0) {
    *unordered[rand_r(&seed) % count] = 1;
    puts("two tasks are unordered");
  }

#pragma omp parallel
#pragma omp single
  for (int task = 0; task < TASKS; task++) {
    omp_depend_t one, another;
    make_depobj(&one, items[task][0]);
    make_depobj(&another, items[task][1]);
#pragma omp task depend(depobj : one, another)
    for (int other = 0; other < TASKS; other++) {
      if (shares[task][other]) cells[task][other]++;
      if (shares[other][task]) cells[other][task]++;
    }
  }
}
