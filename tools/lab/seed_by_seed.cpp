#include "tools/lab/seed_by_seed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "tools/host/os/terminal.hpp"
#include "tools/sweep/crew.hpp"
#include "tools/sweep/spread.hpp"

namespace sim::cli::lab {

namespace {

/// What one judge is asked, and its answer.
struct Share {
  const Case* whole = nullptr;
  Question question;
  Verdict verdict{};
};

/// A share for each seed, in the order of one judge. A search and a case that must fail are judged as a whole.
std::vector<Share> shares_of(const Question& question) {
  std::vector<Share> out;
  for (const Case& it : question.cases) {
    Question part = question;
    part.cases = {it};
    part.story = false;
    part.keep.clear();  // only the first failure may write there
    part.some_seeds = true;
    if (it.fails || it.document.find("explore") != nullptr) {
      out.push_back({.whole = &it, .question = part});
      continue;
    }
    for (const std::uint64_t seed : it.seeds) {
      part.cases.front().seeds = {seed};
      out.push_back({.whole = &it, .question = part});
    }
  }
  return out;
}

/// Shares begin in order and each one that has begun ends, so all up to the first that fails get their verdicts.
void answer_shares(std::vector<Share>& shares, const std::function<Verdict(const Question&)>& judge, const std::string& task) {
  Progress progress;
  const auto run = [&](const Ticket& ticket) {
    std::optional<Waiting> waiting;  // for a seed that takes long by itself
    if (ticket.main) {
      const std::string doing = fmt::format("{}, seed {} of {}", task, ticket.number + 1, shares.size());
      progress.say(doing);
      waiting.emplace(doing);
    }
    Share& share = shares[ticket.number];
    share.verdict = judge(share.question);
    return FinishedRun{.failed = !share.verdict.solved};
  };
  spread_runs({.count = shares.size(), .threads = default_jobs(), .run = run, .stop_after = 1});
}

/// Adds up the verdicts, as far as the first failure. Returns the share that has failed by itself, or nullptr.
const Share* add_up(const std::vector<Share>& shares, Verdict& sum) {
  std::vector<std::string> unreached;  // by all seeds of the case so far
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const Share& share = shares[i];
    const Verdict& verdict = share.verdict;
    sum.runs += verdict.runs;
    sum.states += verdict.states;
    sum.caveats.add(verdict.caveats);
    if (!verdict.solved) {
      sum.failure = verdict.failure;
      sum.aborted = verdict.aborted;
      return &share;
    }
    const bool begins_case = i == 0 || shares[i - 1].whole != share.whole;
    const bool ends_case = i + 1 == shares.size() || shares[i + 1].whole != share.whole;
    if (begins_case) unreached = verdict.unreached;
    std::erase_if(unreached, [&](const std::string& claim) {
      return std::find(verdict.unreached.begin(), verdict.unreached.end(), claim) == verdict.unreached.end();
    });
    if (ends_case && !unreached.empty()) {
      sum.failure = never_reached(*share.whole, unreached.front().substr(unreached.front().find('\n') + 1));
      return nullptr;
    }
  }
  sum.solved = true;
  return nullptr;
}

}  // namespace

Verdict ask_seed_by_seed(const std::string& program, const std::string& folder, const Question& question, const Limits& limits,
                         const std::string& task) {
  const auto judge = [&](const Question& part) { return ask(program, folder, part, limits); };
  std::vector<Share> shares = shares_of(question);
  answer_shares(shares, judge, task);
  Verdict out;
  const Share* failed = add_up(shares, out);
  const bool has_run = !out.failure.claim.empty() || out.failure.crashed;
  if (failed == nullptr || !has_run) return out;

  const Waiting waiting(task + ", looking for a short run");
  Question again = failed->question;
  again.story = question.story;
  again.keep = question.keep;
  // A program that runs in real time need not fail again, and a judge may run out of time. The failure stands all the same.
  const Failure told = judge(again).failure;
  if (!told.claim.empty() || told.crashed) out.failure = told;
  return out;
}

}  // namespace sim::cli::lab
