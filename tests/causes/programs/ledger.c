// Bugs of a C program. The first argument chooses one, and the second is a value that varies.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct account {
  int balance;
};

static void withdraw(struct account* from, int amount) {
  assert(amount > 0);
  assert(amount <= from->balance);
}
static int balance_of(struct account* account) { return account->balance; }
static void clear(struct account* account) { account->balance = 0; }
static void copy_name(size_t size) { memset(malloc(size), 'x', size + 1); }
static int read_closed(size_t size) {
  struct account* account = malloc(size);
  free(account);
  return balance_of(account);
}
static int descend(int depth);
static int visit(int depth) { return descend(depth + 1) + 1; }
static int descend(int depth) { return visit(depth + 1) + 1; }

int main(int argc, char** argv) {
  const char* bug = argv[1];
  const int value = argc > 2 ? atoi(argv[2]) : 100;
  struct account account = {.balance = 1};
  if (value % 2) fprintf(stderr, "error: connect to 10.0.0.%d:5432: Connection refused\n", value % 250);
  if (!strcmp(bug, "negative")) withdraw(&account, -value);
  if (!strcmp(bug, "overdrawn")) withdraw(&account, value);
  if (!strcmp(bug, "null-read")) return balance_of(NULL);
  if (!strcmp(bug, "null-write")) clear(NULL);
  if (!strcmp(bug, "overflow")) copy_name(value);
  if (!strcmp(bug, "freed")) return read_closed(value);
  return value % 2 ? visit(0) : descend(0);
}
