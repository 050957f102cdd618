// A set on RocksDB, with synced writes and a small write buffer. An error ends the server.
#include "../small/frame.h"
#include <rocksdb/c.h>

static rocksdb_t* db;
static rocksdb_writeoptions_t* synced;
static char *error, padding[1000];

static void check(void) {
  if (!error) return;
  fprintf(stderr, "%s\n", error);
  _exit(1);
}

static void begin(void) {
  rocksdb_options_t* options = rocksdb_options_create();
  rocksdb_options_set_create_if_missing(options, 1);
  rocksdb_options_set_write_buffer_size(options, 65536);
  db = rocksdb_open(options, "db", &error);
  check();
  synced = rocksdb_writeoptions_create();
  rocksdb_writeoptions_set_sync(synced, 1);
}

static int handle(char kind, long n, char* out) {
  if (kind == 'a') {
    rocksdb_put(db, synced, (char*)&n, sizeof n, padding, sizeof padding, &error);
    check();
    return 1;
  }
  rocksdb_iterator_t* at = rocksdb_create_iterator(db, rocksdb_readoptions_create());
  count = 0;
  for (rocksdb_iter_seek_to_first(at); rocksdb_iter_valid(at); rocksdb_iter_next(at)) {
    size_t size;
    memcpy(&n, rocksdb_iter_key(at, &size), sizeof n);
    remember(n);
  }
  rocksdb_iter_get_error(at, &error);
  check();
  rocksdb_iter_destroy(at);
  return list(out);
}
