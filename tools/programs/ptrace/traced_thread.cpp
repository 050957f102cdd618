#ifdef __x86_64__

#include "tools/programs/ptrace/traced_thread.hpp"

#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <csignal>

#include "tools/programs/ptrace/fd.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

namespace sim::kernel {

namespace {

constexpr std::uint64_t kNoSyscall = ~std::uint64_t{0};
constexpr std::uint64_t kSyscallInstructionBytes = 2;

void place_request(const Request& request, user_regs_struct& registers) {
  registers.orig_rax = static_cast<std::uint64_t>(request.number);
  for (std::size_t i = 0; i < kArgumentRegisters.size(); ++i) registers.*kArgumentRegisters[i] = request.arguments[i];
}

bool set_debug_register(pid_t tid, std::size_t index, std::uint64_t value) {
  return ptrace(PTRACE_POKEUSER, tid, offsetof(user, u_debugreg) + index * sizeof value, value) == 0;
}

}  // namespace

std::string TracedThread::proc_file(const char* name) const { return read_text(path_in_proc(tid_, name)); }

bool TracedThread::is_stopped() const {
  unsigned long message = 0;
  return ptrace(PTRACE_GETEVENTMSG, tid_, nullptr, &message) == 0;
}

bool TracedThread::is_asleep() const { return proc_file("status").find("\nState:\tS") != std::string::npos; }

// ---- running --------------------------------------------------------------------------------------------------------

void TracedThread::resume(Until until) {
  if (std::exchange(registers_changed_, false)) ptrace(PTRACE_SETREGS, tid_, nullptr, &registers_);
  tracer_->core().bind(tid_, core_);
  may_exit_ = may_exit_ || signal_ != 0;
  const __ptrace_request how = until == Until::next_stop      ? PTRACE_CONT
                               : until == Until::syscall_exit ? PTRACE_SYSCALL
                                                              : PTRACE_SINGLESTEP;
  ptrace(how, tid_, nullptr, static_cast<long>(std::exchange(signal_, 0)));
}

Stop TracedThread::await_stop() {
  while (!has_ended_) {
    // The first thread of a process is reported only after the ends of all others. But to wait for one thread is much faster.
    const std::optional<Tracer::Report> report = may_exit_ ? tracer_->wait_for_any(tid_) : tracer_->wait_for(tid_);
    const bool is_tick = !report && errno == EINTR;
    may_exit_ = true;
    if (is_tick) return {Stop::Kind::tick};
    if (!report || !WIFSTOPPED(report->status)) continue;
    if (report->tid != tid_ && report->status >> 16 != PTRACE_EVENT_EXEC) continue;
    tid_ = report->tid;  // exec gives it the id of the first thread
    may_exit_ = false;
    load_registers();
    return stop_of(report->status);
  }
  throw ThreadEnded{};
}

Stop TracedThread::stop_of(int status) {
  place_ = Place::elsewhere;
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP: place_ = Place::before_syscall; return {Stop::Kind::syscall};
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK: return {Stop::Kind::clone};
    case PTRACE_EVENT_VFORK: return {Stop::Kind::vfork};
    case PTRACE_EVENT_EXEC: breakpoints_ = {}; return {Stop::Kind::exec};
    default: break;
  }
  const int signal = WSTOPSIG(status);
  if (signal == (SIGTRAP | 0x80)) {
    place_ = Place::after_syscall;
    return {Stop::Kind::syscall_exit};
  }
  if (signal == SIGSTOP && std::exchange(interrupt_pending_, false)) return {Stop::Kind::interrupted};
  if (signal == SIGTRAP) {
    siginfo_t info{};
    ptrace(PTRACE_GETSIGINFO, tid_, nullptr, &info);
    // The program's own int3 has SI_KERNEL. A step over a system call has TRAP_BRKPT.
    if (info.si_code == TRAP_HWBKPT) return {Stop::Kind::breakpoint};
    if (info.si_code == TRAP_TRACE || info.si_code == TRAP_BRKPT) return {Stop::Kind::single_step};
  }
  return {Stop::Kind::signal, signal};
}

Stop TracedThread::run(Until until) {
  resume(until);
  for (std::int64_t asleep = 0; asleep < kMaxTicksAsleep;) {
    const Stop stop = await_stop();
    if (stop.kind != Stop::Kind::tick) return stop;
    if (is_asleep()) ++asleep;
  }
  const std::string call = proc_file("syscall");
  throw Unsupported{"waits in system call " + call.substr(0, call.find(' ')) + ", which is not simulated"};
}

Stop TracedThread::interrupt() {
  // A signal that stays pending could cut the thread's next call short. So there is none for a thread that has stopped already.
  if (!is_stopped()) {
    interrupt_pending_ = true;
    syscall(SYS_tkill, tid_, SIGSTOP);
  }
  while (true) {
    if (const Stop stop = await_stop(); stop.kind != Stop::Kind::tick) return stop;
  }
}

pid_t TracedThread::new_thread() const {
  unsigned long message = 0;
  ptrace(PTRACE_GETEVENTMSG, tid_, nullptr, &message);
  return static_cast<pid_t>(message);
}

// ---- the call at which it stands ------------------------------------------------------------------------------------

void TracedThread::require_64_bit() const {
  constexpr std::uint64_t kLongModeSegment = 0x33;
  if (registers_.cs != kLongModeSegment) throw Unsupported{"is a 32-bit program, which cannot be simulated"};
}

Request TracedThread::request() const {
  Request request{.number = static_cast<long>(registers_.orig_rax)};
  for (std::size_t i = 0; i < kArgumentRegisters.size(); ++i) request.arguments[i] = registers_.*kArgumentRegisters[i];
  return request;
}

void TracedThread::set_result(long result) {
  if (!is_before_syscall() && static_cast<long>(registers_.rax) == result) return;
  user_regs_struct& registers = change_registers();
  if (is_before_syscall()) registers.orig_rax = kNoSyscall;
  registers.rax = static_cast<std::uint64_t>(result);
}

// The kernel decides when it delivers the signal, if it finds the number of a call and this result.
long TracedThread::end_by_signal() {
  constexpr long kRestartSys = 512;
  if (is_before_syscall()) execute({.number = -1});
  return -kRestartSys;
}

void TracedThread::repeat_syscall() {
  assert(place_ == Place::after_syscall);
  user_regs_struct& registers = change_registers();
  registers.rip -= kSyscallInstructionBytes;
  registers.rax = std::exchange(registers.orig_rax, kNoSyscall);
  place_ = Place::elsewhere;
}

void TracedThread::replace_request(const Request& request) {
  assert(is_before_syscall());
  place_request(request, change_registers());
}

long TracedThread::execute(const Request& request) {
  assert(place_ != Place::elsewhere);
  if (!is_before_syscall()) return execute_at(registers_.rip - kSyscallInstructionBytes, request);
  user_regs_struct call = registers_;
  place_request(request, call);
  return result_of(call, 1);
}

long TracedThread::execute_at(std::uint64_t instruction, const Request& request) {
  user_regs_struct call = registers_;
  place_request(request, call);
  call.rip = instruction;
  call.rax = std::exchange(call.orig_rax, kNoSyscall);
  // The thread passes through user mode, where no handler may begin.
  const SignalSet blocked = blocked_signals();
  block_signals(~SignalSet{0});
  const long result = result_of(call, 2);
  block_signals(blocked);
  return result;
}

// ptrace reports the beginning of a call in the same way as its end.
long TracedThread::result_of(const user_regs_struct& call, int syscall_stops) {
  const user_regs_struct own = registers_;
  if (bytes_of(call) != bytes_of(own)) change_registers() = call;
  while (syscall_stops > 0) {
    if (run(Until::syscall_exit).kind == Stop::Kind::syscall_exit) --syscall_stops;
  }
  const user_regs_struct after = std::exchange(registers_, own);
  registers_.rax = after.rax;
  registers_changed_ = bytes_of(after) != bytes_of(registers_);
  return static_cast<long>(after.rax);
}

// ---- registers ------------------------------------------------------------------------------------------------------

user_regs_struct& TracedThread::change_registers() {
  registers_changed_ = true;
  return registers_;
}

void TracedThread::load_registers() { ptrace(PTRACE_GETREGS, tid_, nullptr, &registers_); }

user_fpregs_struct TracedThread::vector_registers() const {
  user_fpregs_struct registers{};
  ptrace(PTRACE_GETFPREGS, tid_, nullptr, &registers);
  return registers;
}

SignalSet TracedThread::blocked_signals() const {
  SignalSet signals = 0;
  ptrace(PTRACE_GETSIGMASK, tid_, sizeof signals, &signals);
  return signals;
}

void TracedThread::block_signals(SignalSet signals) const { ptrace(PTRACE_SETSIGMASK, tid_, sizeof signals, &signals); }

bool TracedThread::set_breakpoints(const Breakpoints& addresses) {
  constexpr std::size_t kControlRegister = 7;
  if (addresses == breakpoints_) return true;
  std::uint64_t enabled = 0;
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    if (addresses[i] == 0) continue;
    if (!set_debug_register(tid_, i, addresses[i])) return false;
    enabled |= std::uint64_t{1} << (2 * i);
  }
  breakpoints_ = addresses;
  return set_debug_register(tid_, kControlRegister, enabled);
}

StackScratch::StackScratch(const TracedThread& thread, std::string_view bytes) : memory_(thread.memory()) {
  constexpr std::uint64_t kAlignment = 16;
  start_.address = (thread.registers().rsp - kRedZone - bytes.size()) / kAlignment * kAlignment;
  before_.resize(bytes.size());
  if (!memory_.try_read(start_, before_.data(), before_.size())) fail_with(ENOMEM);
  memory_.write_bytes(start_, bytes);
}

StackScratch::~StackScratch() { memory_.try_write(start_, before_.data(), before_.size()); }

}  // namespace sim::kernel

#endif
