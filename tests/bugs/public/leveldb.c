// A set on LevelDB, with synced writes and a small write buffer.
#include "../small/frame.h"
#include <leveldb/c.h>
static leveldb_t* db;
static leveldb_writeoptions_t* synced;
static char *error, padding[1000];
static void check(void) { if (error) fprintf(stderr, "%s\n", error), _exit(1); }
static void begin(void) {
  leveldb_options_t* options = leveldb_options_create();
  leveldb_options_set_create_if_missing(options, 1);
  leveldb_options_set_write_buffer_size(options, 65536);
  db = leveldb_open(options, "db", &error);
  check();
  leveldb_writeoptions_set_sync(synced = leveldb_writeoptions_create(), 1);
}
static int handle(char kind, long n, char* out) {
  if (kind == 'a') return leveldb_put(db, synced, (char*)&n, 8, padding, sizeof padding, &error), check(), 1;
  leveldb_iterator_t* at = leveldb_create_iterator(db, leveldb_readoptions_create());
  size_t size;
  for (count = 0, leveldb_iter_seek_to_first(at); leveldb_iter_valid(at); leveldb_iter_next(at))
    memcpy(&numbers[count++], leveldb_iter_key(at, &size), 8);
  leveldb_iter_get_error(at, &error), check(), leveldb_iter_destroy(at);
  return list(out);
}
