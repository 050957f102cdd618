// The steps of a machine, and its tasks.
#include "tools/programs/servers/machine/machine.hpp"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <cassert>
#include <csignal>
#include <cstring>
#include <fstream>
#include <sstream>

#include "tools/programs/servers/machine/root.hpp"

namespace sim::servers {

namespace {

using Kind = Event::Kind;

/// A program that polls lets time pass, and a long start is many steps.
constexpr std::int64_t kCallTakes = guest::kMicrosecond;
constexpr rlim_t kMostFiles = 16384;
constexpr std::size_t kForNode = 0;
constexpr std::size_t kForLog = 1;

/// The key of a pipe in the watcher. Those of sockets are not negative.
std::int64_t key_of(Task task, std::size_t stream) {
  return -1 - static_cast<std::int64_t>(static_cast<std::size_t>(task) * 2 + stream);
}

bool speaks_to_node(Task task) { return task == Task::role || task == Task::client; }

}  // namespace

Machine::Machine(std::uint64_t seed, std::uint32_t cpu_seconds, std::uint32_t address)
    : Traced({.program = {}, .cpu_seconds = cpu_seconds, .call_takes = kCallTakes}, seed, kClockFile),
      filter_(build_filter(filter_code_)),
      watcher_(epoll_create1(EPOLL_CLOEXEC)),
      log_file_(open(std::string(kLogFile).c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600)),
      sockets_(address, watcher_.get(), news_),
      volume_(kAttic),
      disk_luck_(seed, "disk", 0) {
  struct stat facts {};
  [[maybe_unused]] const bool opened = fstat(log_file_.get(), &facts) == 0;
  assert(opened && watcher_);
  disk_ = facts.st_dev;
  for (const char* folder : {"/run", "/dev", "/dev/shm", "/proc"}) {
    if (stat(folder, &facts) == 0) volatile_devices_.push_back(facts.st_dev);
  }
}

std::vector<Event> Machine::advance(const std::vector<Event>& request) {
  const Event& head = request.front();
  assert(head.kind == Kind::step);
  const guest::Moment now{.steady = head.number, .wall = head.stream};
  core_.follow(static_cast<int>(head.address) - 1);
  set_clocks(now);
  stops_ = 0;
  watch_ = {};
  sockets_.set_time(clock_->now);
  for (const Event& order : request) obey(order);
  volume_.advance(clock_->now);
  sockets_.keep_alive();
  run_threads(now);

  wake_ = std::min(wake_, sockets_.keep_alive());
  if (syncing_.empty() && !next_syncs_.empty()) {
    syncing_ = std::exchange(next_syncs_, {});
    news_.push_back({.kind = Kind::flush});
  }
  for (std::string& text : std::exchange(step_.remarks, {})) news_.push_back({.kind = Kind::remark, .text = std::move(text)});
  if (!end_.empty()) {
    news_.push_back({.kind = Kind::failed, .number = step_.unsupported ? 1 : 0, .text = end_});
  } else if (wake_ != guest::kNever) {
    news_.push_back({.kind = Kind::wake, .number = wake_});
  }
  return std::exchange(news_, {});
}

void Machine::obey(const Event& order) {
  switch (order.kind) {
    case Kind::packet: return sockets_.receive(order);
    case Kind::posix: return volume_.follow_posix();
    case Kind::variable: return variables_.push_back(order.text);
    case Kind::start: return start_task(order.task, order.text);
    case Kind::input:
      if (const auto found = tasks_.find(order.task); found != tasks_.end()) found->second.input->add(order.text + "\n");
      return;
    case Kind::signal: return signal_task(order.task, static_cast<int>(order.number));
    case Kind::kill_all: return kill_tasks();
    case Kind::power_loss:
      kill_tasks();
      sockets_.lose_power();
      volume_.advance(order.number);
      volume_.lose_power(disk_luck_);
      return clear_volatile_files();
    case Kind::disk_full: disk_full_ = order.number != 0; return;
    case Kind::disk_lies: disk_lies_ = order.number != 0; return;
    case Kind::flushed: return finish_flushes();
    case Kind::sync_all: return volume_.finish(volume_.begin_flush(std::nullopt));
    case Kind::save_files: return news_.push_back(order);
    default: return;  // the step itself, and what build_root() has read
  }
}

// ---- tasks ----------------------------------------------------------------------------------------------------------

void Machine::start_task(Task task, const std::string& line) {
  assert(!tasks_.contains(task));
  Running& running = tasks_[task];
  cli::Spawn plan{.arguments = {"/bin/sh", "-c", line}, .environment = std::exchange(variables_, {}), .folder = std::string(kHome)};
  plan.limits = {{.resource = RLIMIT_NOFILE, .soft = kMostFiles, .hard = kMostFiles}, {.resource = RLIMIT_STACK, .soft = 8 << 20U}};
  std::array<guest::Pipe, 2> pipes;
  running.input = std::make_unique<guest::Input>();
  plan.descriptors = {task == Task::client ? running.input->reader() : cli::Spawn::kNull,
                      pipes[speaks_to_node(task) ? kForNode : kForLog].writer.get(), pipes[kForLog].writer.get()};
  for (const std::size_t stream : {kForNode, kForLog}) {
    const Fd& pipe = running.outputs[stream].pipe = std::move(pipes[stream].reader);
    epoll_event event{.events = EPOLLIN, .data = {.u64 = static_cast<std::uint64_t>(key_of(task, stream))}};
    if (fcntl(pipe.get(), F_SETFL, O_NONBLOCK) != 0 || epoll_ctl(watcher_.get(), EPOLL_CTL_ADD, pipe.get(), &event) != 0)
      return end(guest::end_by_lost_track(errno), true);
  }
  if (task == Task::server) found_disk_full_ = false;
  if (const std::string refusal = start_process({.program = "/bin/sh"}, std::move(plan), filter_); !refusal.empty())
    return end("cannot be traced: " + refusal +
                   ". Real servers need ptrace: kernel.yama.ptrace_scope at most 1, and in Docker "
                   "--security-opt seccomp=unconfined",
               true);
  if (end_.empty()) running.root = processes_.back().id;
}

void Machine::signal_task(Task task, int signal) {
  const auto found = tasks_.find(task);
  if (found == tasks_.end()) return;
  if (signal == SIGTERM) found->second.asked_to_stop = true;
  const long root = found->second.root;
  for (const Process& process : processes_) {
    if (process.dead || process.root != root || (signal != SIGKILL && process.group != root)) continue;
    kill(process.pid, signal);
    note_signal(process, 0);
    if (signal == SIGKILL) bury(process);
  }
}

void Machine::read_output(Task task, std::size_t stream) {
  Output& output = tasks_.at(task).outputs[stream];
  std::vector<std::string> lines;
  std::array<char, 65536> buffer;  // read fills it, and takes all that a pipe holds
  const ssize_t size = output.pipe ? read(output.pipe.get(), buffer.data(), buffer.size()) : -1;
  if (size == 0) output.pipe = Fd();
  if (size > 0 && !output.lines.add({buffer.data(), static_cast<std::size_t>(size)}, clock_->now, lines))
    end(guest::end_by_flood("output"));
  if (has_ended(tasks_.at(task))) output.lines.close(lines);
  for (std::string& line : lines) {
    if (stream == kForLog) {
      log(task, std::move(line));
    } else {
      news_.push_back({.kind = Kind::output, .task = task, .text = std::move(line)});
    }
  }
}

void Machine::log(Task task, std::string line) {
  if (task != Task::server && task != Task::client && task != Task::test) line.insert(0, enum_name(task) + ": ");
  const std::int64_t microseconds = clock_->now / guest::kMicrosecond;
  // With a disk that is really full, only the copy for `replay --until` lacks the line.
  dprintf(log_file_.get(), "%ld.%06ld %s\n", microseconds / 1'000'000, microseconds % 1'000'000, line.c_str());
  news_.push_back({.kind = Kind::log, .text = std::move(line)});
}

void Machine::process_ended(const Process& process, int status) {
  for (auto& [task, running] : tasks_) {
    if (running.root == process.id) running.status = status;
  }
  std::erase_if(signal_files_, [&](const auto& it) { return it.second.process == process.id; });
}

// As in a container, a task ends with its first process. But a shell dies of SIGTERM at once, and the server that it has started
// must still get its grace period.
bool Machine::has_ended(const Running& running) const {
  if (!running.status) return false;
  const bool terminated = running.asked_to_stop && WIFSIGNALED(*running.status) && WTERMSIG(*running.status) == SIGTERM;
  const auto shuts_down = [&](const Process& it) { return !it.dead && it.root == running.root && it.group == running.root; };
  return !terminated || std::ranges::none_of(processes_, shuts_down);
}

void Machine::finish_tasks() {
  for (auto at = tasks_.begin(); at != tasks_.end();) {
    const Task task = at->first;
    if (!has_ended(at->second)) {
      ++at;
      continue;
    }
    signal_task(task, SIGKILL);
    read_output(task, kForNode);
    read_output(task, kForLog);
    news_.push_back({.kind = Kind::exited, .task = task, .address = found_disk_full_ ? 1U : 0U, .number = *at->second.status});
    at = tasks_.erase(at);
  }
}

void Machine::kill_tasks() {
  kill_all();
  newborn_.clear();
  running_ = nullptr;
  tasks_.clear();
  sockets_.clear();
  signal_files_.clear();
  syncing_.clear();
  next_syncs_.clear();
}

void Machine::between_turns() {
  finish_tasks();
  for (auto& [task, running] : tasks_) running.input->flush();
  update_signal_files();
  collect_written();
}

// In the order of the keys, which does not depend on the kernel.
void Machine::collect_written() {
  sockets_.set_time(clock_->now);
  sockets_.deliver_local();
  do {
    constexpr int most = 1024;
    std::array<epoll_event, most> events;  // epoll_wait fills it
    const int count = std::max(0, epoll_wait(watcher_.get(), events.data(), most, 0));
    std::sort(events.begin(), events.begin() + count, [](const auto& a, const auto& b) { return a.data.u64 < b.data.u64; });
    for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(count))) {
      const auto key = static_cast<std::int64_t>(event.data.u64);
      if (key >= 0) {
        sockets_.collect(key, event.events);
      } else {
        read_output(static_cast<Task>((-1 - key) / 2), static_cast<std::size_t>((-1 - key) % 2));
      }
    }
  } while (sockets_.deliver_local());
}

std::string Machine::place_of_loop(const Thread& t) {
  user_regs_struct registers{};
  syscall(SYS_tgkill, t.process->pid, t.tid, SIGSTOP);
  while (waitpid(t.tid, nullptr, __WALL) < 0 && errno == EINTR) {
  }
  if (ptrace(PTRACE_GETREGS, t.tid, nullptr, &registers) != 0) return {};
  std::ostringstream out;
  out << ", at the address 0x" << std::hex << registers.rip;
  std::ifstream maps("/proc/" + std::to_string(t.tid) + "/maps");
  for (std::string line; std::getline(maps, line);) {
    unsigned long from = 0;
    unsigned long to = 0;
    unsigned long offset = 0;
    const bool parsed = std::sscanf(line.c_str(), "%lx-%lx %*s %lx", &from, &to, &offset) == 3;
    if (parsed && from <= registers.rip && registers.rip < to && line.find('/') != std::string::npos)
      out << " (" << line.substr(line.find('/')) << "+0x" << registers.rip - from + offset << ")";
  }
  return out.str() + ". Threads switch only at system calls, so a loop that waits for another thread needs one, as sched_yield";
}

}  // namespace sim::servers
