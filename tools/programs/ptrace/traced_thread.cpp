#include "tools/programs/ptrace/traced_thread.hpp"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cassert>
#include <cerrno>
#include <csignal>

#include "tools/host/os/cpu_traps.hpp"
#include "tools/programs/ptrace/fd.hpp"
#include "tools/programs/ptrace/linux_abi.hpp"

namespace sim::kernel {

namespace {

using processor::kAbi;

constexpr std::uint64_t kNoSyscall = ~std::uint64_t{0};

void place_request(const Request& request, processor::Registers& registers) {
  registers[kAbi.syscall] = static_cast<std::uint64_t>(request.number);
  registers[kAbi.first_argument] = request.arguments[0];
  for (std::size_t i = 0; i < kAbi.arguments.size(); ++i) registers[kAbi.arguments[i]] = request.arguments[i];
}

/// The thread is in user mode again, and makes the call that is in its registers by that instruction.
void rewind_to(std::uint64_t instruction, processor::Registers& registers) {
  registers[kAbi.pc] = instruction;
  registers[kAbi.arguments[0]] = registers[kAbi.first_argument];
  registers[kAbi.number] = registers[kAbi.syscall];
  registers[kAbi.syscall] = kNoSyscall;
}

bool has_hardware_breakpoints() { return cli::cpu_traps().breakpoint; }

}  // namespace

std::string TracedThread::proc_file(const char* name) const { return read_text(path_in_proc(tid_, name)); }

bool TracedThread::is_stopped() const {
  unsigned long message = 0;
  return ptrace(PTRACE_GETEVENTMSG, tid_, nullptr, &message) == 0;
}

bool TracedThread::is_asleep() const { return proc_file("status").find("\nState:\tS") != std::string::npos; }

// ---- running --------------------------------------------------------------------------------------------------------

void TracedThread::resume(Until until) {
  // With a signal, its handler comes before the instruction.
  if (until == Until::next_stop && is_at_software_breakpoint() && passing_ == registers_.pc() && signal_ == 0) {
    const Stop stop = run(Until::next_instruction);
    if (stop.kind != Stop::Kind::single_step) {
      early_stop_ = stop;
      return;
    }
  }
  until = insert_breakpoints(until);
  if (registers_changed_) processor::store_registers(tid_, registers_);
  registers_changed_ = false;
  tracer_->core().bind(tid_, core_);
  may_exit_ = may_exit_ || signal_ != 0;
  const __ptrace_request how = until == Until::next_stop      ? PTRACE_CONT
                               : until == Until::syscall_exit ? PTRACE_SYSCALL
                                                              : PTRACE_SINGLESTEP;
  ptrace(how, tid_, nullptr, static_cast<long>(std::exchange(signal_, 0)));
}

Stop TracedThread::await_stop() {
  if (early_stop_) {
    const Stop stop = *early_stop_;
    early_stop_.reset();
    return stop;
  }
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
    const Stop stop = stop_of(report->status);
    inserted_.remove(memory());
    if (stop.kind == Stop::Kind::single_step || registers_.pc() != passing_) passing_ = 0;
    return stop;
  }
  throw ThreadEnded{};
}

Stop TracedThread::stop_of(int status) {
  place_ = Place::elsewhere;
  switch (status >> 16) {
    case PTRACE_EVENT_SECCOMP:
      place_ = Place::before_syscall;
      registers_[kAbi.first_argument] = registers_[kAbi.arguments[0]];
      return {Stop::Kind::syscall};
    case PTRACE_EVENT_CLONE:
    case PTRACE_EVENT_FORK: return {Stop::Kind::clone};
    case PTRACE_EVENT_VFORK: return {Stop::Kind::vfork};
    case PTRACE_EVENT_EXEC:
      breakpoints_ = {};
      inserted_.forget();
      return {Stop::Kind::exec};
    default: break;
  }
  const int signal = WSTOPSIG(status);
  if (signal == (SIGTRAP | 0x80)) {
    place_ = Place::after_syscall;
    return {Stop::Kind::syscall_exit};
  }
  if (signal == SIGSTOP && std::exchange(interrupt_pending_, false)) return {Stop::Kind::interrupted};
  const std::optional<Stop> trap = signal == SIGTRAP ? stop_of_trap() : std::nullopt;
  return trap.value_or(Stop{Stop::Kind::signal, signal});
}

// Nothing: the trap is the program's own.
std::optional<Stop> TracedThread::stop_of_trap() {
  siginfo_t trap{};
  ptrace(PTRACE_GETSIGINFO, tid_, nullptr, &trap);
  if (trap.si_code == TRAP_HWBKPT) return Stop{Stop::Kind::breakpoint};
  if (processor::is_single_step(trap)) return Stop{Stop::Kind::single_step};
  const std::optional<std::uint64_t> address = processor::address_of_breakpoint(trap, registers_);
  if (!address || !inserted_.has(*address)) return std::nullopt;
  change_registers()[kAbi.pc] = *address;
  if (steps_over_sequence_) return Stop{Stop::Kind::single_step};
  pass_breakpoint();
  return Stop{Stop::Kind::breakpoint};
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
  if (!processor::is_64_bit(registers_)) throw Unsupported{"is a 32-bit program, which cannot be simulated"};
}

Request TracedThread::request() const {
  Request request{.number = static_cast<long>(registers_[kAbi.syscall])};
  for (std::size_t i = 0; i < kAbi.arguments.size(); ++i) request.arguments[i] = registers_[kAbi.arguments[i]];
  request.arguments[0] = registers_[kAbi.first_argument];
  return request;
}

void TracedThread::set_result(long result) {
  if (!is_before_syscall() && static_cast<long>(registers_[kAbi.result]) == result) return;
  Registers& registers = change_registers();
  if (is_before_syscall()) registers[kAbi.syscall] = kNoSyscall;
  registers[kAbi.result] = static_cast<std::uint64_t>(result);
}

// The kernel decides when it delivers the signal, if it finds the number of a call and this result. Where a result replaces the
// first argument, it takes that from the last call that it has made.
long TracedThread::end_by_signal() {
  constexpr long kRestartSys = 512;
  execute(Request::of(SYS_getpid, registers_[kAbi.first_argument]));
  return -kRestartSys;
}

void TracedThread::repeat_syscall() {
  assert(place_ == Place::after_syscall);
  rewind_to(registers_.pc() - kAbi.syscall_instruction.size(), change_registers());
  place_ = Place::elsewhere;
}

void TracedThread::stand_before_syscall() {
  if (is_before_syscall()) return;
  // The thread passes through user mode, where no handler may begin.
  const SignalSet blocked = blocked_signals();
  block_signals(~SignalSet{0});
  repeat_syscall();
  while (run(Until::next_stop).kind != Stop::Kind::syscall) {
  }
  block_signals(blocked);
}

void TracedThread::replace_request(const Request& request) {
  assert(is_before_syscall());
  place_request(request, change_registers());
}

long TracedThread::execute(const Request& request) {
  assert(place_ != Place::elsewhere);
  if (!is_before_syscall()) return execute_at(registers_.pc() - kAbi.syscall_instruction.size(), request);
  Registers call = registers_;
  place_request(request, call);
  return result_of(call, 1);
}

long TracedThread::execute_at(std::uint64_t instruction, const Request& request) {
  Registers call = registers_;
  place_request(request, call);
  rewind_to(instruction, call);
  // The thread passes through user mode, where no handler may begin.
  const SignalSet blocked = blocked_signals();
  block_signals(~SignalSet{0});
  const long result = result_of(call, 2);
  block_signals(blocked);
  return result;
}

// ptrace reports the beginning of a call in the same way as its end.
long TracedThread::result_of(const Registers& call, int syscall_stops) {
  const Registers own = registers_;
  if (call != own) change_registers() = call;
  while (syscall_stops > 0) {
    if (run(Until::syscall_exit).kind == Stop::Kind::syscall_exit) --syscall_stops;
  }
  const Registers after = std::exchange(registers_, own);
  registers_[kAbi.result] = after[kAbi.result];
  registers_changed_ = after != registers_;
  return static_cast<long>(after[kAbi.result]);
}

// ---- registers ------------------------------------------------------------------------------------------------------

TracedThread::Registers& TracedThread::change_registers() {
  registers_changed_ = true;
  return registers_;
}

void TracedThread::load_registers() { processor::load_registers(tid_, registers_); }

std::string TracedThread::vector_registers() const {
  std::string bytes(1024, '\0');
  iovec filled{bytes.data(), bytes.size()};
  ptrace(PTRACE_GETREGSET, tid_, long{NT_FPREGSET}, &filled);
  bytes.resize(filled.iov_len);
  return bytes;
}

SignalSet TracedThread::blocked_signals() const {
  SignalSet signals = 0;
  ptrace(PTRACE_GETSIGMASK, tid_, sizeof signals, &signals);
  return signals;
}

void TracedThread::block_signals(SignalSet signals) const { ptrace(PTRACE_SETSIGMASK, tid_, sizeof signals, &signals); }

// ---- breakpoints ----------------------------------------------------------------------------------------------------

void TracedThread::set_breakpoints(const Breakpoints& addresses) {
  if (addresses == breakpoints_) return;
  breakpoints_ = addresses;
  if (has_hardware_breakpoints()) processor::set_hardware_breakpoints(tid_, addresses);
}

void TracedThread::pass_breakpoint() {
  if (has_hardware_breakpoints()) return processor::pass_hardware_breakpoint(change_registers());
  passing_ = registers_.pc();
}

bool TracedThread::is_at_software_breakpoint() const {
  const std::uint64_t pc = registers_.pc();  // 0 in a new thread, whose registers are not loaded
  return pc != 0 && std::ranges::count(breakpoints_, pc) > 0 && !has_hardware_breakpoints();
}

TracedThread::Until TracedThread::insert_breakpoints(Until until) {
  inserted_.forget();
  steps_over_sequence_ = false;
  // A thread that exits would leave them to the others.
  if (until == Until::syscall_exit || (is_before_syscall() && request().number == SYS_exit)) return until;
  if (until == Until::next_stop) {
    if (!has_hardware_breakpoints()) inserted_.insert(memory(), breakpoints_);
    return until;
  }
  if (is_at_software_breakpoint() && passing_ != registers_.pc()) {
    inserted_.insert(memory(), std::array{registers_.pc()});
    return until;
  }
  const std::vector<std::uint64_t> ends = processor::ends_of_atomic_sequence(code(kAbi.max_atomic_sequence), registers_.pc());
  inserted_.insert(memory(), ends);
  steps_over_sequence_ = !ends.empty();
  return steps_over_sequence_ ? Until::next_stop : until;
}

StackScratch::StackScratch(const TracedThread& thread, std::string_view bytes) : memory_(thread.memory()) {
  constexpr std::uint64_t kAlignment = 16;
  start_.address = (thread.registers().sp() - kRedZone - bytes.size()) / kAlignment * kAlignment;
  before_.resize(bytes.size());
  if (!memory_.try_read(start_, before_.data(), before_.size())) fail_with(ENOMEM);
  memory_.write_bytes(start_, bytes);
}

StackScratch::~StackScratch() { memory_.try_write(start_, before_.data(), before_.size()); }

}  // namespace sim::kernel
