#include "tools/programs/servers/remote.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <thread>

#include "tools/host/os/home.hpp"
#include "tools/host/os/processor/processor.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/os/spawn.hpp"
#include "tools/programs/guest/orders.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/step_reply.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/ptrace/one_core.hpp"
#include "tools/programs/servers/file_saver.hpp"

namespace sim::servers {

namespace {

namespace fs = std::filesystem;
namespace wire = guest::wire;

/// In place of a machine whose program is missing. That is no fault of the servers.
class MissingMachine final : public guest::Guest {
 public:
  explicit MissingMachine(const std::string& program)
      : advice_("cannot be started: there is no " + program +
                ", which runs each real server: use the `simulate` of an installation, or put this program into its folder bin") {}

  guest::Step step(guest::Moment, std::string_view) override {
    return {.end = advice_, .unsupported = true, .run_remarks = {{.kind = verdicts::Remark::Kind::not_installed, .text = advice_}}};
  }

 private:
  std::string advice_;
};

class RemoteMachine final : public guest::Guest {
 public:
  RemoteMachine(const std::string& program, const guest::Command& command, std::uint64_t seed)
      : context_(command.context), spins_(command.spins), logs_calls_(command.logs_calls) {
    int ends[2] = {-1, -1};
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
      failure_ = guest::end_by_lost_track(errno);
      return;
    }
    socket_ = guest::Fd(ends[0]);
    const guest::Fd theirs(ends[1]);
    std::vector<int> descriptors{theirs.get(), cli::Spawn::kNull, STDERR_FILENO};
    if (command.snapshot >= 0) descriptors.push_back(command.snapshot);
    const cli::Spawned started = cli::spawn({.arguments = {program, std::to_string(seed), std::to_string(command.cpu_seconds)},
                                             .environment = std::vector<std::string>{},
                                             .descriptors = descriptors,
                                             .family = cli::Spawn::Family::session,
                                             .dies_with_thread = true,
                                             .limits = {{.resource = RLIMIT_NOFILE, .soft = RLIM_INFINITY}}});
    pid_ = started.pid;
    if (!started) failure_ = "cannot be started: " + program + ": " + started.why();
  }

  // The machine reads the end of its input, and exits. The kernel ends all its processes before it reports that.
  ~RemoteMachine() override {
    shutdown(socket_.get(), SHUT_RDWR);
    if (pid_ != 0) cli::wait_for_end(pid_);
  }

  bool belongs_to_this_thread() const override { return owner_ == std::this_thread::get_id(); }

  guest::Step step(guest::Moment now, std::string_view input) override {
    if (!failure_.empty()) return {.end = failure_, .unsupported = true};
    const std::string request = wire::encode(guest::StepRequest{.steady = now.steady,
                                                                .wall = now.wall,
                                                                .core = core_.settle(),
                                                                .spins = std::exchange(spins_, {}),
                                                                .orders = std::string(input),
                                                                .logs_calls = logs_calls_});
    std::optional<guest::Step> answer = ask(request);
    if (!answer) failure_ = "cannot be simulated any further: its machine has ended. Was it killed, or out of memory?";
    if (!answer) return {.end = failure_, .unsupported = true};
    guest::Step out = *std::move(answer);
    while (!input.empty()) {
      const auto order = wire::take<guest::Order>(input);
      if (const auto* boot = std::get_if<guest::order::Boot>(&order)) saver_.note_layout(boot->layout);
      if (const auto* save = std::get_if<guest::order::SaveFiles>(&order)) {
        if (const std::string failure = saver_.save(pid_, save->folder); !failure.empty()) out.end = failure;
      }
    }
    return out;
  }

  guest::Spool take_spooled_log() override { return std::exchange(spooled_log_, {}); }

 private:
  std::optional<guest::Step> ask(std::string_view request) {
    spooled_log_ = {};
    for (; wire::send_frame(socket_.get(), request); request = {}) {
      const std::optional<std::string> frame = wire::receive_frame(socket_.get());
      if (!frame) break;
      auto reply = wire::decode<guest::StepReply>(*frame);
      for (std::size_t i = 0; i < reply.step.log.size() && context_->keeps_logs; ++i)
        saver_.add_log_line(guest::log_stamp(reply.log_times[i]) + context_->secrets->masked(reply.step.log[i]));
      if (!reply.is_partial) return std::move(reply.step);
      for (const std::string& line : reply.step.log) spooled_log_.append(line);
    }
    return std::nullopt;
  }

  std::shared_ptr<const ProgramContext> context_;
  std::vector<kernel::SpinHint> spins_;  // until the first step
  bool logs_calls_;
  guest::Spool spooled_log_;  // of the last step
  FileSaver saver_;
  guest::OneCore core_;
  std::thread::id owner_ = std::this_thread::get_id();
  guest::Fd socket_;
  pid_t pid_ = 0;
  std::string failure_;
};

class UntracedMachine final : public guest::Guest {
 public:
  guest::Step step(guest::Moment, std::string_view) override {
    return {.end = "cannot be simulated: real servers need Linux on x86-64 or arm64", .unsupported = true};
  }
};

}  // namespace

std::unique_ptr<guest::Guest> start_machine(const guest::Command& command, std::uint64_t seed) {
  if (!processor::kIdentity.is_traced) return std::make_unique<UntracedMachine>();
  const std::string program = cli::home_folder() / "lib/faultline/faultline-machine";
  if (std::error_code none; !fs::exists(program, none)) return std::make_unique<MissingMachine>(program);
  return std::make_unique<RemoteMachine>(program, command, seed);
}

}  // namespace sim::servers
