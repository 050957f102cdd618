#include "tools/programs/servers/machine/machine.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "tools/programs/guest/wire.hpp"
#include "tools/programs/linux/real_files.hpp"
#include "tools/programs/rootfs/mounting.hpp"
#include "tools/programs/rootfs/root.hpp"
#include "tools/programs/servers/machine/core_file.hpp"
#include "tools/programs/servers/machine/stack.hpp"

namespace sim::servers {

namespace event = guest::event;
namespace order = guest::order;

namespace {

bool ends_like_object(std::string_view bytes) { return bytes.substr(0, bytes.find_last_not_of(" \t\r,") + 1).ends_with('}'); }

/// A program may never write the line break after an assertion.
bool holds_whole_object(guest::Lines output) {
  std::vector<std::string> rest;
  output.close(rest);
  if (rest.empty()) return false;
  try {
    std::istringstream stream(rest.front());
    nlohmann::json first;
    stream >> first;
    return true;
  } catch (const nlohmann::json::exception&) {
    return false;
  }
}

}  // namespace

Machine::Machine(kernel::Settings settings, const order::Boot& boot, const kernel::Mounts& mounts)
    : kernel_(std::move(settings), nullptr),
      host_(kernel_, boot.address, rootfs::kUndoDir, mounts),
      tasks_(kernel_, host_, boot.layout,
             {.event = [this](const guest::Event& event) { report(event); },
              .log = [this](std::string line) { log(std::move(line)); }}),
      keeps_cores_(boot.keeps_cores),
      has_own_kernel_(boot.has_own_kernel),
      tmpfs_(mounts.tmpfs) {
  if (boot.lists_unsynced) unsynced_.emplace();
  if (boot.docker) host_.network.sockets.set_attachment(boot.attachment);
  if (boot.follows_posix) host_.disk.volume.follow_posix();
  host_.network.sockets.to_other_hosts = [this](kernel::Segment segment) { report(std::move(segment)); };
  host_.network.tcp.on_listening = [this](kernel::Endpoint at) { report(event::Listening{at}); };
  host_.disk.on_error = [this] {
    if (!has_had_disk_error_) report(event::DiskError{});
    has_had_disk_error_ = true;
  };
  host_.traps.on_new_place = [this](const std::string& place) { report(event::NewPlace{place}); };
  host_.traps.on_strike = [this](std::uint32_t fault, const std::string& where, const std::string& place) {
    report(event::Struck{.fault = fault, .where = where, .place = place});
  };
  kernel_.on_signal = [this](kernel::Thread& thread, int signal) { note_signal(thread, signal); };
  if (boot.has_sdk) offer_sdk();
}

// Each process truncates the file and writes from its beginning, so the writes themselves are taken.
void Machine::offer_sdk() {
  const guest::Fd output(open(rootfs::kSdkOutput, O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
  kernel_.descriptors.set_kind(kernel::FileId::of(output.get()), kernel::FileKind::report);
  host_.files.provide(rootfs::kSdkLibraryName, rootfs::kSdkLibrary);
  host_.on_report = [this](const kernel::Process& process, std::string_view bytes) {
    std::vector<std::string> lines;
    if (!sdk_output_[process.id].add(bytes, kernel_.clock.now(), lines)) kernel_.findings.fail(guest::end_by_flood("assertions"));
    if (ends_like_object(bytes) && holds_whole_object(sdk_output_[process.id])) sdk_output_[process.id].close(lines);
    for (std::string& line : lines) report(event::Reported{std::move(line)});
  };
}

// Runtimes catch such signals in their normal work. A handler that gives up raises its signal again, and that one is not caught.
void Machine::note_signal(kernel::Thread& thread, int signal) {
  constexpr std::array kFatal{SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV};
  if (std::ranges::count(kFatal, signal) == 0) return;
  const kernel::SignalState state = kernel::SignalState::of(thread.tid());
  const std::optional<guest::Task> task = tasks_.task_of(*thread.process);
  if (((state.caught | state.ignored) & kernel::signal_bit(signal)) != 0 || !task) return;
  if (keeps_cores_) write_core(kernel_.processes, thread, signal);
  report(event::Crashed{.task = *task, .program = program_of(thread).filename(), .signal = signal, .stack = stack_of(thread)});
}

void Machine::report_losses(bool by_power_loss) {
  std::vector<std::string> losses = host_.disk.volume.take_losses();
  if (!losses.empty()) report(event::Lost{.by_power_loss = by_power_loss, .what = std::move(losses)});
}

void Machine::report_unsynced() {
  UnsyncedFiles now{host_.disk.volume.unsynced()};
  if (now == *unsynced_) return;
  unsynced_ = now;
  report(std::move(now));
}

void Machine::report(const guest::Event& event) {
  if (const auto* exited = std::get_if<event::Exited>(&event); exited != nullptr && test_runners_)
    report(test_runners_->finish(*exited));
  step_.out.push_back(guest::wire::encode(event));
}

void Machine::log(std::string line) {
  constexpr std::size_t kMaxUnsent = std::size_t{64} << 10U;
  const std::size_t bytes = guest::log_stamp(kernel_.clock.now()).size() + line.size() + 1;
  host_.disk.log_bytes += static_cast<off_t>(bytes);
  unsent_log_bytes_ += bytes;
  step_.log.push_back(std::move(line));
  log_times_.push_back(kernel_.clock.now());
  if (unsent_log_bytes_ < kMaxUnsent) return;
  on_partial_reply({.step = {.log = std::exchange(step_.log, {})}, .log_times = std::exchange(log_times_, {}), .is_partial = true});
  unsent_log_bytes_ = 0;
}

guest::StepReply Machine::step(const guest::StepRequest& request) {
  std::int64_t wake = guest::kNever;
  has_had_disk_error_ = false;
  kernel_.guard([&] {
    wake = run(request);
    wake = std::min(wake, share_changes());
    if (auto remaining = host_.network.tcp.take_remaining_listeners()) report(event::StoppedListening{*std::move(remaining)});
    if (auto streams = has_own_kernel_ ? host_.network.tcp.take_abortive() : std::nullopt)
      report(event::Abortive{*std::move(streams)});
    if (unsynced_) report_unsynced();
  });
  if (host_.disk.begin_syncs()) report(event::Flush{});
  // They come first, because another event may be a failure that lists them.
  std::vector<std::string> missing;
  for (std::string& what : kernel_.findings.take_missing())
    missing.push_back(guest::wire::encode(guest::Event(event::Missing{std::move(what)})));
  step_.out.insert(step_.out.begin(), missing.begin(), missing.end());
  step_.remarks = kernel_.findings.take_remarks();
  step_.calls = kernel_.findings.take_calls();
  if (const std::optional<kernel::Ending>& ending = kernel_.findings.ending()) {
    step_.end = ending->why;
    step_.unsupported = ending->fault == kernel::Ending::Fault::of_faultline;
    step_.repeat_with = ending->repeat_with;
  } else if (wake != guest::kNever) {
    step_.wake = wake;
  }
  unsent_log_bytes_ = 0;
  return {.step = std::exchange(step_, {}), .log_times = std::exchange(log_times_, {})};
}

// Returns the time of the next step.
std::int64_t Machine::run(const guest::StepRequest& request) {
  kernel::Network& network = host_.network;
  kernel_.processes.tracer().core().follow(request.core);
  kernel_.clock.set(request.steady, request.wall);
  kernel_.scheduler.renew_budget();
  for (std::string_view orders = request.orders; !orders.empty();)
    std::visit([&](const auto& order) { apply(order); }, guest::wire::take<guest::Order>(orders));
  host_.disk.volume.advance(kernel_.clock.now());
  host_.shared.begin_step();
  network.tcp.run_timers();
  if (is_paused_) {
    network.collect();
    return network.tcp.run_timers();
  }
  const std::int64_t wake = kernel_.scheduler.run(request.steady, [&] {
    tasks_.between_turns();
    network.collect([&](std::int64_t key) { tasks_.read_output(key); });
  });
  const std::size_t timeouts = network.tcp.timeouts();
  const std::int64_t next_timer = network.tcp.run_timers();
  const bool has_news = !network.sockets.loopback.empty() || network.tcp.timeouts() != timeouts;
  return has_news ? kernel_.clock.now() : std::min(wake, next_timer);
}

// Returns when to look at the shared volumes again.
std::int64_t Machine::share_changes() {
  std::vector<kernel::shared::Change> changes = host_.shared.take_changes();
  if (!changes.empty()) report(kernel::shared::Changes{.host = host_.shared.host(), .changes = std::move(changes)});
  const std::int64_t pause = host_.shared.next_look();
  return pause == guest::kNever || is_paused_ ? guest::kNever : kernel_.clock.now() + pause;
}

void Machine::apply(const order::ListCommands&) {
  namespace fs = std::filesystem;
  const auto entries_of = [](const std::string& path) {
    std::error_code absent;
    return fs::is_directory(path, absent) ? kernel::real_files::paths_in(path) : std::vector<std::string>();
  };
  event::Commands commands;
  for (const std::string& folder : entries_of(std::string(rootfs::kTestTemplates))) {
    for (const std::string& path : entries_of(folder)) {
      if (std::error_code absent; fs::is_regular_file(path, absent)) commands.paths.push_back(path);
    }
  }
  report(commands);
}

// Docker writes the file at each start.
void Machine::apply(const order::Attach& order) {
  host_.network.sockets.set_attachment(order.attachment);
  if (!order.hosts.empty() && kernel::read_text("/etc/hosts") != order.hosts) rootfs::write_text("/etc/hosts", order.hosts);
}

void Machine::apply(const kernel::Segment& segment) { host_.network.receive(segment); }

// A server that has ended after a failed sync must not recover from a cache that has more than the disk. Linux may evict such pages
// at any time, and here it does so now.
void Machine::apply(const order::Start& order) {
  if (order.task == guest::Task::server) {
    host_.disk.volume.evict_unwritten();
    report_losses(false);
    clear_memory_of_server();
    has_started_server_ = true;
  }
  tasks_.start(test_runners_ ? test_runners_->begin(order) : order);
}

void Machine::clear_memory_of_server() {
  if (!has_started_server_) return;
  rootfs::clear_folders(tmpfs_);
  if (kernel_.settings.is_container() || kernel_.settings.docker) rootfs::clear_shared_memory();
}

void Machine::apply(const order::SaveSnapshot&) {
  apply(order::KillAll{});
  clear_memory_of_server();
  save_snapshot(host_, first_files_, guest::Fd(guest::kSnapshotFd));
}

void Machine::apply(const order::SetFaults& order) {
  host_.traps.set(order.traps);
  host_.disk.fails_syncs = order.fails_syncs;
}

void Machine::apply(const order::DumpCores&) {
  for (const kernel::Process& process : kernel_.processes.all()) {
    if (const kernel::Thread* main = kernel_.processes.main_thread(process)) write_core(kernel_.processes, *main, 0);
  }
}

void Machine::apply(const order::KillAll&) {
  is_paused_ = false;
  host_.kill_all();
  host_.shared.forget_processes();
  tasks_.clear();
  fault_file_.clear();
  sdk_output_.clear();
}

void Machine::apply(const order::LosePower& order) {
  apply(order::KillAll{});
  host_.network.sockets.lose_power();
  host_.disk.lose_power(order.at);
  report_losses(true);
  rootfs::clear_shared_memory();
  if (!kernel_.settings.is_container()) rootfs::clear_folders({"/run"});
  if (kernel_.settings.shares_files) kernel_.findings.remark("lost power, but writes to shared volumes always survive that");
}

void Machine::apply(const order::SetDisk& order) {
  host_.disk.is_full = order.is_full;
  host_.disk.lies = order.lies;
}

void Machine::apply(const order::SyncAll&) { host_.disk.volume.finish(host_.disk.volume.begin_flush(std::nullopt)); }

}  // namespace sim::servers
