// Registers, as ptrace(2) has them. Hardware breakpoints are not used: there is no flag with which a thread gets past one.
#include <elf.h>
#include <sys/auxv.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include "tools/host/os/processor/processor.hpp"

namespace sim::processor {

namespace {

/// Behind x0 to x30. The kernel's user_pt_regs ends with `pstate`.
enum Word : std::size_t { sp = 31, pc, pstate, syscall_number, first_argument };
constexpr std::size_t kGeneralWords = pstate + 1;

/// Armv8.1: floating point, SIMD, AES, PMULL, SHA-1, SHA-2, CRC32 and the atomics. Programs that find no HWCAP_CPUID read no
/// register of ids, and HWCAP2, which would offer RNDR, is empty.
constexpr std::uint64_t kSimulatedHwcap = 0x1fb;

}  // namespace

constexpr Identity kIdentity{.name = "arm64",
                             .machine = "aarch64",
                             .architecture = "arm64",
                             .counter = "cntvct_el0",
                             .elf_machine = EM_AARCH64,
                             .dwarf_stack_pointer = 31,
                             .is_traced = true};

constexpr Abi kAbi{.general_words = kGeneralWords,
                   .pc = pc,
                   .sp = sp,
                   .number = 8,
                   .syscall = syscall_number,
                   .result = 0,
                   .arguments = {0, 1, 2, 3, 4, 5},
                   .first_argument = first_argument,
                   .vectors_from = 0,
                   .vectors_size = 512,
                   .syscall_instruction = {"\x01\x00\x00\xd4", 4},     // SVC #0
                   .breakpoint_instruction = {"\x00\x00\x20\xd4", 4},  // BRK #0
                   .max_atomic_sequence = 64,
                   .signals_need_vdso = true};

void load_registers(pid_t thread, Registers& registers) {
  iovec general{registers.words.data(), kGeneralWords * sizeof(std::uint64_t)};
  ptrace(PTRACE_GETREGSET, thread, long{NT_PRSTATUS}, &general);
  // A program of 32 bits has fewer.
  if (general.iov_len < kGeneralWords * sizeof(std::uint64_t)) registers = {};
  int number = -1;
  iovec call{&number, sizeof number};
  ptrace(PTRACE_GETREGSET, thread, long{NT_ARM_SYSTEM_CALL}, &call);
  registers[syscall_number] = static_cast<std::uint64_t>(number);
}

void store_registers(pid_t thread, const Registers& registers) {
  Registers copy = registers;
  iovec general{copy.words.data(), kGeneralWords * sizeof(std::uint64_t)};
  ptrace(PTRACE_SETREGSET, thread, long{NT_PRSTATUS}, &general);
  int number = static_cast<int>(registers[syscall_number]);
  iovec call{&number, sizeof number};
  ptrace(PTRACE_SETREGSET, thread, long{NT_ARM_SYSTEM_CALL}, &call);
}

bool is_64_bit(const Registers& registers) { return registers.pc() != 0; }

Registers as_program_sees(Registers registers) {
  constexpr std::uint64_t kConditionFlags = 0xf000'0000;
  registers[pstate] &= kConditionFlags;
  registers[syscall_number] = 0;
  registers[first_argument] = 0;
  return registers;
}

bool set_hardware_breakpoints(pid_t /*thread*/, const Breakpoints& /*addresses*/) { return false; }

void pass_hardware_breakpoint(Registers& /*registers*/) {}

std::optional<std::uint64_t> address_of_breakpoint(const siginfo_t& trap, const Registers& registers) {
  if (trap.si_code != TRAP_BRKPT) return std::nullopt;
  return registers.pc();
}

// A step over a system call comes as if from no process.
bool is_single_step(const siginfo_t& trap) { return trap.si_code == TRAP_TRACE || (trap.si_code == SI_USER && trap.si_pid == 0); }

bool has_simulated_features() { return simulated_hwcap(getauxval(AT_HWCAP)) == kSimulatedHwcap; }

std::uint64_t simulated_hwcap(std::uint64_t real) { return real & kSimulatedHwcap; }

}  // namespace sim::processor
