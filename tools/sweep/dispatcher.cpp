#include "tools/sweep/dispatcher.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <thread>

#include "sim/core/tree.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/heard.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/sweep/fingerprint.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::cli {

namespace {

/// A worker writes every second, also during a long run. Not every launcher ends the other ranks when one dies.
constexpr double kMaxSilentSeconds = 60;

}  // namespace

Dispatcher::Dispatcher(Ranks& ranks, const Job& job) : ranks_(ranks) {
  if (ranks.size() == 1) return;
  Value description = job.describe();
  const Value files = file_digests(description);
  const std::vector<std::string> programs = all_allowed_programs();
  const std::string letter =
      encode_letter(Value::Map{{"description", std::move(description)},
                               {"files", files},
                               {"programs", texts_value(programs)},
                               {"environment", programs.empty() ? Value() : texts_value(whole_environment())}});
  for (int rank = 1; rank < ranks.size(); ++rank) {
    ranks.send(rank, letter);
    workers_.emplace(rank, Worker{});
  }
  const Value control = control_digest(job.task);
  await_fingerprints();
  if (fingerprints_match(job.task, control)) return;
  end_job();
  dismiss_workers(ranks);
  std::exit(static_cast<int>(Exit::usage));
}

void Dispatcher::share(Backlog& backlog, const std::function<void()>& own_work) {
  if (workers_.empty()) return own_work();
  answer_letters(&backlog);
  // A run may block its thread for long, and the workers must not wait for that.
  std::atomic<bool> over{false};
  std::thread answering([&] {
    while (!over) {
      collect_letters();
      answer_letters(&backlog);
    }
  });
  own_work();
  over = true;
  answering.join();
  end_job();
}

// The letters with the fingerprints stay unanswered, so no worker begins before all are checked.
void Dispatcher::await_fingerprints() {
  while (!std::all_of(workers_.begin(), workers_.end(), [](const auto& it) { return it.second.unanswered.has_value(); })) {
    collect_letters();
    for (auto& [rank, worker] : workers_) {
      if (!worker.unanswered || tree::has(*worker.unanswered, "fingerprint")) continue;
      ranks_.send(rank, encode_letter(Value::Map()));
      worker.unanswered.reset();
    }
  }
}

bool Dispatcher::fingerprints_match(const Task& task, const Value& control) const {
  bool repeats = true;
  for (const auto& [rank, worker] : workers_) {
    const Value& theirs = tree::at(*worker.unanswered, "fingerprint");
    std::string why = tree::text(theirs, "obstacle");
    if (why.empty() && repeats && tree::at(theirs, "control") != control) {
      repeats = control_digest(task) == control;
      if (repeats)
        why = "gets another run from the first seed than rank 0: a program, a library, a file or the processor differs there";
    }
    if (why.empty()) continue;
    complain(fmt::format("rank {} on {} {}. Nothing was swept", rank, tree::text(theirs, "host"), why));
    import_remarks(tree::at(*worker.unanswered, "remarks"));
    for (const std::string& assumption : remark_texts(heard_remarks(), verdicts::Remark::Kind::missing_trap))
      complain("at least one rank has assumed that " + assumption);
    return false;
  }
  if (!repeats) complain("the first seed does not repeat its run, so only the files of the ranks were compared");
  return true;
}

// Silence is counted in naps, and not by the clock: a batch system may suspend all ranks for hours.
void Dispatcher::collect_letters() {
  usleep(Ranks::kNapMicroseconds);
  while (const auto letter = ranks_.poll()) workers_.at(letter->from) = {.unanswered = decode_letter(letter->text)};
  for (auto& [rank, worker] : workers_) {
    if (!worker.unanswered) worker.silent_seconds += Ranks::kNapMicroseconds / 1e6;
    if (worker.silent_seconds < kMaxSilentSeconds) continue;
    complain(fmt::format("rank {} has not answered for a minute. Its runs are lost, so there is no verdict", rank));
    exit_now(static_cast<int>(Exit::undecided));  // to leave in order, MPI would wait for that rank
  }
}

void Dispatcher::answer_letters(Backlog* backlog) {
  std::erase_if(workers_, [](const auto& it) { return it.second.unanswered && tree::flag(*it.second.unanswered, "left"); });
  for (auto& [rank, worker] : workers_) {
    if (!worker.unanswered) continue;
    const Value answer = backlog == nullptr ? Value(Value::Map{{"over", true}}) : trade(rank, *worker.unanswered, *backlog);
    ranks_.send(rank, encode_letter(answer));
    worker.unanswered.reset();
  }
}

Value Dispatcher::trade(int rank, Value& letter, Backlog& backlog) {
  import_remarks(tree::at(letter, "remarks"));
  for (Value& item : tree::list_at(letter, "results")) {
    backlog.receive(number_at(item, "0"), std::move(tree::reach(item, "1")));
    ranks_.count_run(rank);
  }
  Value::Map answer{{"first_open", number_value(backlog.first_open())}};
  const std::uint64_t want = number_at(letter, "want");
  if (const auto numbers = want > 0 ? backlog.take(want) : std::nullopt) {
    answer.emplace_back("first", number_value(numbers->first));
    answer.emplace_back("count", number_value(numbers->size()));
  }
  return answer;
}

void Dispatcher::end_job() {
  while (!workers_.empty()) {
    collect_letters();
    answer_letters(nullptr);
  }
}

void dismiss_workers(Ranks& ranks) {
  for (int rank = 1; rank < ranks.size(); ++rank) ranks.send(rank, encode_letter({}));
  ranks.leave();
}

}  // namespace sim::cli
