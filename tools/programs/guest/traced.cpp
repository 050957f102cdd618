#include "tools/programs/guest/traced.hpp"

#include <atomic>
#include <system_error>

#include "tools/host/os/processor/processor.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/start_cost.hpp"
#include "tools/programs/rootfs/own_file_system.hpp"

namespace sim::guest {

namespace {

/// After a step, a guest is busy for up to this time. Lines that arrive meanwhile come together, which shows bugs of buffering.
constexpr std::uint64_t kMaxBusy = 40 * kMicrosecond;

/// Unlike the ids of the system, it is never given to another thread.
std::uint64_t number_of_this_thread() {
  static std::atomic<std::uint64_t> next{0};
  thread_local const std::uint64_t number = ++next;
  return number;
}

kernel::Settings settings_of(const Command& command, std::uint64_t seed) {
  return {.mode = command.own_files ? kernel::Mode::isolated_program : kernel::Mode::program,
          .seed = seed,
          .cpu_seconds = command.cpu_seconds,
          .call_takes = command.call_takes,
          .preemption = {command.preemption},
          .logs_calls = command.logs_calls};
}

}  // namespace

class Traced::Program {
 public:
  Program(const Command& command, std::uint64_t seed) : kernel_(settings_of(command, seed), &console_) {
    files_ =
        command.own_files ? std::make_unique<rootfs::OwnFileSystem>(kernel_.processes) : std::make_unique<kernel::FileSystem>();
    kernel_.files = files_.get();
    kernel_.on_exec = [this](const kernel::Process& process) { start_cost_.note_exec(process); };
    kernel_.on_exit = [this](const kernel::Process& process) { start_cost_.note_exit(process); };
    console_.on_first_answer = [this](const kernel::Process& process) { weigh_start(process); };

    cli::Spawn plan = plan_of(command);
    plan.descriptors = {console_.input.reader(), console_.out.pipe.writer.get(), console_.err.pipe.writer.get()};
    cli::Spawned spawned;
    const kernel::Process* const first = kernel_.start(std::move(plan), spawned);
    if (first == nullptr) throw kernel::Unsupported{end_by_failed_start(command, spawned)};
    kernel_.on_end = [this, id = first->id](const kernel::Process& process, int status) {
      if (process.id == id) kernel_.findings.end({.why = end_by_status(status), .wait_status = status});
    };
  }

  Step step(Moment now, std::string_view input) {
    console_.input.add(input);
    if (!kernel_.findings.ending() && now.steady < std::min(busy_until_, wake_)) {
      wake_ = std::min(busy_until_, wake_);
      return {.wake = wake_};
    }
    kernel::Scheduler& scheduler = kernel_.scheduler;
    kernel_.clock.set(now.steady, now.wall);
    if (!input.empty()) scheduler.wake_pollers();
    if (!is_at_work_ || !input.empty()) scheduler.renew_budget();
    wake_ = scheduler.run(now.steady, [&] {
      if (console_.input.flush()) console_.is_input_empty = false;
    });
    is_at_work_ = kernel_.settings.stops_at_all_calls() && scheduler.is_at_work();
    if (console_.has_answered) scheduler.allow_preemption();
    if (!born_) born_ = now.steady;
    if (now.steady != born_)
      busy_until_ = now.steady + static_cast<std::int64_t>(scheduler.rng().below(kMaxBusy));  // a start is one event
    return result();
  }

 private:
  Step result() {
    Step step{.out = std::exchange(console_.out.lines, {}),
              .log = std::exchange(console_.err.lines, {}),
              .remarks = kernel_.findings.take_remarks(),
              .calls = kernel_.findings.take_calls()};
    const std::optional<kernel::Ending>& ending = kernel_.findings.ending();
    if (!ending) {
      if (wake_ != kNever) step.wake = wake_;
      return step;
    }
    step.end = ending->why;
    step.wait_status = ending->wait_status;
    step.unsupported = ending->fault == kernel::Ending::Fault::of_faultline;
    console_.err.splitter.close(step.log);
    kernel_.kill_all();
    kernel_.files = nullptr;
    files_.reset();
    return step;
  }

  void weigh_start(const kernel::Process& node) {
    kernel_.on_exec = nullptr;
    kernel_.on_exit = nullptr;
    if (!start_cost_.is_wasteful(kernel_.processes.all(), node)) return;
    kernel_.findings.remark(
        "starts its node through a script or a launcher, which makes each start at least five times as expensive. Build first, and "
        "name "
        "the program itself; for an interpreter, its real path and not the shim of a version manager");
  }

  kernel::Console console_;
  std::unique_ptr<kernel::FileSystem> files_;
  StartCost start_cost_;
  kernel::Kernel kernel_;
  std::optional<std::int64_t> born_;
  std::int64_t busy_until_ = 0;
  std::int64_t wake_ = kNever;
  bool is_at_work_ = false;  // if calls take time, a loop lasts many steps
};

Traced::Traced(const Command&, std::uint64_t seed) : seed_(seed), owner_(number_of_this_thread()) {}

Traced::~Traced() = default;

std::string Traced::launch(const Command& command) {
  try {
    program_ = std::make_unique<Program>(command, seed_);
  } catch (const kernel::TracingRefused& refusal) {
    return refusal.why;
  } catch (const std::system_error& error) {
    return error.what();
  } catch (const kernel::Unsupported& unsupported) {
    failure_ = unsupported.why;
  }
  return {};
}

Step Traced::step(Moment now, std::string_view input) {
  if (program_ == nullptr) return {.end = failure_.empty() ? "was not launched" : failure_, .unsupported = true};
  return program_->step(now, input);
}

bool Traced::belongs_to_this_thread() const { return owner_ == number_of_this_thread(); }

std::unique_ptr<Guest> start_traced(const Command& command, std::uint64_t seed, std::string& why_not) {
  if (!processor::kIdentity.is_traced) {
    why_not = "programs are traced only on x86-64 and arm64";
    return nullptr;
  }
  auto guest = std::make_unique<Traced>(command, seed);
  why_not = guest->launch(command);
  if (!why_not.empty()) return nullptr;
  return guest;
}

}  // namespace sim::guest
