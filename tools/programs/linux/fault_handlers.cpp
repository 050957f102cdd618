#include "tools/programs/linux/fault_handlers.hpp"

#include <sys/syscall.h>

#include <csignal>

#include "tools/programs/linux/processes.hpp"

namespace sim::kernel {

namespace {

constexpr std::uint64_t kDefaultAction = 0;
constexpr std::uint64_t kIgnoreAction = 1;

/// For a thread that stands at no call. All its registers stay.
void execute_in_place(TracedThread& thread, const Request& request) {
  const processor::Registers registers = thread.registers();
  const std::string code = thread.code(processor::kAbi.syscall_instruction.size());
  if (!thread.memory().try_write_code(registers.pc(), processor::kAbi.syscall_instruction)) return;
  thread.execute_at(registers.pc(), request);
  thread.memory().try_write_code(registers.pc(), code);
  thread.change_registers() = registers;
}

}  // namespace

std::span<const ArgumentTest> FaultHandlers::other_signals() {
  using Kind = ArgumentTest::Kind;
  static constexpr auto kTests = std::to_array<ArgumentTest>({{.value = SIGILL, .kind = Kind::is_below},
                                                              {.value = SIGTRAP},
                                                              {.value = SIGABRT},
                                                              {.value = SIGBUS},
                                                              {.value = SIGFPE},
                                                              {.value = SIGKILL},
                                                              {.value = SIGUSR1},
                                                              {.value = SIGSEGV, .kind = Kind::exceeds}});
  return kTests;
}

bool FaultHandlers::is_about_them(const Request& request) {
  const std::uint64_t signal = request.arguments[0];
  return request.number == SYS_rt_sigaction && (signal == SIGILL || signal == SIGSEGV);
}

void FaultHandlers::note_sigaction(const TracedThread& thread) {
  const Request request = thread.request();
  const auto signal = static_cast<int>(request.arguments[0]);
  Action action;
  if (request.arguments[1] == 0 || !thread.memory().try_read({request.arguments[1]}, &action, sizeof action)) return;
  actions_[signal] = action;
  if (action.handler == kDefaultAction) actions_.erase(signal);
}

void FaultHandlers::note_delivery(int signal) {
  const auto action = actions_.find(signal);
  if (action != actions_.end() && (action->second.flags & SA_RESETHAND) != 0) actions_.erase(action);
}

void FaultHandlers::restore(TracedThread& thread, int signal) const {
  const auto known = actions_.find(signal);
  if (known == actions_.end()) return;
  const bool is_ignored = known->second.handler == kIgnoreAction;
  if (!is_ignored && (status_field(thread.proc_file("status"), "SigCgt", 16) & signal_bit(signal)) != 0) return;
  const StackScratch action(thread, bytes_of(known->second));
  execute_in_place(thread, Request::of(SYS_rt_sigaction, signal, action.pointer(), 0, sizeof(SignalSet)));
  if (!is_ignored) thread.block_signals(thread.blocked_signals() | signal_bit(signal));
}

}  // namespace sim::kernel
