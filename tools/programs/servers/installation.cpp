#include "tools/programs/servers/installation.hpp"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <map>
#include <mutex>

#include "sim/check/remarks.hpp"
#include "sim/core/digest.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/guest/journal.hpp"
#include "tools/programs/guest/plumbing.hpp"
#include "tools/programs/guest/wire.hpp"
#include "tools/programs/servers/remote.hpp"

namespace sim::servers {

namespace {

/// It also begins this long before the runs, so that no file is from their future.
constexpr Duration kMaxInstallation = 120_s;
/// The default of a scenario.
constexpr Duration kFsyncTakes = 1_ms;
/// Before each health check, and before the stop: a server listens a moment before its start is complete.
constexpr Duration kProbePause = 1_s;
constexpr std::size_t kMaxInstallationLog = std::size_t{1} << 20U;

struct Obstacle {
  std::string predicate;
};

class Installer {
 public:
  Installer(const Recipe& recipe, std::shared_ptr<ProgramContext> context, Installation& installation)
      : recipe_(recipe), context_(std::move(context)), installation_(installation) {}

  /// It throws an Obstacle. What would fail a run is one too: each run then meets it itself, and reports it.
  void run() {
    if (!recipe_.boot.layout.shared.empty()) throw Obstacle{"shares a volume with other nodes"};
    boot();
    if (recipe_.setup) {
      const int status = run_until_exit(*recipe_.setup, guest::Task::setup);
      if (status != 0) throw Obstacle{"has a setup that " + guest::end_by_status(status)};
      installation_.setup_takes = now_;
    }
    if (!recipe_.server) return save();
    const Duration first_start = start_server();
    is_serving_ = false;
    run_until_exit(recipe_.stop, guest::Task::server);
    save();
    // This also shows that the server can start from the disk.
    installation_.first_start_takes = std::max(first_start - start_server(), Duration{});
  }

 private:
  void order(const guest::Order& order) { guest::wire::put(orders_, order); }

  void boot() {
    installation_.snapshot = guest::Fd(memfd_create("faultline-disk", MFD_CLOEXEC));
    if (!installation_.snapshot) throw std::bad_alloc();  // as an obstacle, it would give the seeds other runs
    guest::order::Boot boot = recipe_.boot;
    boot.epoch -= kMaxInstallation.ns;
    const guest::Command command{.program = kShell,
                                 .cpu_seconds = recipe_.cpu_seconds,
                                 .starter = start_machine,
                                 .snapshot = installation_.snapshot.get(),
                                 .context = context_};
    journal_ = guest::Journal(command, digest_of_text(boot.layout.name), boot.layout.name);
    order(boot);
    order(guest::order::BeginSnapshot{installation_.recipe_digest});
  }

  void save() {
    order(guest::order::SaveSnapshot{});
    flushed_at_.reset();
    step();
    is_saved_ = true;
  }

  /// Runs until it is ready. Returns the time that it took to listen.
  Duration start_server() {
    const Duration begun = now_;
    is_serving_ = true;
    has_listened_ = false;
    order(*recipe_.server);
    while (!has_listened_) step();
    const Duration took = now_ - begun;
    do {
      for (const Duration until = now_ + kProbePause; now_ < until;) step(until);
    } while (!listens_ || (recipe_.healthcheck && run_until_exit(*recipe_.healthcheck, guest::Task::healthcheck) != 0));
    return took;
  }

  int run_until_exit(const guest::Order& first, guest::Task task) {
    order(first);
    while (!wait_statuses_.contains(task)) step();
    return wait_statuses_.extract(task).mapped();
  }

  void step(Duration latest = kMaxInstallation) {
    if (orders_.empty()) now_ = std::max(now_, std::min({wake_, flushed_at_.value_or(latest), latest}));
    if (now_ >= kMaxInstallation) throw Obstacle{"is not done within " + to_text(kMaxInstallation)};
    if (flushed_at_ == now_) {
      order(guest::order::Flushed{});
      flushed_at_.reset();
    }
    const guest::Step done = journal_.step({.steady = now_.ns, .wall = now_.ns}, std::exchange(orders_, {}));
    if (has_remark(done.run_remarks, verdicts::Remark::Kind::not_installed)) throw Obstacle{"cannot be started"};
    if (!done.end.empty()) throw Obstacle{done.end};
    wake_ = Duration{done.wake.value_or(kMaxInstallation.ns)};
    for (const std::string& bytes : done.out)
      std::visit([this](const auto& event) { this->take(event); }, guest::wire::decode<guest::Event>(bytes));
    if (is_saved_) return;
    std::ranges::copy(done.remarks, std::back_inserter(installation_.remarks));
    const bool is_whole = journal_.spooled_log().read([this](std::string_view line) { keep_log(line); });
    if (!is_whole) throw Obstacle{guest::kSpoolIsUnreadable};
    for (const std::string& line : done.log) keep_log(line);
  }

  void keep_log(std::string_view line) {
    installation_.log.emplace_back(line);
    log_bytes_ += line.size() + 1;
    if (log_bytes_ > kMaxInstallationLog) throw Obstacle{"logs more than 1 MiB"};
  }

  void take(const guest::event::Flush&) { flushed_at_ = now_ + kFsyncTakes; }
  void take(const guest::event::Missing& missing) { installation_.missing.push_back(missing); }
  void take(const guest::event::Exited& exited) {
    if (exited.task == guest::Task::server && is_serving_)
      throw Obstacle{guest::end_by_status(exited.wait_status) + (is_saved_ ? " in its second start" : "")};
    wait_statuses_[exited.task] = exited.wait_status;
  }
  void take(const guest::event::Listening& listening) {
    if (!is_serving_ && !listening.at.address.is_loopback()) throw Obstacle{"listens for other nodes in its setup"};
    if (!recipe_.ports.include(listening.at)) return;
    has_listened_ = true;
    listens_ = true;
  }
  void take(const guest::event::StoppedListening& stopped) { listens_ = recipe_.ports.include_any(stopped.remaining); }
  static void take(const kernel::Segment&) { throw Obstacle{"talks to other nodes"}; }
  static void take(const guest::event::Crashed& crashed) { throw Obstacle{"has a crash of " + crashed.program}; }
  template <class Event>
  static void take(const Event&) {
    throw Obstacle{"reports assertions or asks for faults"};
  }

  const Recipe& recipe_;
  std::shared_ptr<ProgramContext> context_;
  Installation& installation_;
  guest::Journal journal_;
  std::string orders_;
  Duration now_{};
  Duration wake_{};
  std::optional<Duration> flushed_at_;
  std::map<guest::Task, int> wait_statuses_;
  std::size_t log_bytes_ = 0;
  bool is_serving_ = false;
  bool has_listened_ = false;  // since the server's last start
  bool listens_ = false;
  bool is_saved_ = false;
};

std::optional<Installation> install(const Recipe& recipe, const std::shared_ptr<ProgramContext>& context) {
  Installation installation{.recipe_digest = digest_of_text(guest::wire::encode(recipe))};
  try {
    Installer(recipe, context, installation).run();
  } catch (const Obstacle& obstacle) {
    cli::complain(fmt::format("{} repeats its {} in each run, since it {}", recipe.boot.layout.name,
                              recipe.server ? "first start" : "setup",
                              guest::clipped(context->secrets->masked(obstacle.predicate), 300)));
    return std::nullopt;
  }
  return installation;
}

}  // namespace

bool ReadyPorts::include(kernel::Endpoint listener) const {
  if (port != 0) return listener.port == port;
  const bool is_published = published.empty() || std::ranges::count(published, std::to_string(listener.port)) > 0;
  return !listener.address.is_loopback() && is_published;
}

bool ReadyPorts::include_any(const std::vector<kernel::Endpoint>& listeners) const {
  return std::ranges::any_of(listeners, [this](kernel::Endpoint listener) { return include(listener); });
}

const Installation* installation_of(const Recipe& recipe, const std::shared_ptr<ProgramContext>& context) {
  if (!context->allows(kShell)) return nullptr;  // it gets no disk of another scenario, and leaves no failure for one
  struct Entry {
    std::once_flag once;
    std::optional<Installation> installation;
  };
  static std::mutex mutex;
  static auto& entries = *new std::map<std::string, Entry>;  // never destroyed: one thread may exit while others run
  std::unique_lock lock(mutex);
  Entry& entry = entries[guest::wire::encode(recipe)];
  lock.unlock();
  if (!context->halts_programs) std::call_once(entry.once, [&] { entry.installation = install(recipe, context); });
  return entry.installation ? &*entry.installation : nullptr;
}

}  // namespace sim::servers
