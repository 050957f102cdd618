// A guest in real time: an ordinary child with three pipes. Each step waits until the wall clock has reached its virtual time, and
// the guest asks for frequent steps to collect its output.
#include <fcntl.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <thread>

#include "tools/host/os/spawn.hpp"
#include "tools/programs/guest/plumbing.hpp"

namespace sim::guest {

namespace {

class Piped final : public Guest {
 public:
  Piped(const Command& command, std::string why) : why_(std::move(why)), cpu_seconds_(command.cpu_seconds) {
    failure_ = start_child(command);
  }
  ~Piped() override { stop(); }

  std::string why_real_time() const override { return why_; }

  Step step(Moment now, std::string_view input) override {
    if (!failure_.empty()) return {.end = failure_, .unsupported = true};
    if (origin_) std::this_thread::sleep_until(*origin_ + std::chrono::nanoseconds(now.steady));
    input_.add(input);
    input_.flush();
    if (!origin_) begin(now.steady);
    Step out;
    int status = 0;
    const bool ended = waitpid(child_, &status, WNOHANG) == child_;
    if (!collect(out_, out_lines_, now.steady, out.out)) out.end = end_by_flood("stdout");
    if (!collect(err_, err_lines_, now.steady, out.log)) out.end = end_by_flood("stderr");
    if (ended) {
      out.end = end_by_status(status);
      out.wait_status = status;
    }
    if (out.end.empty() && loops(!out.out.empty())) out.end = end_by_loop(cpu_seconds_);
    if (!out.end.empty()) {
      err_lines_.close(out.log);
      failure_ = out.end;
      stop();
      return out;
    }
    pause_ = input.empty() && out.out.empty() ? std::min(2 * pause_, kLongestPause) : kShortestPause;
    out.wake = now.steady + pause_;
    return out;
  }

 private:
  static constexpr std::int64_t kShortestPause = 500 * kMicrosecond;
  static constexpr std::int64_t kLongestPause = 8 * kMillisecond;

  /// Returns the reason for a failure.
  std::string start_child(const Command& command) {
    for (const Pipe* pipe : {&out_, &err_}) {
      if (!pipe->reader || fcntl(pipe->reader.get(), F_SETFL, O_NONBLOCK) != 0) return end_by_errno(command, EMFILE);
    }
    if (!lifeline_.reader || input_.reader() < 0) return end_by_errno(command, EMFILE);
    // The keeper leads the process group, and kills it when its stdin closes. That also happens if this process is killed.
    const cli::Spawned keeper = cli::spawn({.arguments = {"/bin/sh", "-c", "read -r line; kill -9 0"},
                                            .descriptors = {lifeline_.reader.get(), cli::Spawn::kNull, cli::Spawn::kNull},
                                            .family = cli::Spawn::Family::group});
    if (!keeper) return end_by_failed_start({.program = "/bin/sh"}, keeper);
    group_ = keeper.pid;
    cli::Spawn plan = plan_of(command);
    plan.descriptors = {input_.reader(), out_.writer.get(), err_.writer.get()};
    plan.family = cli::Spawn::Family::group;
    plan.group = group_;
    const cli::Spawned child = cli::spawn(plan);
    if (!child) return end_by_failed_start(command, child);
    child_ = child.pid;
    return {};
  }

  /// The start of a program takes no virtual time: its clock begins with its first output, or its end.
  void begin(std::int64_t now) {
    pollfd output{out_.reader.get(), POLLIN, 0};
    siginfo_t info{};
    for (int i = 0; i < 100 && info.si_pid == 0 && poll(&output, 1, 50) <= 0; ++i)
      waitid(P_PID, static_cast<id_t>(child_), &info, WEXITED | WNOHANG | WNOWAIT);
    origin_ = std::chrono::steady_clock::now() - std::chrono::nanoseconds(now);
  }

  static bool collect(const Pipe& pipe, Lines& lines, std::int64_t now, std::vector<std::string>& into) {
    std::array<char, 65536> buffer;  // as much as a pipe holds
    const ssize_t size = read(pipe.reader.get(), buffer.data(), buffer.size());
    return size <= 0 || lines.add({buffer.data(), static_cast<std::size_t>(size)}, now, into);
  }

  /// Whether it has computed for too long, and has neither read its input nor written a message.
  bool loops(bool wrote) {
    int unread = 0;
    ioctl(input_.reader(), FIONREAD, &unread);
    const std::int64_t used = cpu_time_of(child_);
    if (wrote || unread == 0) used_before_ = used;
    return used - used_before_ > cpu_seconds_ * kSecond;
  }

  void stop() {
    if (group_ == 0) return;
    kill(-group_, SIGKILL);
    while (waitpid(-group_, nullptr, 0) > 0 || errno == EINTR) {
    }
    group_ = 0;
  }

  std::string why_;
  std::uint32_t cpu_seconds_;
  Pipe lifeline_;
  Input input_;
  Pipe out_;
  Pipe err_;
  Lines out_lines_;
  Lines err_lines_;
  pid_t group_ = 0;
  pid_t child_ = 0;
  std::string failure_;
  std::optional<std::chrono::steady_clock::time_point> origin_;
  std::int64_t pause_ = kShortestPause;
  std::int64_t used_before_ = 0;
};

}  // namespace

std::unique_ptr<Guest> start_piped(const Command& command, std::string why) {
  return std::make_unique<Piped>(command, std::move(why));
}

}  // namespace sim::guest
