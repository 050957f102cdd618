// Changes a file of 4 MiB at random, in all the ways that mappings allow, and syncs now and then. At each start it prints a sum of
// what it finds.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kPage = 4096, kPages = 1024, kBytes = kPage * kPages, kReadWrite = PROT_READ | PROT_WRITE };

static int file;
static char* pages;
static int to_worker[2];

static long any_page(void) { return random() % kPages * kPage; }
static void store_in(char* mapping) { mapping[any_page() + random() % kPage] = (char)random(); }
static char* map(int protection) { return mmap(NULL, kBytes, protection, MAP_SHARED_VALIDATE, file, 0); }
static void check(int has_worked) {
  if (!has_worked) abort();
}

static void store(void) { store_in(pages); }
static void clear_page(void) { memset(pages + any_page(), 0, kPage); }
static void write_by_call(void) { check(pwrite(file, "written", 7, any_page()) == 7); }
static void let_kernel_store(void) { check(pread(file, pages + any_page(), 100, any_page()) == 100); }
static void sync_all(void) { check(fdatasync(file) == 0); }
static void sync_part(void) { check(msync(pages, (size_t)any_page(), MS_SYNC) == 0); }
static void punch_hole(void) { check(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, any_page(), kPage) == 0); }
static void remove_page(void) { check(madvise(pages + any_page(), kPage, MADV_REMOVE) == 0); }
static void cut_and_extend(void) { check(ftruncate(file, kBytes - 3 * kPage - 10) == 0 && ftruncate(file, kBytes) == 0); }

static void store_and_drop(void) {
  store();
  check(madvise(pages, kBytes, MADV_DONTNEED) == 0);
}

static void store_in_child(void) {
  if (fork() == 0) {
    store();
    _exit(0);
  }
  wait(NULL);
  random();
}

static void store_in_brief_mapping(void) {
  char* const brief = map(PROT_READ);
  check(mprotect(brief, kBytes, kReadWrite) == 0);
  store_in(brief);
  munmap(brief, kBytes);
}

static void store_and_map_again(void) {
  store();
  munmap(pages, kBytes);
  pages = map(kReadWrite);
}

static void move_mapping(void) {
  char* const room = mmap(NULL, kBytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  pages = mremap(pages, kBytes, kBytes, MREMAP_MAYMOVE | MREMAP_FIXED, room);
  store();
}

static void store_in_duplicate(void) {
  char* const duplicate = mremap(pages, 0, kBytes, MREMAP_MAYMOVE);
  store_in(duplicate);
  munmap(duplicate, kBytes);
}

static void store_in_brief_extension(void) {
  check(mremap(pages, kBytes, kPage, 0) == pages);
  sync_all();
  check(mremap(pages, kPage, kBytes, 0) == pages);
  store();
  check(mremap(pages, kBytes, kPage, 0) == pages);
  sync_all();
  check(mremap(pages, kPage, kBytes, 0) == pages);
}

static void store_in_window(void) {
  char* const window = mmap(NULL, kPage, kReadWrite, MAP_SHARED, file, any_page());
  *window = (char)random();
  munmap(window, kPage);
}

static void store_after_vfork(void) {
  char* const byte = pages + any_page();
  if (vfork() == 0) {
    ++*byte;
    _exit(0);
  }
  wait(NULL);
}

// It never syncs.
static void start_worker(void) {
  check(pipe(to_worker) == 0);
  if (fork() != 0) return;
  for (long page = 0; read(to_worker[0], &page, sizeof page) == sizeof page;) ++pages[page];
  abort();
}

static void store_in_worker(void) {
  const long page = any_page();
  check(write(to_worker[1], &page, sizeof page) == sizeof page);
}

static void store_and_protect(void) {
  store();
  check(mprotect(pages, kBytes, PROT_READ) == 0);
  sync_all();
  check(mprotect(pages, kBytes, kReadWrite) == 0);
}

static void print_sum(void) {
  unsigned long sum = 0;
  unsigned long words[kPage / sizeof(unsigned long)];
  for (long page = 0; pread(file, words, kPage, page) == kPage; page += kPage) {
    for (size_t i = 0; i < sizeof words / sizeof *words; ++i) sum = sum * 1000003 + words[i];
  }
  printf("found %lx\n", sum);
  fflush(stdout);
}

int main(void) {
  void (*const usual[])(void) = {store,    store_in_worker, clear_page, write_by_call, let_kernel_store,
                                 sync_all, sync_part,       store_and_drop};
  void (*const rare[])(void) = {store_in_child,    store_in_brief_mapping,   store_and_map_again, move_mapping, store_in_duplicate,
                                store_and_protect, store_in_brief_extension, store_in_window,     punch_hole,   store_after_vfork,
                                remove_page,       cut_and_extend};
  unsigned seed = 0;
  check(getrandom(&seed, sizeof seed, 0) == sizeof seed);
  srandom(seed);
  file = open("data", O_RDWR | O_CREAT, 0600);
  print_sum();
  const int is_new = lseek(file, 0, SEEK_END) == 0;
  check(ftruncate(file, kBytes) == 0);
  pages = map(kReadWrite);
  if (is_new) memset(pages, 'x', kBytes / 2);
  start_worker();
  sync_all();
  while (1) {
    const long choice = random();
    if (random() % 5 == 0) {
      rare[(size_t)choice % (sizeof rare / sizeof *rare)]();
    } else {
      usual[(size_t)choice % (sizeof usual / sizeof *usual)]();
    }
    usleep(10000);
  }
}
