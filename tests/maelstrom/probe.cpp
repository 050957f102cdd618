// An id made of every source of chance: threads, a timerfd, a POSIX timer, a fork, addresses and the processor's own numbers.
#include <fcntl.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cassert>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <mutex>
#include <string>
#include <thread>

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

void wait_for_timers() {
  const auto begun = Clock::now();
  const itimerspec every{{0, 10'000'000}, {0, 10'000'000}};
  const int file = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(file, 0, &every, nullptr);
  std::this_thread::sleep_for(35ms);
  unsigned long fired = 0;
  assert(read(file, &fired, sizeof fired) > 0 && fired == 3);
  assert(read(file, &fired, sizeof fired) > 0 && fired == 1);
  close(file);
  sigset_t alarm;
  sigemptyset(&alarm);
  sigaddset(&alarm, SIGALRM);
  pthread_sigmask(SIG_BLOCK, &alarm, nullptr);
  timer_t timer{};
  timer_create(CLOCK_MONOTONIC, nullptr, &timer);
  timer_settime(timer, 0, &every, nullptr);
  assert(sigwaitinfo(&alarm, nullptr) == SIGALRM);
  timer_delete(timer);
  assert(Clock::now() - begun >= 50ms && Clock::now() - begun < 51ms);
  while (Clock::now() - begun < 100ms) {  // a loop on the clock lets time pass
  }
}

long read_random_device() {
  long numbers[4] = {};
  const iovec parts[] = {{&numbers[2], sizeof(long)}, {&numbers[3], sizeof(long)}};
  const int device = open("/dev/urandom", O_RDONLY);
  assert(read(device, &numbers[0], sizeof(long)) > 0 && pread(device, &numbers[1], sizeof(long), 0) > 0);
  assert(readv(device, &parts[0], 1) > 0 && preadv(device, &parts[1], 1, 0) > 0);
  close(device);
  return numbers[0] ^ numbers[1] ^ numbers[2] ^ numbers[3];
}

std::string probe() {
  std::string id;
  std::mutex lock;
  const auto race = [&](char name) {
    for (int i = 0; i < 3; ++i) {
      std::this_thread::yield();
      const std::lock_guard guard(lock);
      id += name;
    }
  };
  std::thread first(race, 'a');
  std::thread second(race, 'b');
  first.join();
  second.join();
  wait_for_timers();
  const pid_t child = fork();
  if (child == 0) pause();
  int status = 0;
  assert(kill(child, SIGTERM) == 0 && waitpid(child, &status, 0) == child && WTERMSIG(status) == SIGTERM);
  long random = 0;
  assert(getrandom(&random, sizeof random, 0) > 0);
  for (const long part :
       {random, read_random_device(), long{child}, syscall(SYS_gettid), reinterpret_cast<long>(&id), time(nullptr), clock()})
    id += " " + std::to_string(part);
#ifdef __x86_64__
  id += " " + std::to_string(__builtin_ia32_rdtsc());
#endif
  return id;
}

}  // namespace

int main() {
  char src[32], dest[32], type[32], rest[256];
  while (std::scanf(R"( {"id":%*d,"src":%31[^,],"dest":%31[^,],"body":{"type":"%31[^"]%255s)", src, dest, type, rest) == 4) {
    const std::string members = rest;
    std::printf(R"({"src":%s,"dest":%s,"body":{"type":"%s_ok","in_reply_to":%d,"id":"%s"}})"
                "\n",
                dest, src, type, std::stoi(members.substr(members.rfind(':') + 1)), probe().c_str());
    std::fflush(stdout);
  }
}
