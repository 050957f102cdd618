// load KIND SIZE: a server's load in one dimension, for server_growth.py. Its system calls are in proportion to SIZE, and its last
// line says how many there were.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

enum { kPage = 4096, kPagesToCommit = 4, kLinesToSync = 16, kRounds = 40, kPort = 7000, kStack = 64 << 10 };

static atomic_long calls;
static long size;

static long call(long result) {
  if (result < 0) {
    perror("load");
    exit(1);
  }
  ++calls;
  return result;
}

// ---- SIZE pages of a file, and commits of one page each

static int filled_file(void) {
  const int file = (int)call(open("data", O_RDWR | O_CREAT, 0600));
  char page[kPage];
  memset(page, 'x', sizeof page);
  for (long i = 0; i < size; ++i) call(write(file, page, sizeof page));
  call(fsync(file));
  return file;
}

static void written_file(void) {
  const int file = filled_file();
  for (long i = 0; i < size; i += kPagesToCommit) {
    call(pwrite(file, &i, sizeof i, i * kPage));
    call(fdatasync(file));
  }
}

static void mapped_file(void) {
  const int file = filled_file();
  char* const pages = mmap(NULL, (size_t)(size * kPage), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  call(pages == MAP_FAILED ? -1 : 0);
  for (long i = 0; i < size; i += kPagesToCommit) {
    pages[i * kPage] = 'y';
    call(msync(pages, (size_t)(size * kPage), MS_SYNC));
  }
}

// ---- SIZE lines of a log

static void log_to(int file, int syncs) {
  for (long i = 0; i < size; ++i) {
    call(dprintf(file, "request %ld from 10.0.0.7 took 0.%03ld s\n", i, i % 1000));
    if (i % kLinesToSync == 0) call(syncs ? fdatasync(file) : usleep(1000));
  }
}

static void output(void) { log_to(STDOUT_FILENO, 0); }
static void synced_log(void) { log_to((int)call(open("log", O_WRONLY | O_CREAT | O_APPEND, 0600)), 1); }

// ---- SIZE connections from n2 to n1, which take turns

static void watch(int epoll, int file) {
  call(epoll_ctl(epoll, EPOLL_CTL_ADD, file, &(struct epoll_event){.events = EPOLLIN, .data.fd = file}));
}

static void echo(void) {
  const int listener = (int)call(socket(AF_INET, SOCK_STREAM, 0));
  const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(kPort)};
  call(bind(listener, (const struct sockaddr*)&any, sizeof any));
  call(listen(listener, SOMAXCONN));
  const int epoll = (int)call(epoll_create1(0));
  watch(epoll, listener);
  for (long answers = 0; answers < size * kRounds;) {
    struct epoll_event event;
    call(epoll_wait(epoll, &event, 1, -1));
    if (event.data.fd == listener) {
      watch(epoll, (int)call(accept(listener, NULL, NULL)));
      continue;
    }
    char byte;
    call(read(event.data.fd, &byte, 1));
    call(write(event.data.fd, &byte, 1));
    ++answers;
  }
}

static void ask(void) {
  struct sockaddr_in server = {.sin_family = AF_INET, .sin_port = htons(kPort)};
  memcpy(&server.sin_addr, gethostbyname("n1")->h_addr, sizeof server.sin_addr);
  call(sleep(1));
  int* const sockets = calloc((size_t)size, sizeof *sockets);
  for (long i = 0; i < size; ++i) {
    sockets[i] = (int)call(socket(AF_INET, SOCK_STREAM, 0));
    call(setsockopt(sockets[i], SOL_SOCKET, SO_KEEPALIVE, &(int){1}, sizeof(int)));
    call(connect(sockets[i], (const struct sockaddr*)&server, sizeof server));
  }
  for (long i = 0; i < size * kRounds; ++i) {
    char byte = '?';
    call(write(sockets[i % size], &byte, 1));
    call(read(sockets[i % size], &byte, 1));
  }
}

static void connections(void) { strcmp(getenv("NODE"), "n1") == 0 ? echo() : ask(); }

// ---- SIZE threads, of which one works at a time

struct Thread {
  pthread_t id;
  sem_t semaphore;
  int pipe[2];
  struct Thread* next;
};

static void* wait_for_semaphore(void* argument) {
  struct Thread* const self = argument;
  for (int round = 0; round < kRounds; ++round) {
    call(sem_wait(&self->semaphore));
    call(sem_post(&self->next->semaphore));
  }
  return NULL;
}

static void* wait_for_pipe(void* argument) {
  struct Thread* const self = argument;
  for (int round = 0; round < kRounds; ++round) {
    char byte;
    call(read(self->pipe[0], &byte, 1));
    call(write(self->next->pipe[1], &byte, 1));
  }
  return NULL;
}

static void* wait_for_flock(void* argument) {
  const int file = (int)call(open("lock", O_RDONLY));
  call(flock(file, LOCK_SH));
  return argument;
}

static void ring_of(void* (*work)(void*)) {
  struct Thread* const threads = calloc((size_t)size, sizeof *threads);
  for (long i = 0; i < size; ++i) {
    sem_init(&threads[i].semaphore, 0, 0);
    call(pipe(threads[i].pipe));
    threads[i].next = &threads[(i + 1) % size];
  }
  pthread_attr_t small;
  pthread_attr_init(&small);
  pthread_attr_setstacksize(&small, kStack);
  for (long i = 0; i < size; ++i) call(-pthread_create(&threads[i].id, &small, work, &threads[i]));
  call(sem_post(&threads[0].semaphore));
  call(write(threads[0].pipe[1], "!", 1));
  for (long i = 0; i < size; ++i) call(-pthread_join(threads[i].id, NULL));
}

static void locking_threads(void) { ring_of(wait_for_semaphore); }
static void reading_threads(void) { ring_of(wait_for_pipe); }

static void threads_beside_flock(void) {
  const int file = (int)call(open("lock", O_RDONLY | O_CREAT, 0600));
  call(flock(file, LOCK_EX));
  pthread_t unjoined;
  for (long i = 0; i < size; ++i) call(-pthread_create(&unjoined, NULL, wait_for_flock, NULL));
  locking_threads();
}

int main(int argc, char** argv) {
  static const struct {
    const char* name;
    void (*run)(void);
  } kinds[] = {{"written-file", written_file}, {"mapped-file", mapped_file},         {"output", output},
               {"synced-log", synced_log},     {"locking-threads", locking_threads}, {"reading-threads", reading_threads},
               {"connections", connections},   {"flock-threads", threads_beside_flock}};
  if (argc != 3) return 2;
  struct rlimit files;
  call(getrlimit(RLIMIT_NOFILE, &files));
  files.rlim_cur = files.rlim_max;
  call(setrlimit(RLIMIT_NOFILE, &files));
  size = atol(argv[2]);
  for (size_t i = 0; i < sizeof kinds / sizeof *kinds; ++i) {
    if (strcmp(argv[1], kinds[i].name) != 0) continue;
    if (size > 0) kinds[i].run();
    printf("load: %ld calls\n", (long)calls);
    return 0;
  }
  return 2;
}
