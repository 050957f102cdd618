#include "tools/programs/guest/journal.hpp"

#include <fmt/format.h>

#include <unordered_map>

#include "sim/check/remarks.hpp"
#include "sim/core/digest.hpp"
#include "sim/core/time.hpp"
#include "tools/host/os/call_log.hpp"
#include "tools/host/os/cpu_traps.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/wire.hpp"

namespace sim::guest {

struct Journal::Origin {
  Command command;
  std::uint64_t seed = 0;
  std::string name;
};

/// What the copies share that have made the same last step.
struct Journal::Head {
  std::vector<kernel::SpinHint> spins;  // that the steps so far have needed
  std::uint64_t digest = 0;             // of the journal up to here
  Spool spooled_log;
  std::unique_ptr<Guest> process;  // if it has made no later step. So it ends with the last copy that could use it
};

namespace {

using verdicts::Remark;

struct JournalEntry {
  std::int64_t steady = 0;
  std::int64_t wall = 0;
  std::string input{};
  std::uint64_t result = 0;  // the digest of what the step gave
  SIM_DESCRIBE(JournalEntry, steady, wall, input, result)
};

/// The steps that this thread has seen, by the digest of the journal with the step's input.
class Memo {
 public:
  struct Known {
    Step step{};
    std::vector<kernel::SpinHint> spins{};
    Spool spooled_log{};
  };

  std::optional<Known> find(std::uint64_t key) const {
    const auto found = places_.find(key);
    if (found == places_.end()) return std::nullopt;
    std::optional<Known> known;
    const bool is_whole = records_.read(found->second.begin, found->second.end, [&](std::string_view record) {
      if (known) return known->spooled_log.append(record);
      known = Known{.step = wire::take<Step>(record)};
      known->spins = wire::take<std::vector<kernel::SpinHint>>(record);
    });
    return is_whole ? known : std::nullopt;
  }
  void add(std::uint64_t key, const Step& step, const std::vector<kernel::SpinHint>& spins, const Spool& spooled_log) {
    constexpr std::uint64_t kMaxBytes = std::uint64_t{512} << 20U;
    constexpr std::size_t kMaxSteps = 2'000'000;
    const bool is_full = records_.size() > kMaxBytes || places_.size() > kMaxSteps;
    if (has_remark(step.run_remarks, Remark::Kind::real_time)) has_real_time_ = true;
    if (is_full && !has_real_time_) *this = {};  // in real time, nothing else can repeat the run for its bundle
    const std::uint64_t begin = records_.size();
    records_.append(wire::encode(step) + wire::encode(spins));
    const bool is_whole = spooled_log.read([&](std::string_view line) { records_.append(line); });
    if (is_whole) places_.emplace(key, Place{.begin = begin, .end = records_.size()});
  }

 private:
  struct Place {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };

  Spool records_;  // each step, followed by its spooled lines
  std::unordered_map<std::uint64_t, Place> places_;
  bool has_real_time_ = false;
};

// Not of stderr: a log may show what the seed does not control, such as the load of the machine.
std::uint64_t result_of(const Step& step) {
  Digest d;
  for (const std::string& line : step.out) d.add(std::string_view(line));
  d.add(static_cast<std::uint64_t>(step.wake.value_or(-1)));
  return d.value();
}

Step divergence(const std::string& name, std::size_t number, Moment at, const Step& step, bool text) {
  const std::string now = !step.end.empty()  ? "it " + step.end
                          : !text            ? "it sends other data, or at another time"
                          : step.out.empty() ? "it writes nothing"
                                             : "it writes " + clipped(step.out.front());
  const std::string end = fmt::format("is not deterministic: with the same inputs, its step {} (at {}) is another one. Now {}",
                                      number, to_text(Duration{at.steady}), now);
  return {.end = end, .unsupported = true, .run_remarks = {{.kind = Remark::Kind::diverged, .text = name + " " + end}}};
}

verdicts::Remarks remarks_on_start(const Command& command, const Guest& process, const std::vector<std::string>& missing_traps) {
  verdicts::Remarks out;
  const std::string why = process.why_real_time();
  if (why.empty()) {
    for (const std::string& assumption : missing_traps) out.push_back({.kind = Remark::Kind::missing_trap, .text = assumption});
    return out;
  }
  const auto add = [&](const std::string& predicate) {
    out.push_back({.kind = Remark::Kind::uncontrolled, .text = command.program + " " + predicate});
  };
  out.push_back({.kind = Remark::Kind::real_time});
  add(fmt::format("runs in real time, because {}. The seed repeats nothing, and the program notices no pause and no wrong clock",
                  why));
  if (command.own_files) add("has no files of its own in real time: all nodes share the machine's, and can talk through them");
  return out;
}

}  // namespace

Journal::Journal(Command command, std::uint64_t seed, std::string name) {
  command.context = cli::context_or_default(command.context);
  origin_ = std::make_shared<const Origin>(Origin{std::move(command), seed, std::move(name)});
}

std::uint64_t Journal::digest() const { return last_ ? last_->digest : origin_ ? origin_->seed : 0; }

Spool Journal::spooled_log() const { return last_ ? last_->spooled_log : Spool(); }

std::unique_ptr<Guest> Journal::start_process(const std::vector<kernel::SpinHint>& spins) const {
  const auto start = origin_->command.starter == nullptr ? guest::start : origin_->command.starter;
  Command command = origin_->command;
  command.spins = spins;
  command.logs_calls = cli::CallLog::of_this_thread() != nullptr;
  return start(command, origin_->seed);
}

/// Brings a new process to where the journal is. Returns the step that says why not, if it cannot.
std::optional<Step> Journal::repeat_steps(Guest& process) const {
  const bool follows_seed = process.why_real_time().empty();
  std::optional<Step> diverged;
  std::size_t number = 0;
  const bool is_whole = entries_.read([&](std::string_view record) {
    if (diverged) return;
    const auto entry = wire::decode<JournalEntry>(record);
    const Moment at{.steady = entry.steady, .wall = entry.wall};
    const Step step = process.step(at, entry.input);
    ++number;
    if (follows_seed && result_of(step) != entry.result)
      diverged = divergence(origin_->name, number, at, step, origin_->command.starter == nullptr);
  });
  if (!is_whole) return Step{.end = kSpoolIsUnreadable, .unsupported = true};
  return diverged;
}

// An attempt that ends in a spin has changed nothing outside of its process.
Step Journal::make_step(Moment now, std::string_view input, Head& next) const {
  constexpr std::ptrdiff_t kMaxAttempts = 8;
  if (last_) next.spins = last_->spins;
  verdicts::Remarks remarks;
  for (std::ptrdiff_t attempt = 0;; ++attempt) {
    std::optional<Step> diverged;
    if (last_ && last_->process && last_->process->belongs_to_this_thread()) {
      next.process = std::move(last_->process);
    } else {
      const std::vector<std::string> missing_traps = cli::missing_cpu_traps();  // they are tried while no guest runs
      next.process = start_process(next.spins);
      remarks = remarks_on_start(origin_->command, *next.process, missing_traps);
      diverged = repeat_steps(*next.process);
    }
    Step step = diverged ? *std::move(diverged) : next.process->step(now, input);
    step.run_remarks.insert(step.run_remarks.begin(), remarks.begin(), remarks.end());
    next.spooled_log = next.process->take_spooled_log();
    if (!step.repeat_with || attempt == kMaxAttempts) return step;
    next.spins.insert(next.spins.begin() + attempt, *step.repeat_with);
    next.process.reset();
  }
}

// The memo has a step as its program has made it. Names and secrets are those of this scenario.
void Journal::announce_remarks(Step& step) const {
  const Command& command = origin_->command;
  if (step.is_refused) step.run_remarks.push_back({.kind = Remark::Kind::tracer_refused, .text = step.end});
  const std::string& subject = command.starter == nullptr ? command.program : origin_->name;
  for (const std::string& predicate : step.remarks)
    step.run_remarks.push_back({.kind = Remark::Kind::uncontrolled, .text = fmt::format("{} {}", subject, predicate)});
  for (Remark& remark : step.run_remarks) {
    remark.text = command.context->secrets->masked(remark.text);
    command.context->announce(remark);
  }
}

Step Journal::step(Moment now, std::string input) {
  const ProgramContext& context = *origin_->command.context;
  if (context.halts_programs) return {};
  const std::string& program = origin_->command.program;
  if (!last_ && !context.allows(program))
    return {.end = "may not be started: the command line has no --allow " + program, .unsupported = true};
  Digest d;
  d.add(digest());
  if (!last_) {
    d.add(std::string_view(program));
    for (const std::string& argument : origin_->command.arguments) d.add(std::string_view(argument));
    const Command& how = origin_->command;
    d.add(static_cast<std::uint64_t>(how.call_takes), std::uint64_t{how.preemption} * 2 + (how.diagnostics ? 1 : 0));
  }
  d.add(static_cast<std::uint64_t>(now.steady), static_cast<std::uint64_t>(now.wall));
  d.add(std::string_view(input));
  // Only the memo must tell the kinds of files and of time apart. The journal's digest has the results, and stays if they do.
  Digest variant = d;
  variant.add(std::uint64_t{origin_->command.own_files}, std::uint64_t{origin_->command.real_time});
  const std::uint64_t key = variant.value();
  auto next = std::make_shared<Head>();
  Step out;
  thread_local Memo memo;
  if (std::optional<Memo::Known> known = context.remembers_steps ? memo.find(key) : std::nullopt) {
    out = std::move(known->step);
    next->spins = std::move(known->spins);
    next->spooled_log = std::move(known->spooled_log);
  } else {
    out = make_step(now, input, *next);
    if (context.remembers_steps && !out.has_diverged()) memo.add(key, out, next->spins, next->spooled_log);
  }
  announce_remarks(out);
  if (out.has_diverged()) return out;
  if (cli::CallLog* log = cli::CallLog::of_this_thread()) {
    for (const kernel::CallDigest& call : out.calls)
      log->add({.node = origin_->name, .program = call.program, .digest = call.digest});
    log->add({.node = origin_->name, .digest = result_of(out)});
  }
  const JournalEntry entry{.steady = now.steady, .wall = now.wall, .input = std::move(input), .result = result_of(out)};
  entries_.append(wire::encode(entry));
  d.add(entry.result);
  next->digest = d.value();
  last_ = std::move(next);
  return out;
}

}  // namespace sim::guest
