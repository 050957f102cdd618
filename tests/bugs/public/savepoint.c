// A set on SQLite in WAL mode. Some transactions first roll back a savepoint whose changes exceed the page cache.
#include "../small/frame.h"
#include <sqlite3.h>

static sqlite3* db;

static int copy_value(void* out, int columns, char** values, char** names) {
  strcpy(out, values[0]);
  return 0;
}

static void run(const char* sql, char* out) {
  if (sqlite3_exec(db, sql, out ? copy_value : NULL, out, NULL) == SQLITE_OK) return;
  fprintf(stderr, "%s\n", sqlite3_errmsg(db));
  _exit(1);
}

static void begin(void) {
  MUST(sqlite3_open("db", &db) == SQLITE_OK);
  run("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA cache_size = 10;"
      "CREATE TABLE IF NOT EXISTS numbers(n); CREATE TABLE IF NOT EXISTS drafts(body)", NULL);
}

static int handle(char kind, long n, char* out) {
  if (kind == 'r') {
    run("SELECT json_group_array(n) FROM numbers", out);
    return 1;
  }
  run("BEGIN", NULL);
  if (n % 20 == 0) {
    run("SAVEPOINT draft", NULL);
    for (int row = 0; row < 40; ++row) run("INSERT INTO drafts VALUES (zeroblob(3000))", NULL);
    run("UPDATE drafts SET body = randomblob(3000) WHERE rowid > 15; ROLLBACK TO draft", NULL);
  }
  char sql[99];
  sprintf(sql, "INSERT INTO numbers VALUES (%ld); COMMIT", n);
  run(sql, NULL);
  return 1;
}
