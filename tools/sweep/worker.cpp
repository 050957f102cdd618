#include "tools/sweep/worker.hpp"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "sim/core/tree.hpp"
#include "tools/host/os/crash.hpp"
#include "tools/host/os/interrupt.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/fingerprint.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::cli {

namespace {

/// The numbers that this rank has got, and the results that it has not sent yet. A thread of its own talks to rank 0.
class Stock {
 public:
  explicit Stock(Ranks& ranks) : ranks_(ranks), courier_([this] { correspond(); }) {}
  Stock(const Stock&) = delete;
  Stock& operator=(const Stock&) = delete;
  ~Stock() {
    assert(over_);
    left_ = true;
    courier_.join();
  }

  /// This rank is ready for numbers.
  void present(Value fingerprint) {
    const std::lock_guard lock(mutex_);
    fingerprint_ = std::move(fingerprint);
  }

  /// Waits for a number. Empty: the job is over.
  std::optional<std::uint64_t> next() {
    std::unique_lock lock(mutex_);
    ++idle_threads_;
    answered_.wait(lock, [&] { return over_ || next_ < end_; });
    --idle_threads_;
    return over_ ? std::nullopt : std::optional(next_++);
  }

  void done(std::uint64_t number, Value result) {
    const std::lock_guard lock(mutex_);
    if (tree::flag(result, kEndsJob)) end_ = next_;
    results_.emplace_back(Value::List{number_value(number), std::move(result)});
  }

  // A signal handler may call these two.
  bool over() const { return over_; }
  std::uint64_t first_open() const { return first_open_; }

 private:
  static constexpr double kHeartbeatSeconds = 1;
  static constexpr double kPauseSeconds = 0.01;
  /// A batch should outlast many round trips. But slow runs must not lie in stock here while other ranks are idle.
  static constexpr double kBatchSeconds = 0.04;
  static constexpr std::uint64_t kMaxBatch = 1024;

  void correspond() {
    while (!left_) {
      if (const std::optional<Value> letter = due_letter()) {
        ranks_.send(0, encode_letter(*letter));
        take_in(decode_letter(ranks_.wait().text));
      }
      usleep(Ranks::kNapMicroseconds);
    }
    ranks_.send(0, encode_letter(Value::Map{{"left", true}}));
  }

  std::optional<Value> due_letter() {
    const std::lock_guard lock(mutex_);
    const double now = wall_seconds();
    const bool hungry = !fingerprint_.is_nil() || (idle_threads_ > 0 && next_ == end_);
    const bool used_up = hungry && batch_begun_.has_value();
    if (!used_up && now - written_ < (hungry || !results_.empty() ? kPauseSeconds : kHeartbeatSeconds)) return std::nullopt;
    if (used_up) {
      batch_ = now - *batch_begun_ < kBatchSeconds ? std::min(2 * batch_, kMaxBatch) : (batch_ + 1) / 2;
      batch_begun_.reset();
    }
    written_ = now;
    Value::Map letter{{"want", number_value(hungry ? std::max(batch_, idle_threads_) : 0)}, {"remarks", export_remarks()}};
    letter.emplace_back("results", std::move(results_));
    results_.clear();
    if (!fingerprint_.is_nil()) letter.emplace_back("fingerprint", fingerprint_);
    fingerprint_ = Value();
    return Value(std::move(letter));
  }

  void take_in(const Value& answer) {
    const std::lock_guard lock(mutex_);
    over_ = tree::flag(answer, "over");
    first_open_ = number_at(answer, "first_open");
    if (const std::uint64_t count = number_at(answer, "count"); count > 0) {
      assert(next_ == end_);
      next_ = number_at(answer, "first");
      end_ = next_ + count;
      batch_begun_ = wall_seconds();
    }
    answered_.notify_all();
  }

  Ranks& ranks_;
  std::mutex mutex_;
  std::condition_variable answered_;
  Value fingerprint_;       // until it is sent
  std::uint64_t next_ = 0;  // unused numbers: next_..end_-1
  std::uint64_t end_ = 0;
  std::uint64_t idle_threads_ = 0;
  std::uint64_t batch_ = 1;
  std::optional<double> batch_begun_;
  Value::List results_;
  double written_ = wall_seconds();
  std::atomic<std::uint64_t> first_open_{0};
  std::atomic<bool> over_{false};
  std::atomic<bool> left_{false};
  std::thread courier_;  // the last member, since it uses the others
};

/// Users' programs run here as they would on rank 0.
void adopt_surroundings(const Value& job) {
  for (const std::string& program : texts_at(job, "programs")) {
    if (!program_allowed(program)) allow_program(program);
  }
  if (tree::at(job, "environment").list() != nullptr) adopt_environment(texts_at(job, "environment"));
  keep_remarks_quiet();
}

/// Error: the end of a sentence about this rank.
Result<Task> task_of_job(const Value& job, const TaskMaker& make_task) {
  if (const std::string why = difference_in_files(tree::at(job, "files")); !why.empty()) return Error{"", why};
  Result<Task> task = make_task(tree::at(job, "description"));
  if (!task) return Error{"", "cannot make these runs: " + task.error().what};
  return task;
}

}  // namespace

bool work_on_next_job(Ranks& ranks, unsigned threads, const TaskMaker& make_task) {
  const Value job = decode_letter(ranks.wait().text);
  if (job.is_nil()) return false;
  adopt_surroundings(job);
  Stock stock(ranks);
  Value::Map fingerprint{{"host", host_name()}};
  const Result<Task> task = task_of_job(job, make_task);
  if (task) {
    fingerprint.emplace_back("control", control_digest(*task));
  } else {
    fingerprint.emplace_back("obstacle", task.error().what);  // then rank 0 gives out no number
  }
  std::optional<Interrupt> interrupt;  // rank 0 gets the signal too, and decides
  if (task && task->interruptible) interrupt.emplace();
  stock.present(std::move(fingerprint));
  run_crew(task ? std::min(threads, task->max_threads) : 1, [&](bool) {
    Ticket ticket{.wanted = [&] { return !stock.over(); }};
    const CrashOrder order([&] { return stock.over() || ticket.number <= stock.first_open(); });
    while (const auto number = stock.next()) {
      ticket.number = *number;
      if (Value result = task->run(ticket); !result.is_nil()) stock.done(*number, std::move(result));
    }
  });
  return true;
}

}  // namespace sim::cli
