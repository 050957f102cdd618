// Registers and debug registers, as ptrace(2) has them.
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/user.h>

#include "tools/host/os/processor/x86_64/x86_64.hpp"

namespace sim::processor {

namespace {

constexpr std::uint64_t kTrapFlag = 0x100;
constexpr std::uint64_t kResumeFlag = 0x10000;

bool set_debug_register(pid_t thread, std::size_t index, std::uint64_t value) {
  return ptrace(PTRACE_POKEUSER, thread, offsetof(user, u_debugreg) + index * sizeof value, value) == 0;
}

}  // namespace

constexpr Identity kIdentity{.name = "x86-64",
                             .machine = "x86_64",
                             .architecture = "amd64",
                             .counter = "rdtsc",
                             .elf_machine = EM_X86_64,
                             .dwarf_stack_pointer = 7,
                             .is_traced = true,
                             .has_cpuid = true};

constexpr Abi kAbi{.general_words = sizeof(user_regs_struct) / sizeof(std::uint64_t),
                   .pc = RIP,
                   .sp = RSP,
                   .number = RAX,
                   .syscall = ORIG_RAX,
                   .result = RAX,
                   .arguments = {RDI, RSI, RDX, R10, R8, R9},
                   .first_argument = RDI,
                   .vectors_from = offsetof(user_fpregs_struct, st_space),
                   .vectors_size = sizeof(user_fpregs_struct::st_space) + sizeof(user_fpregs_struct::xmm_space),
                   .syscall_instruction = "\x0f\x05",
                   .breakpoint_instruction = "\xcc"};

void load_registers(pid_t thread, Registers& registers) { ptrace(PTRACE_GETREGS, thread, nullptr, registers.words.data()); }

void store_registers(pid_t thread, const Registers& registers) { ptrace(PTRACE_SETREGS, thread, nullptr, registers.words.data()); }

bool is_64_bit(const Registers& registers) {
  constexpr std::uint64_t kLongModeSegment = 0x33;
  return registers[CS] == kLongModeSegment;
}

Registers as_program_sees(Registers registers) {
  registers[EFLAGS] &= ~(kTrapFlag | kResumeFlag);
  registers[R11] &= ~(kTrapFlag | kResumeFlag);  // a system call copies the flags there
  registers[ORIG_RAX] = 0;
  return registers;
}

bool set_hardware_breakpoints(pid_t thread, const Breakpoints& addresses) {
  constexpr std::size_t kControlRegister = 7;
  std::uint64_t enabled = 0;
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    if (addresses[i] == 0) continue;
    if (!set_debug_register(thread, i, addresses[i])) return false;
    enabled |= std::uint64_t{1} << (2 * i);
  }
  return set_debug_register(thread, kControlRegister, enabled);
}

void pass_hardware_breakpoint(Registers& registers) { registers[EFLAGS] |= kResumeFlag; }

std::optional<std::uint64_t> address_of_breakpoint(const siginfo_t& trap, const Registers& registers) {
  if (trap.si_code != SI_KERNEL) return std::nullopt;
  return registers.pc() - kAbi.breakpoint_instruction.size();
}

// A step over a system call has TRAP_BRKPT.
bool is_single_step(const siginfo_t& trap) { return trap.si_code == TRAP_TRACE || trap.si_code == TRAP_BRKPT; }

}  // namespace sim::processor
