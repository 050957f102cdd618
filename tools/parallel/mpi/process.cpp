// A rank as a child process. Whatever it does, its node gets frames: a crash, a loop or a broken batch becomes a `fail`.
#include "tools/parallel/mpi/process.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <fmt/format.h>

#include <cassert>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>

#include "protocols/compute/mpi/program.hpp"
#include "sim/core/base64.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/host/os/spawn.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/parallel/mpi/binary.hpp"
#include "tools/parallel/mpi/debug_source.hpp"
#include "tools/parallel/mpi/folds.hpp"
#include "tools/parallel/mpi/shared_core.hpp"
#include "tools/parallel/mpi/thread_races.hpp"

namespace protocols::mpi {

namespace {

constexpr std::uint64_t kLargestBatch = std::uint64_t{16} << 30U;  // a larger length is damage
constexpr std::size_t kLargestKeptInbox = 16 << 20;
constexpr std::int64_t kTicksPerSecond = 4;
constexpr const char* kTooManyFiles = "there are too many open files: raise `ulimit -n`";

/// What a rank may print between two blocking calls. A limit on the size of files counts for files in memory too.
off_t most_output() {
  constexpr rlim_t kMost = rlim_t{64} << 20U;
  rlimit files{};
  return static_cast<off_t>(getrlimit(RLIMIT_FSIZE, &files) == 0 ? std::min(files.rlim_cur, kMost) : kMost);
}

class Descriptor {
 public:
  explicit Descriptor(int number = -1) : number_(number) {}
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept { return std::swap(number_, other.number_), *this; }
  ~Descriptor() {
    if (number_ >= 0) close(number_);
  }
  int operator*() const { return number_; }

 private:
  int number_;
};

/// A file in memory that cannot grow beyond its size.
Descriptor memory_file(off_t size, std::string_view text = {}) {
  Descriptor file(memfd_create("rank", MFD_CLOEXEC | MFD_ALLOW_SEALING));
  const bool made = *file >= 0 && ftruncate(*file, size) == 0 && fcntl(*file, F_ADD_SEALS, F_SEAL_GROW | F_SEAL_SHRINK) == 0;
  return made && (text.empty() || pwrite(*file, text.data(), text.size(), 0) == std::ssize(text)) ? std::move(file) : Descriptor();
}

/// What all ranks of a program have in common.
struct Known {
  explicit Known(const std::string& path) : source(path), binary(sim::cli::mpi::examine(path)) {}
  DebugSource source;
  sim::cli::mpi::Binary binary;
};

const Known& known(const std::string& path) {
  static std::mutex mutex;
  static auto* const programs = new std::map<std::string, Known>;
  const std::lock_guard lock(mutex);
  if (rlimit files{}; programs->empty() && getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, 1 << 16));
    setrlimit(RLIMIT_NOFILE, &files);
  }
  return programs->try_emplace(path, path).first->second;
}

/// The rank gets this simulator's runtime, wherever it was linked. Of two variables with one name, the later one counts.
std::vector<std::string> rank_environment(const std::vector<std::string>& added) {
  std::vector<std::string> variables;
  for (char** it = environ; *it != nullptr; ++it) variables.emplace_back(*it);
  for (const std::string& variable : added) {
    std::erase_if(variables, [&](const std::string& it) { return it.starts_with(variable.substr(0, variable.find('=') + 1)); });
    variables.push_back(variable);
  }
  constexpr std::string_view kLibraries = "LD_LIBRARY_PATH=";
  std::vector<std::string> out{fmt::format("{}=3", kSocketVariable), std::string(kLibraries) + sim::cli::mpi::runtime_folder()};
  for (std::string& variable : variables) {
    if (!variable.starts_with(kLibraries)) {
      out.push_back(std::move(variable));
    } else if (variable != kLibraries) {
      out[1].append(":").append(variable.substr(kLibraries.size()));
    }
  }
  return out;
}

/// Whether a rank gets libraries that its file does not name.
bool preloads(const std::vector<std::string>& environment) {
  const auto is_preload = [](const std::string& variable) { return variable.starts_with("LD_PRELOAD="); };
  return std::any_of(environment.begin(), environment.end(), is_preload);
}

/// Config::wrong() has checked the text.
std::string decoded(const std::string& base64) {
  auto bytes = sim::from_base64(base64);
  assert(bytes);
  return *std::move(bytes);
}

std::string input_of(const Config& config) { return config.input_base64.empty() ? config.input : decoded(config.input_base64); }

/// What a rank runs, with all that it takes from the job.
Part part_for(const Config& config, std::uint32_t rank) {
  const std::vector<Part> others = config.other_programs();
  const std::size_t number = part_of(others, rank);
  Part part = number > 0 ? others[number - 1] : Part{.program = config.program, .arguments = config.arguments};
  for (std::size_t i = 0; number == 0 && i < config.arguments_base64.size(); ++i)
    part.arguments.push_back(decoded(config.arguments_base64[i]));
  part.environment.insert(part.environment.begin(), config.environment.begin(), config.environment.end());
  // So that a suppressed race hides no other.
  if (!config.suppress.empty()) part.environment.emplace_back("FAULTLINE_OMP_MODE=every-place");
  if (part.directory.empty()) part.directory = config.directory;
  return part;
}

Frame no_start(std::string text) { return {{.verb = Verb::fail, .promise = Promise::ranks_start}, "", std::move(text)}; }
Frame failure(std::string text) { return {{.verb = Verb::fail, .promise = Promise::ranks_survive}, "", std::move(text)}; }

std::string signal_text(int signal) {
  switch (signal) {
    case SIGSEGV: return "a segmentation fault";
    case SIGBUS: return "a bus error";
    case SIGFPE: return "an arithmetic error, such as a division by zero";
    case SIGABRT: return "abort(), as after a failed assertion or an uncaught exception";
    case SIGILL:
    case SIGTRAP: return "an illegal instruction";
    default: return fmt::format("signal {}", signal);
  }
}

class Child final : public Process {
 public:
  Child(const Config& config, std::uint32_t rank, const Part& part)
      : program_(known(part.program)),
        races_(part.program, config.suppress),
        limit_(config.cpu_limit),
        counts_work_(config.compute_time) {
    const std::string why =
        program_.binary.refusal.empty() ? spawn(part, rank == 0 ? input_of(config) : "") : program_.binary.refusal;
    if (!why.empty()) last_ = no_start(fmt::format("cannot start {}: {}", part.program, why));
  }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  ~Child() override { reap(); }

  const Source* source() const override { return &program_.source; }

  std::vector<Frame> exchange(std::string_view replies) override {
    if (last_) return {*last_};
    if (std::optional<Frame> folded = folds_.answer(replies)) {
      only_computed_ = false;
      std::vector<Frame> frames;
      frames.push_back(*std::move(folded));
      return frames;
    }
    return run_until_blocked(replies);
  }

 private:
  std::vector<Frame> run_until_blocked(std::string_view replies) {
    watch_ = {.first_used = only_computed_ ? watch_.first_used : std::nullopt};
    // Such exchanges may come too often for the socket's timeout.
    if (only_computed_) watch_processor();
    // Ranks run one at a time, so they share the memory for their batches, and it stays in the cache.
    thread_local std::string inbox;
    std::vector<Frame> frames;
    if (core_) core_->enter();
    const bool sent = watch_.stopped || send_batch(replies);
    const std::optional<std::string_view> batch = sent ? receive_batch(inbox) : std::nullopt;
    if (core_) core_->leave();
    if (!batch) {
      frames = {last_frame()};
    } else if (!decode(*batch, frames) || !blocks_once(frames)) {
      frames = {failure("has overwritten the memory of the MPI library")};
    }
    if (inbox.size() > kLargestKeptInbox) std::string().swap(inbox);
    folds_.take_offer(frames.back());
    std::erase_if(frames, [&](const Frame& frame) {
      if (frame.verb == Verb::stack) program_.source.add_stack(frame.site, frame.numbers);
      return frame.verb == Verb::stack;
    });
    races_.rewrite(frames);
    has_spoken_ = true;
    only_computed_ =
        counts_work_ && std::all_of(frames.begin(), frames.end(), [](const Frame& it) { return it.verb == Verb::work; });
    Frame& last = frames.back();
    if (last.verb == Verb::fail && last.text.empty()) {
      last = failure(ending_text(last));
      if (watch_.stopped && !watch_.blocked) last.tag = kLoops;
    }
    if (last.verb == Verb::fail || last.verb == Verb::exit) last_ = last;
    add_output(frames, 2);
    add_output(frames, 1);
    if (last_) reap();
    return frames;
  }

  /// Returns the reason for a failure.
  std::string spawn(const Part& part, const std::string& text) {
    const Descriptor input = memory_file(std::ssize(text), text);
    outputs_ = {memory_file(most_output_), memory_file(most_output_)};
    std::array<int, 2> ends{-1, -1};
    std::array<int, 2> line{-1, -1};
    // On a stream socket, each read would wake the other side, which waits for its answer, for nothing.
    const bool made = socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) == 0 && pipe2(line.data(), O_CLOEXEC) == 0;
    socket_ = Descriptor(ends[0]);
    lifeline_ = Descriptor(line[1]);
    const Descriptor their_socket(ends[1]);
    const Descriptor their_line(line[0]);
    if (!made || *input < 0 || *outputs_[0] < 0 || *outputs_[1] < 0) return kTooManyFiles;
    if (!sim::cli::program_allowed(part.program)) return "the command line has no --allow " + part.program;
    const timeval tick{.tv_sec = 0, .tv_usec = 1'000'000 / kTicksPerSecond};
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO}) {
      if (setsockopt(*socket_, SOL_SOCKET, option, &tick, sizeof tick) != 0) return std::strerror(errno);
    }
    // A packet must fit into its sender's buffer, whatever the system's default is.
    const int room = 16 * kLargestPacket;
    for (const int end : ends) {
      if (setsockopt(end, SOL_SOCKET, SO_SNDBUF, &room, sizeof room) != 0) return std::strerror(errno);
    }
    sim::cli::Spawn plan = plan_of(part);
    plan.descriptors = {*input, *outputs_[0], *outputs_[1], *their_socket, *their_line};
    const sim::cli::Spawned child = sim::cli::spawn(plan);
    if (!child) return child.error == EMFILE ? kTooManyFiles : child.why();
    pid_ = child.pid;
    if (!program_.binary.may_use_cores && !preloads(*plan.environment)) core_.emplace(pid_);
    // When the other end of this pipe closes, the kernel kills the rank and all that it has started, however the simulator ends.
    const bool tied = fcntl(*their_line, F_SETOWN, -pid_) == 0 && fcntl(*their_line, F_SETSIG, SIGKILL) == 0 &&
                      fcntl(*their_line, F_SETFL, O_ASYNC) == 0;
    return tied ? "" : std::strerror(errno);
  }

  sim::cli::Spawn plan_of(const Part& part) const {
    std::error_code no_folder;
    const std::string path = part.directory.empty() ? part.program : std::filesystem::absolute(part.program, no_folder).string();
    sim::cli::Spawn out{.arguments = {(path.find('/') == std::string::npos ? "./" : "") + path},
                        .environment = rank_environment(part.environment),
                        .folder = part.directory,
                        .family = sim::cli::Spawn::Family::group,
                        .fixed_addresses = true};
    out.arguments.insert(out.arguments.end(), part.arguments.begin(), part.arguments.end());
    // The simulator has lowered its own limit to the machine's memory, and the sanitizer reserves terabytes.
    if (program_.binary.sanitized) out.limits.push_back({.resource = RLIMIT_DATA, .soft = RLIM_INFINITY});
    return out;
  }

  static bool blocks_once(const std::vector<Frame>& frames) {
    const auto blocks = [](const Frame& frame) { return frame.verb >= Verb::wait; };
    return !frames.empty() && std::find_if(frames.begin(), frames.end(), blocks) == frames.end() - 1;
  }

  bool send_packet(std::string_view head, std::string_view body) {
    assert(head.size() + body.size() <= kLargestPacket);
    std::array parts{iovec{.iov_base = const_cast<char*>(head.data()), .iov_len = head.size()},
                     iovec{.iov_base = const_cast<char*>(body.data()), .iov_len = body.size()}};
    msghdr packet{};
    packet.msg_iov = parts.data();
    packet.msg_iovlen = parts.size();
    while (sendmsg(*socket_, &packet, MSG_NOSIGNAL) < 0) {
      if (!may_try_again()) return false;
    }
    return true;
  }

  bool send_batch(std::string_view rest) {
    const std::uint64_t length = rest.size();
    std::string_view head(reinterpret_cast<const char*>(&length), sizeof length);
    while (!head.empty() || !rest.empty()) {
      const std::string_view body = rest.substr(0, kLargestPacket - head.size());
      if (!send_packet(head, body)) return false;
      head = {};
      rest.remove_prefix(body.size());
    }
    return true;
  }

  /// The batch lies in `inbox`. That grows with what has come, because the length may be damaged.
  std::optional<std::string_view> receive_batch(std::string& inbox) {
    std::uint64_t length = 0;
    std::size_t filled = 0;
    while (filled < sizeof length + length) {
      if (inbox.size() < filled + kLargestPacket) inbox.resize(filled + kLargestPacket);
      const ssize_t got = recv(*socket_, inbox.data() + filled, kLargestPacket, 0);
      // The rank has ended with replies unread. This is reported once, ahead of its last words.
      if (got < 0 && errno == ECONNRESET) continue;
      if (got == 0 || (got < 0 && !may_try_again())) return std::nullopt;
      if (got > 0) filled += static_cast<std::size_t>(got);
      if (filled >= sizeof length) std::memcpy(&length, inbox.data(), sizeof length);
      if (length > kLargestBatch) return std::nullopt;
    }
    return std::string_view(inbox).substr(sizeof length, filled - sizeof length);
  }

  // The limit counts the rank's processor time, so a busy machine accuses nobody. A rank that uses none is blocked. Then SIGXCPU
  // asks it where it is.
  bool may_try_again() {
    if (errno != EAGAIN) return errno == EINTR;
    if (core_) core_->release_rank();
    if (watch_.stopped) return ++watch_.idle_ticks < 5 * kTicksPerSecond;
    return watch_processor();
  }

  bool watch_processor() {
    clockid_t clock{};
    timespec time{};
    if (clock_getcpuclockid(pid_, &clock) != 0 || clock_gettime(clock, &time) != 0) return false;
    const std::int64_t used = time.tv_sec * 1'000'000'000 + time.tv_nsec;
    if (!watch_.first_used) watch_.first_used = used;
    watch_.idle_ticks = used - std::exchange(watch_.used, used) < 1'000'000 ? watch_.idle_ticks + 1 : 0;
    watch_.blocked = watch_.idle_ticks / kTicksPerSecond > limit_.ns / 1'000'000'000;
    if (!watch_.blocked && used - *watch_.first_used < limit_.ns) return true;
    watch_.stopped = true;
    watch_.idle_ticks = 0;
    return kill(pid_, SIGXCPU) == 0;
  }

  /// For the frame of the runtime's signal handler.
  std::string ending_text(const Frame& frame) const {
    const std::string where =
        (frame.function.empty() ? "" : " in " + frame.function) + site_mark(program_.source.add_stack(frame.numbers));
    if (!watch_.stopped) return fmt::format("crashes{} with {}", where, signal_text(static_cast<int>(frame.amount)));
    if (watch_.blocked) return fmt::format("is blocked outside MPI{}, for more than {} of real time", where, to_text(limit_));
    return fmt::format("loops{}: it has computed for {} without waiting for MPI. If it needs more, raise the CPU limit", where,
                       to_text(limit_));
  }

  /// The rank has closed its socket without a word.
  Frame last_frame() {
    siginfo_t ended{};
    for (int i = 0; i < 2000 && !watch_.stopped; ++i) {
      if (waitid(P_PID, static_cast<id_t>(pid_), &ended, WEXITED | WNOHANG | WNOWAIT) != 0 || ended.si_pid != 0) break;
      usleep(1000);
    }
    if (ended.si_pid == 0 && !watch_.stopped) return failure("has closed the socket of the MPI library");
    constexpr int kLoaderFailed = 127;
    if (!has_spoken_ && ended.si_code == CLD_EXITED && ended.si_status == kLoaderFailed)
      return no_start("cannot start: the loader has not found a library or a function that the program needs");
    return {{.verb = ended.si_code == CLD_EXITED ? Verb::exit : Verb::fail, .amount = ended.si_status}};
  }

  void add_output(std::vector<Frame>& frames, std::uint32_t descriptor) {
    const int file = *outputs_[descriptor - 1];
    const off_t size = lseek(file, 0, SEEK_CUR);
    if (size <= 0) return;
    Frame frame{{.verb = Verb::output, .tag = descriptor}};
    frame.text.resize(static_cast<std::size_t>(std::min(size, most_output_)));
    frame.text.resize(static_cast<std::size_t>(std::max<ssize_t>(pread(file, frame.text.data(), frame.text.size(), 0), 0)));
    if (size > most_output_ - 4096) frame.text += "\n(cut off: too much output between two MPI calls)\n";
    lseek(file, 0, SEEK_SET);
    frames.insert(frames.begin(), std::move(frame));
  }

  void reap() {
    if (pid_ <= 0) return;
    kill(-pid_, SIGKILL);
    kill(pid_, SIGKILL);  // it may have left its group
    sim::cli::wait_for_end(pid_);
    pid_ = 0;
    socket_ = Descriptor();
    lifeline_ = Descriptor();
    outputs_ = {Descriptor(), Descriptor()};
  }

  /// Of the running exchange.
  struct Watch {
    std::optional<std::int64_t> first_used{};
    std::int64_t used = 0;
    std::int64_t idle_ticks = 0;
    bool blocked = false;
    bool stopped = false;
  };

  const Known& program_;
  ThreadRaces races_;
  Folds folds_;
  std::optional<SharedCore> core_;  // only if the program could not tell
  sim::Duration limit_;
  bool counts_work_;
  bool only_computed_ = false;  // the last exchange has only let the time of its work pass, so the limit goes on counting
  off_t most_output_ = most_output();
  pid_t pid_ = 0;
  Descriptor socket_;
  Descriptor lifeline_;
  std::array<Descriptor, 2> outputs_{Descriptor(), Descriptor()};
  Watch watch_;
  bool has_spoken_ = false;
  std::optional<Frame> last_;  // it has ended with this frame
};

std::unique_ptr<Process> start_child(const Config& config, std::uint32_t rank) {
  return std::make_unique<Child>(config, rank, part_for(config, rank));
}

void give_up(const std::string& why, bool differs) {
  sim::cli::complain(why);
  sim::cli::exit_now(static_cast<int>(differs ? sim::cli::Exit::nondeterministic : sim::cli::Exit::undecided));
}

constexpr Launcher kLauncher{.start = start_child, .give_up = give_up};

}  // namespace

}  // namespace protocols::mpi

const protocols::mpi::Launcher* sim::cli::faultline_mpi_launcher() { return &protocols::mpi::kLauncher; }
