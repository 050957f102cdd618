#include "tools/programs/guest/journal.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <map>
#include <mutex>

#include "sim/core/digest.hpp"
#include "sim/core/time.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/guest/plumbing.hpp"

namespace sim::guest {

struct Journal::Origin {
  Command command;
  std::uint64_t seed = 0;
  std::string name;
};

struct Journal::Entry {
  std::shared_ptr<Entry> before;
  Moment at;
  std::string input;
  std::vector<kernel::SpinHint> spins;  // that this step has needed
  std::uint64_t result = 0;             // the digest of what the step gave
  std::uint64_t digest = 0;             // of the journal up to here
  std::unique_ptr<Guest> process;       // if it has made no later step. So it ends with the last copy that could use it

  ~Entry() {  // without recursion: a journal can have a million entries
    while (before && before.use_count() == 1) before = std::shared_ptr<Entry>(std::move(before->before));
  }
};

namespace {

/// The steps that this thread has seen, by the digest of the journal with the step's input.
class Memo {
 public:
  struct Known {
    Step step;
    std::vector<kernel::SpinHint> spins;
  };

  const Known* find(std::uint64_t key) const {
    const auto found = steps_.find(key);
    return found == steps_.end() ? nullptr : &found->second;
  }
  void add(std::uint64_t key, const Step& step, const std::vector<kernel::SpinHint>& spins) {
    constexpr std::size_t most_bytes = std::size_t{512} << 20U;
    if (bytes_ > most_bytes && !cli::programs_ran_in_real_time())
      *this = {};  // in real time, nothing else can repeat the run for its bundle
    steps_.emplace(key, Known{step, spins});
    bytes_ += sizeof step;
    for (const auto* lines : {&step.out, &step.log}) {
      for (const std::string& line : *lines) bytes_ += sizeof(std::string) + line.size();
    }
  }

 private:
  std::map<std::uint64_t, Known> steps_;
  std::size_t bytes_ = 0;
};

// Not of stderr: a log may show what the seed does not control, such as the load of the machine.
std::uint64_t result_of(const Step& step) {
  Digest d;
  for (const std::string& line : step.out) d.add(std::string_view(line));
  d.add(static_cast<std::uint64_t>(step.wake.value_or(-1)));
  return d.value();
}

[[noreturn]] void differs(const std::string& name, std::size_t number, Moment at, const Step& step, bool text) {
  const std::string now = !step.end.empty()  ? "it " + step.end
                          : !text            ? "it sends other data, or at another time"
                          : step.out.empty() ? "it writes nothing"
                                             : "it writes " + clipped(step.out.front());
  static std::mutex mutex;
  const std::lock_guard lock(mutex);  // one thread says it
  cli::complain(fmt::format("{} is not deterministic: with the same inputs, its step {} (at {}) is another one. Now {}", name,
                            number, to_text(Duration{at.steady}), now));
  cli::complain("It depends on something that the seed does not control, such as a file that changes.");
  std::exit(static_cast<int>(cli::Exit::nondeterministic));
}

}  // namespace

Journal::Journal(Command command, std::uint64_t seed, std::string name)
    : origin_(std::make_shared<const Origin>(Origin{std::move(command), seed, std::move(name)})) {}

std::uint64_t Journal::digest() const { return last_ ? last_->digest : origin_ ? origin_->seed : 0; }

std::unique_ptr<Guest> Journal::take_process(const std::vector<kernel::SpinHint>& new_spins) const {
  if (last_ && last_->process && last_->process->belongs_to_this_thread()) return std::move(last_->process);
  const auto start = origin_->command.starter == nullptr ? guest::start : origin_->command.starter;
  std::vector<const Entry*> past;
  Command command = origin_->command;
  command.spins = new_spins;
  for (const Entry* entry = last_.get(); entry != nullptr; entry = entry->before.get()) {
    past.push_back(entry);
    command.spins.insert(command.spins.end(), entry->spins.begin(), entry->spins.end());
  }
  std::unique_ptr<Guest> process = start(command, origin_->seed);
  const std::string why = process->why_real_time();
  if (!why.empty()) {
    cli::note_run_in_real_time();
    cli::add_remark_of_program(fmt::format(
        "{} runs in real time, because {}. The seed repeats nothing, and the program notices no pause and no wrong clock",
        origin_->command.program, why));
    if (origin_->command.own_files) {
      cli::add_remark_of_program(origin_->command.program +
                                 " has no files of its own in real time: all nodes share the machine's, and can talk through them");
    }
  }
  for (std::size_t number = 1; number <= past.size(); ++number) {
    const Entry& entry = *past[past.size() - number];
    const Step step = process->step(entry.at, entry.input);
    if (why.empty() && result_of(step) != entry.result)
      differs(origin_->name, number, entry.at, step, origin_->command.starter == nullptr);
  }
  return process;
}

// An attempt that ends in a spin has changed nothing outside of its process.
Step Journal::make_step(Entry& entry) const {
  constexpr std::size_t kMaxAttempts = 8;
  while (true) {
    entry.process = take_process(entry.spins);
    Step step = entry.process->step(entry.at, entry.input);
    if (!step.repeat_with || entry.spins.size() == kMaxAttempts) return step;
    entry.spins.push_back(*step.repeat_with);
    entry.process.reset();
  }
}

Step Journal::step(Moment now, std::string input) {
  const std::string& program = origin_->command.program;
  if (!cli::program_allowed(program))
    return {.end = "may not be started: the command line has no --allow " + program, .unsupported = true};
  Digest d;
  d.add(digest());
  if (!last_) {
    d.add(std::string_view(program));
    for (const std::string& argument : origin_->command.arguments) d.add(std::string_view(argument));
    const Command& how = origin_->command;
    if (how.call_takes != 0 || how.preemption != 0 || !how.diagnostics)
      d.add(static_cast<std::uint64_t>(how.call_takes), std::uint64_t{how.preemption} * 2 + (how.diagnostics ? 1 : 0));
  }
  d.add(static_cast<std::uint64_t>(now.steady), static_cast<std::uint64_t>(now.wall));
  d.add(std::string_view(input));
  // Only the memo must tell the two kinds of files apart. The journal's digest has the results, and stays if they do.
  const std::uint64_t key = origin_->command.own_files ? ~d.value() : d.value();
  auto entry = std::make_shared<Entry>();
  entry->at = now;
  entry->input = std::move(input);
  Step out;
  thread_local Memo memo;
  if (const Memo::Known* known = memo.find(key)) {
    out = known->step;
    entry->spins = known->spins;
  } else {
    out = make_step(*entry);
    if (cli::steps_are_remembered()) memo.add(key, out, entry->spins);
  }
  const std::string& subject = origin_->command.starter == nullptr ? program : origin_->name;
  for (const std::string& remark : out.remarks) cli::add_remark_of_program(fmt::format("{} {}", subject, remark));
  entry->result = result_of(out);
  d.add(entry->result);
  entry->digest = d.value();
  entry->before = std::move(last_);
  last_ = std::move(entry);
  return out;
}

}  // namespace sim::guest
