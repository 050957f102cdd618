// Futexes: the threads that wait at words of memory.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "tools/programs/linux/descriptors.hpp"

namespace sim::kernel {

/// A word, as a call names it.
struct Futex {
  Ptr<std::uint32_t> word{};
  bool is_shared = false;  ///< without FUTEX_PRIVATE_FLAG
};

class Futexes {
 public:
  explicit Futexes(Sleepers& sleepers) : sleepers_(sleepers) {}

  /// The thread waits while the word has that value. `bits` are those of FUTEX_WAIT_BITSET.
  void add_waiter(Thread& thread, Futex futex, std::uint32_t value, std::uint32_t bits);
  void remove_waiter(const Thread& thread);
  /// The calls of the waiters return 0. The oldest threads come first. Returns their number.
  long wake(const Thread& waker, Futex futex, long max_waiters, std::uint32_t bits);
  /// At the end of a thread the kernel clears its id, and marks its robust mutexes. But it wakes only its own waiters.
  void thread_ended(const Thread& ended);
  void clear();

 private:
  /// Processes may map one word at different addresses.
  struct SharedKey {
    FileId file{};
    std::uint64_t offset = 0;
    friend bool operator==(const SharedKey&, const SharedKey&) = default;
  };
  /// It takes long to find, and few futexes need it.
  class LazyKey {
   public:
    /// Nothing: the memory is private.
    const std::optional<SharedKey>& of(const Thread& thread, Ptr<std::uint32_t> word);

   private:
    bool is_known_ = false;
    std::optional<SharedKey> key_;
  };
  struct Waiter {
    Thread* thread = nullptr;
    Futex futex{};
    std::uint32_t value = 0;
    std::uint32_t bits = 0;
    LazyKey key{};
  };

  static bool waits_at(Waiter& waiter, const Thread& waker, Futex futex, LazyKey& key);
  /// Those that may wait at it, the oldest first.
  std::vector<Waiter*> candidates_for(Futex futex);
  void release(const Waiter& waiter);
  /// They are of one process.
  void release_changed(const std::vector<const Waiter*>& waiters);

  Sleepers& sleepers_;
  std::map<std::uint64_t, Waiter> waiters_;                      // by the number of the thread
  std::set<std::pair<std::uint64_t, std::uint64_t>> addresses_;  // of their words, each with that number
};

}  // namespace sim::kernel
