// The control of threads.sh: the threads of a sweep count together, with a lock or, given any argument, without.
#include <mutex>

#include "tools/sweep/crew.hpp"

int main(int argc, char**) {
  constexpr unsigned kJobs = 4;
  const bool locked = argc == 1;
  std::mutex mutex;
  unsigned count = 0;
  sim::cli::run_crew(kJobs, [&](bool) {
    std::unique_lock lock(mutex, std::defer_lock);
    if (locked) lock.lock();
    ++count;
  });
  return count == kJobs ? 0 : 1;
}
