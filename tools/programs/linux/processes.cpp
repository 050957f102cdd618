#include "tools/programs/linux/processes.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <csignal>
#include <cstdlib>

namespace sim::kernel {

namespace {

constexpr std::size_t kMaxThreads = 4096;
constexpr std::size_t kMaxProcessesOfProgram = 256;
constexpr std::size_t kMaxProcessesOfHost = 1024;

/// Such a field of /proc/PID/status has an id for each namespace.
pid_t innermost_id(std::string_view status, std::string_view name) {
  const std::size_t line = status.find(std::string("\n").append(name).append(":"));
  if (line == std::string_view::npos) throw Unsupported{guest::end_by_lost_track(ESRCH)};
  const std::size_t last = status.rfind('\t', status.find('\n', line + 1));
  return static_cast<pid_t>(std::strtol(status.data() + last, nullptr, 10));
}

}  // namespace

std::uint64_t status_field(std::string_view status, std::string_view name, int base) {
  const std::string label = std::string("\n").append(name).append(":");
  const std::size_t place = status.find(label);
  return place == std::string_view::npos ? 0 : std::strtoull(status.data() + place + label.size(), nullptr, base);
}

Processes::Processes(const Settings& settings, long first_id, const Clock& clock, Findings& findings, Observer& observer)
    : is_host_(settings.is_host()),
      is_nested_(settings.has_pid_namespace()),
      next_id_(first_id),
      clock_(clock),
      findings_(findings),
      observer_(observer),
      tracer_(is_host_, [this](Tracer::Report report) { on_end(report); }) {}

// ---- looking up -----------------------------------------------------------------------------------------------------

Process* Processes::find(long id) {
  for (Process& process : processes_) {
    if (process.state != Process::State::reaped && (process.id == id || process.vpid == id)) return &process;
  }
  return nullptr;
}

Thread* Processes::find_thread(long id) {
  for (Thread& thread : threads_) {
    if (!thread.has_ended() && (thread.id == id || thread.vtid == id)) return &thread;
  }
  return nullptr;
}

Thread* Processes::main_thread(const Process& process) { return process.is_alive() ? find_thread(process.vpid) : nullptr; }

std::size_t Processes::count_threads(const Process& process) const {
  const auto is_its = [&](const Thread& thread) { return thread.process == &process && !thread.has_ended(); };
  return static_cast<std::size_t>(std::ranges::count_if(threads_, is_its));
}

pid_t Processes::real_id(long id) {
  if (const Thread* thread = find_thread(id)) return thread->vtid;
  const Process* process = find(id);
  return process == nullptr ? 0 : process->vpid;
}

pid_t Processes::vpid_of(pid_t tid) const {
  return is_nested_ ? innermost_id(read_text(path_in_proc(tid, "status")), "NSpid") : tid;
}

void Processes::read_groups(Process& process) const {
  const std::string status = is_nested_ ? read_text(path_in_proc(process.pid, "status")) : "";
  process.group = is_nested_ ? innermost_id(status, "NSpgid") : getpgid(process.pid);
  process.session = is_nested_ ? innermost_id(status, "NSsid") : getsid(process.pid);
}

// ---- births ---------------------------------------------------------------------------------------------------------

Process& Processes::add_process(pid_t pid, const Process* parent) {
  Process& process = processes_.emplace_back();
  process.pid = pid;
  process.vpid = vpid_of(pid);
  process.id = is_host_ ? process.vpid : next_id_;
  const long tracer = is_nested_ ? 0 : kInit;
  process.parent = parent == nullptr ? tracer : parent->id;
  process.born_at = clock_.read(ClockKind::monotonic);
  process.handle = Fd(syscall(SYS_pidfd_open, pid, 0));
  if (!process.handle) findings_.give_up(guest::end_by_lost_track(errno));
  Inheritance& inherited = process;
  inherited =
      parent != nullptr ? Inheritance(*parent) : Inheritance{.group = process.id, .session = process.id, .task = process.id};
  return process;
}

Thread& Processes::add_thread(pid_t tid, Process& process) {
  Thread& thread = threads_.emplace_back(tracer_, tid);
  thread.vtid = tid == process.pid ? process.vpid : vpid_of(tid);
  thread.id = is_host_ ? thread.vtid : next_id_++;
  thread.number = ++threads_born_;
  thread.process = &process;
  sleepers_.add(thread);
  return thread;
}

Thread& Processes::adopt(pid_t pid) {
  Thread& thread = add_thread(pid, add_process(pid, nullptr));
  thread.load_registers();
  return thread;
}

Thread& Processes::add_child_of(Thread& parent) {
  const pid_t tid = parent.new_thread();
  const bool is_thread = syscall(SYS_tgkill, parent.process->pid, tid, 0) == 0;
  Thread& child = add_thread(tid, is_thread ? *parent.process : add_process(tid, parent.process));
  child.credentials = parent.credentials;
  tracer_.wait_for_birth(tid);
  child.note_birth_from(parent);

  // A program that needs so many has a bug. A host may really have them.
  const Ending::Fault fault = is_host_ ? Ending::Fault::of_faultline : Ending::Fault::of_program;
  if (threads_.size() > kMaxThreads) findings_.end({"has more than 4,096 threads", fault});
  if (processes_.size() > (is_host_ ? kMaxProcessesOfHost : kMaxProcessesOfProgram))
    findings_.end({is_host_ ? "has more than 1,024 processes" : "has more than 256 processes", fault});
  return child;
}

void Processes::end_siblings_of(Thread& thread) {
  for (Thread& other : threads_) {
    if (other.process != thread.process || &other == &thread || other.has_ended()) continue;
    end(other);
    observer_.thread_ended(other);
  }
  thread.id = thread.process->id;
  thread.vtid = thread.process->vpid;
}

// ---- ends -----------------------------------------------------------------------------------------------------------

void Processes::end(Thread& thread) {
  thread.mark_ended();
  sleepers_.remove(thread);
  note_change();
}

void Processes::on_end(Tracer::Report report) {
  const auto is_meant = [&](const Thread& thread) { return thread.tid() == report.tid && !thread.has_ended(); };
  const auto ended = std::ranges::find_if(threads_, is_meant);
  if (ended == threads_.end()) return;
  Process& process = *ended->process;
  has_unsettled_ends_ = true;
  if (WIFSIGNALED(report.status)) process.state = Process::State::exiting;
  if (!ended->is_main()) {
    end(*ended);
    return observer_.thread_ended(*ended);
  }
  end_siblings_of(*ended);
  end(*ended);
  process.state = Process::State::zombie;
  process.unreported_status.reset();
  observer_.thread_ended(*ended);
  reparent_children_of(process);
  observer_.process_ended(process, process.fatal_signal.value_or(report.status));
  note_if_reaped(process);
}

// The kernel knows whether a subreaper has taken them.
void Processes::reparent_children_of(const Process& process) {
  for (Process& child : processes_) {
    if (child.parent != process.id || child.state == Process::State::reaped) continue;
    const std::string status = read_text(path_in_guest_proc(child.vpid, "status"));
    const Process* parent = find(static_cast<long>(status_field(status, "PPid")));
    child.parent = parent == nullptr ? kInit : parent->id;
    if (child.is_alive()) continue;
    if (parent == nullptr) waitpid(child.pid, nullptr, WNOHANG | __WALL);
    note_if_reaped(child);
  }
}

void Processes::note_if_reaped(Process& process) {
  assert(process.state == Process::State::zombie);
  if (syscall(SYS_pidfd_send_signal, process.handle.get(), 0, nullptr, 0) == 0) return;
  process.state = Process::State::reaped;
  note_change();
  if (Process* parent = find(process.parent)) parent->cpu_time_of_children += process.cpu_time + process.cpu_time_of_children;
}

void Processes::note_reaped_children(Process& parent) {
  for (Process& child : processes_) {
    if (child.parent == parent.id && child.state == Process::State::zombie) note_if_reaped(child);
  }
}

void Processes::kill(Process& process) {
  if (!process.is_alive()) return;
  ::kill(process.pid, SIGKILL);
  process.state = Process::State::exiting;
  while (process.is_alive()) tracer_.wait_for_any();
}

// The death of a parent may send SIGKILL, which takes a thread out of its stop.
void Processes::settle() {
  while (has_unsettled_ends_) {
    has_unsettled_ends_ = false;
    for (Thread& thread : threads_) {
      if (thread.has_ended() || !thread.is_main()) continue;
      if (thread.process->state != Process::State::exiting && thread.is_stopped()) continue;
      while (thread.process->is_alive()) tracer_.wait_for_any();
    }
  }
}

void Processes::kill_all() {
  tracer_.kill_all(std::ranges::any_of(processes_, &Process::is_alive));
  sleepers_.clear();
  threads_.clear();
  processes_.clear();
}

void Processes::purge() {
  if (purged_changes_ == changes_) return;
  purged_changes_ = changes_;
  threads_.remove_if([](const Thread& thread) { return thread.has_ended(); });
  processes_.remove_if([](const Process& process) { return process.state == Process::State::reaped; });
}

}  // namespace sim::kernel
