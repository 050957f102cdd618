#include "tools/sweep/in_order.hpp"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <mutex>

#include "sim/core/tree.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/dispatcher.hpp"

namespace sim::cli {

namespace {

class ReorderBuffer final : public Backlog {
 public:
  explicit ReorderBuffer(std::uint64_t count) : end_(count) {}

  std::optional<explore::SeedRange> take(std::uint64_t most) override {
    const std::lock_guard lock(mutex_);
    const std::uint64_t end = std::min({next_ + most, read_ + kWindow, end_.load()});
    if (end <= next_) return std::nullopt;
    const explore::SeedRange out{.first = next_, .last = end - 1};
    next_ = end;
    return out;
  }

  void receive(std::uint64_t number, Value result) override {
    if (tree::flag(result, kEndsJob)) end_after(number);
    const std::lock_guard lock(mutex_);
    if (wanted(number)) waiting_.emplace(number, std::move(result));
  }

  /// Reads the results up to the first gap. That may take long, so it holds no lock meanwhile.
  void drain(const ResultReader& read) {
    while (!all_read()) {
      std::unique_lock lock(mutex_);
      const auto entry = waiting_.extract(read_);
      lock.unlock();
      if (entry.empty()) return;
      if (!read(entry.key(), entry.mapped())) end_after(entry.key());
      ++read_;
    }
  }

  bool wanted(std::uint64_t number) const { return number < end_; }
  bool all_taken() const { return !wanted(next_); }
  bool all_read() const { return !wanted(read_); }

 private:
  static constexpr std::uint64_t kWindow = 4096;  // limits the memory

  void end_after(std::uint64_t number) {
    const std::lock_guard lock(mutex_);
    if (wanted(number)) end_ = number + 1;
  }

  std::mutex mutex_;
  std::atomic<std::uint64_t> read_{0};  // the first number that is not read
  std::atomic<std::uint64_t> next_{0};  // the first that is not given out
  std::atomic<std::uint64_t> end_;      // the first that is not wanted
  std::map<std::uint64_t, Value> waiting_;
};

}  // namespace

void run_in_order(const Job& job, std::uint64_t count, unsigned threads, Ranks* ranks, const ResultReader& read) {
  ReorderBuffer buffer(count);
  const auto work = [&](bool main) {
    while (main ? !buffer.all_read() : !buffer.all_taken()) {
      if (const auto taken = buffer.take(1)) {
        const std::uint64_t number = taken->first;
        buffer.receive(number, job.task.run({.number = number, .main = main, .wanted = [&] { return buffer.wanted(number); }}));
      } else {
        usleep(Ranks::kNapMicroseconds);
      }
      if (main) buffer.drain(read);
    }
  };
  if (ranks == nullptr) return run_crew(threads, work);
  Dispatcher(*ranks, job).share(buffer, [&] { run_crew(threads, work); });
}

void warn_of_idle_workers(const Ranks& ranks) {
  if (ranks.size() > 1)
    complain("the program opens files, so rank 0 runs all seeds. If its runs cannot disturb each other, add --jobs");
}

}  // namespace sim::cli
