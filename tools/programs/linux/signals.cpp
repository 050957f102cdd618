#include "tools/programs/linux/signals.hpp"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>

namespace sim::kernel {

namespace {

constexpr SignalSet kStopSignals = signal_bit(SIGSTOP) | signal_bit(SIGTSTP) | signal_bit(SIGTTIN) | signal_bit(SIGTTOU);
/// Without a handler, these end no wait.
constexpr SignalSet kHarmlessSignals =
    kStopSignals | signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);
constexpr int kContinuedStatus = 0xffff;

SignalState state_of(const Thread& thread) { return SignalState::of(thread.tid()); }

/// Much faster than state_of().
bool has_signal_for_process(const Thread& thread) {
  const __ptrace_peeksiginfo_args first{.off = 0, .flags = PTRACE_PEEKSIGINFO_SHARED, .nr = 1};
  siginfo_t info{};
  return ptrace(PTRACE_PEEKSIGINFO, thread.tid(), &first, &info) > 0;
}

/// The same as state_of().pending(), from the kernel's two queues.
SignalSet pending_for(const Thread& thread) {
  constexpr int kMaxQueued = 16;
  SignalSet pending = 0;
  for (const std::uint32_t queue : {0U, std::uint32_t{PTRACE_PEEKSIGINFO_SHARED}}) {
    const __ptrace_peeksiginfo_args range{.off = 0, .flags = queue, .nr = kMaxQueued};
    std::array<siginfo_t, kMaxQueued> queued;  // ptrace fills it
    const long count = ptrace(PTRACE_PEEKSIGINFO, thread.tid(), &range, queued.data());
    if (count < 0 || count == kMaxQueued) return state_of(thread).pending();
    for (const siginfo_t& info : std::span(queued).first(static_cast<std::size_t>(count))) pending |= signal_bit(info.si_signo);
  }
  return pending;
}

signalfd_siginfo as_read_from_file(const siginfo_t& info) {
  signalfd_siginfo out{};
  out.ssi_signo = static_cast<std::uint32_t>(info.si_signo);
  out.ssi_code = info.si_code;
  out.ssi_pid = static_cast<std::uint32_t>(info.si_pid);
  out.ssi_uid = info.si_uid;
  if (info.si_signo == SIGCHLD) out.ssi_status = info.si_status;
  if (info.si_code < 0) {
    out.ssi_int = info.si_int;
    out.ssi_ptr = reinterpret_cast<std::uintptr_t>(info.si_ptr);
  }
  return out;
}

}  // namespace

SignalState SignalState::of(pid_t tid) {
  constexpr int kHexadecimal = 16;
  const std::string status = read_text(path_in_proc(tid, "status"));
  return {.for_thread = status_field(status, "SigPnd", kHexadecimal),
          .for_process = status_field(status, "ShdPnd", kHexadecimal),
          .blocked = status_field(status, "SigBlk", kHexadecimal),
          .ignored = status_field(status, "SigIgn", kHexadecimal),
          .caught = status_field(status, "SigCgt", kHexadecimal)};
}

SignalSet SignalState::without_effect() const { return ignored | (kHarmlessSignals & ~caught); }

bool SignalState::ends_wait(std::optional<SignalSet> mask, SignalSet awaited) const {
  return (pending() & (~(mask.value_or(blocked) | without_effect()) | awaited)) != 0;
}

void hide_times_of_child(const Thread& thread) {
  siginfo_t info{};
  if (ptrace(PTRACE_GETSIGINFO, thread.tid(), nullptr, &info) != 0 || info.si_code <= 0) return;
  info.si_utime = 0;
  info.si_stime = 0;
  ptrace(PTRACE_SETSIGINFO, thread.tid(), nullptr, &info);
}

// ---- sending --------------------------------------------------------------------------------------------------------

void Signals::note(Thread& thread) {
  thread.may_have_signal = true;
  if (thread.wait) thread.wait->signals_checked = false;
  processes_.sleepers().rouse(thread);
  if (!files_.empty()) noted_.insert(thread.process->id);
}

void Signals::note(const Process& process) {
  for (Thread& thread : processes_.threads()) {
    if (thread.process == &process) note(thread);
  }
}

void Signals::note_all() {
  for (Thread& thread : processes_.threads()) {
    if (!thread.has_ended() && thread.is_main() && has_signal_for_process(thread)) note(*thread.process);
  }
}

void Signals::send(Process& process, int signal) {
  if (!process.is_alive() || take_effect(process, signal)) return;
  kill(process.pid, signal);
  note(process);
}

void Signals::send(Thread& thread, int signal) {
  syscall(SYS_tgkill, thread.process->pid, thread.tid(), signal);
  note(thread);
}

bool Signals::take_effect(Process& process, int signal) {
  const Thread* const main = processes_.main_thread(process);
  if (main == nullptr || signal <= 0 || signal > SIGRTMAX) return false;
  if (signal == SIGKILL) {
    processes_.kill(process);
    return true;
  }
  if (process.is_init() && !is_expected(*main, signal)) return true;
  if (signal == SIGCONT && process.state == Process::State::stopped) {
    process.state = Process::State::running;
    report_to_parent(process, kContinuedStatus);
  }
  if ((signal_bit(signal) & kStopSignals) == 0) return false;
  const SignalState state = state_of(*main);
  if ((signal_bit(signal) & (state.blocked | state.ignored | state.caught)) != 0) return false;
  if (process.state == Process::State::running) {
    process.state = Process::State::stopped;
    for (Thread& thread : processes_.threads()) processes_.sleepers().rouse(thread);  // its deadlines no longer count
    report_to_parent(process, W_STOPCODE(signal));
  }
  return true;
}

void Signals::report_to_parent(Process& process, int wait_status) {
  process.unreported_status = wait_status;
  processes_.note_change();
  if (Process* parent = processes_.find(process.parent)) send(*parent, SIGCHLD);
}

// ---- receiving ------------------------------------------------------------------------------------------------------

bool Signals::is_caught(const Thread& thread, int signal) { return (state_of(thread).caught & signal_bit(signal)) != 0; }

bool Signals::is_expected(const Thread& thread, int signal) {
  const SignalState state = state_of(thread);
  return ((state.caught | state.blocked) & signal_bit(signal)) != 0;
}

bool Signals::is_fault(const Thread& thread, int signal) {
  constexpr SignalSet kFaults =
      signal_bit(SIGILL) | signal_bit(SIGTRAP) | signal_bit(SIGBUS) | signal_bit(SIGFPE) | signal_bit(SIGSEGV) | signal_bit(SIGSYS);
  siginfo_t info{};
  return (signal_bit(signal) & kFaults) != 0 && ptrace(PTRACE_GETSIGINFO, thread.tid(), nullptr, &info) == 0 && info.si_code > 0;
}

void Signals::update() {
  for (const long id : asynchronous_) {
    const Thread* const main = processes_.find_thread(id);
    if (main != nullptr && has_signal_for_process(*main)) note(*main->process);
  }
  if (noted_.empty()) return;
  for (auto& [id, file] : files_) {
    if (noted_.contains(file.process)) update_file(file);
  }
  noted_.clear();
}

bool Signals::interrupts(Thread& thread) {
  Wait& wait = *thread.wait;
  if (!thread.may_have_signal || wait.signals_checked || wait.on_signal == Wait::OnSignal::ignore) return false;
  const SignalSet pending = pending_for(thread);
  thread.may_have_signal = pending != 0;
  // Only /proc says which signals are ignored, and it is slow.
  const bool may_end_wait = pending != 0 && (pending & (~wait.mask.value_or(thread.blocked_signals()) | wait.awaited)) != 0;
  wait.signals_checked = !may_end_wait || !state_of(thread).ends_wait(wait.mask, wait.awaited);
  return !wait.signals_checked;
}

// Whichever thread continues first takes it.
Thread& Signals::first_to_run(Thread& thread) {
  Thread* const main = thread.is_main() ? nullptr : processes_.main_thread(*thread.process);
  if (main == nullptr || !main->may_have_signal) return thread;
  if (main->wait && (main->wait->signals_checked || main->wait->on_signal == Wait::OnSignal::ignore)) return thread;
  const SignalState state = state_of(*main);
  main->may_have_signal = state.pending() != 0;
  const SignalSet blocked = main->wait ? main->wait->mask.value_or(state.blocked) : state.blocked;
  return (state.for_process & ~blocked & ~state.without_effect()) != 0 ? *main : thread;
}

// ---- signalfd -------------------------------------------------------------------------------------------------------

int Signals::add_file(Thread& thread, SignalSet signals, int flags) {
  std::erase_if(files_, [&](const auto& entry) {
    const bool is_closed = entry.second.doorbell.is_abandoned();
    if (is_closed) descriptors_.forget(entry.first);
    return is_closed;
  });
  Descriptors::Made made = descriptors_.make_stand_in(thread, FileKind::signals, flags);
  SignalFile& file = files_[made.file];
  file = {.doorbell = std::move(made.doorbell), .signals = signals, .process = thread.process->id};
  update_file(file);
  return made.fd;
}

void Signals::change_file(const OpenFile& file, SignalSet signals) {
  SignalFile& changed = files_.at(file.id());
  changed.signals = signals;
  changed.doorbell.silence(file.fd);
  update_file(changed);
}

void Signals::update_file(SignalFile& file) {
  for (const Thread& thread : processes_.threads()) {
    if (file.doorbell.is_ringing()) return;
    if (thread.has_ended() || thread.has_exited || thread.process->id != file.process) continue;
    if ((pending_for(thread) & file.signals) != 0) file.doorbell.ring();
  }
}

// The thread takes the signal with sigtimedwait.
std::optional<signalfd_siginfo> Signals::take(Thread& thread, const OpenFile& file) {
  struct Arguments {
    siginfo_t info;
    SignalSet signals;
    timespec no_time;
  };
  SignalFile& source = files_.at(file.id());
  source.process = thread.process->id;
  source.doorbell.silence(file.fd);
  if ((pending_for(thread) & source.signals) == 0) return std::nullopt;

  const StackScratch room(thread, bytes_of(Arguments{.info = {}, .signals = source.signals, .no_time = {}}));
  const Ptr<char> start = room.pointer();
  const long signal = thread.execute(Request::of(SYS_rt_sigtimedwait, start + offsetof(Arguments, signals), start,
                                                 start + offsetof(Arguments, no_time), sizeof(SignalSet)));
  update_file(source);
  if (signal < 0) return std::nullopt;
  return as_read_from_file(thread.memory().read(room.pointer<siginfo_t>()));
}

void Signals::clear() {
  for (const auto& [id, file] : files_) descriptors_.forget(id);
  files_.clear();
  asynchronous_.clear();
}

}  // namespace sim::kernel
