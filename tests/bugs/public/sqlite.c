// A set on SQLite in WAL mode. Each thread has its own connection, and makes a passive checkpoint before and after each insert.
#define LOCKED 0
#include "../small/frame.h"
#include <sqlite3.h>
static __thread sqlite3* db;
static int row(void* at, int n, char** value, char** name) { *(char**)at += sprintf(*(char**)at, "%s", value[0]); return 0; }
static int run(const char* text, char* out) {
  int result = sqlite3_exec(db, text, out ? row : 0, &out, 0);
  if (result == SQLITE_CORRUPT) fprintf(stderr, "%s\n", sqlite3_errmsg(db)), _exit(1);
  return result == SQLITE_OK;
}
static void join(void) {
  MUST(sqlite3_open("db", &db) == SQLITE_OK);
  sqlite3_busy_timeout(db, 300);
  run("PRAGMA synchronous = FULL; PRAGMA mmap_size = 100000000", 0);
}
static void begin(void) { join(); MUST(run("PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS s(n, padding)", 0)); }
static int handle(char kind, long n, char* out) {
  char text[99];
  if (!db) join();
  if (kind == 'r') return run("SELECT json_group_array(n) FROM s", out);
  sprintf(text, "INSERT INTO s VALUES (%ld, zeroblob(1500))", n);
  run("PRAGMA wal_checkpoint", 0);
  int done = run(text, 0);
  run("PRAGMA wal_checkpoint", 0);
  return done;
}
