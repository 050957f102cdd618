// All that differs between processors. The build takes the definitions from one of the folders x86_64, aarch64 and other.
#pragma once

#include <sys/types.h>

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::processor {

// ---- what it is called

struct Identity {
  std::string_view name{};          ///< in messages and bundles: "x86-64"
  std::string_view machine{};       ///< in uname(2): "x86_64"
  std::string_view architecture{};  ///< in container images: "amd64"
  std::string_view counter{};       ///< what programs read their cycles with: "rdtsc"
  std::uint16_t elf_machine = 0;
  unsigned dwarf_stack_pointer = 0;  ///< the number of that register
  bool is_traced = false;            ///< if not, nothing below may be used
  bool has_cpuid = false;
};
extern const Identity kIdentity;

// ---- registers

/// Where Linux keeps each thing, as an index into Registers.
struct Abi {
  std::size_t general_words = 0;  ///< those of NT_PRSTATUS, which come first
  std::size_t pc = 0;
  std::size_t sp = 0;
  std::size_t number = 0;   ///< in which a program names its system call
  std::size_t syscall = 0;  ///< the call that the kernel is to make, or -1
  std::size_t result = 0;
  std::array<std::size_t, 6> arguments{};
  std::size_t first_argument = 0;  ///< still has it when the result is there
  std::size_t vectors_from = 0;    ///< these two: the bytes of NT_FPREGSET that hold values
  std::size_t vectors_size = 0;
  std::string_view syscall_instruction{};
  std::string_view breakpoint_instruction{};
  std::size_t max_atomic_sequence = 0;  ///< in bytes
  bool signals_need_vdso = false;       ///< a handler returns through the kernel's vDSO
};
extern const Abi kAbi;

struct Registers {
  std::array<std::uint64_t, 36> words{};

  std::uint64_t& operator[](std::size_t index) { return words[index]; }
  std::uint64_t operator[](std::size_t index) const { return words[index]; }
  std::uint64_t pc() const { return words[kAbi.pc]; }
  std::uint64_t sp() const { return words[kAbi.sp]; }
  friend bool operator==(const Registers&, const Registers&) = default;
};

/// These two take a thread that is stopped under ptrace.
void load_registers(pid_t thread, Registers& registers);
void store_registers(pid_t thread, const Registers& registers);
bool is_64_bit(const Registers& registers);
/// Without what shows that the thread is being stepped.
Registers as_program_sees(Registers registers);

// ---- breakpoints and single steps

/// An address of 0 is none.
using Breakpoints = std::array<std::uint64_t, 4>;

/// False: the processor has none that serve.
bool set_hardware_breakpoints(pid_t thread, const Breakpoints& addresses);
/// A hardware breakpoint strikes before its instruction. This lets the thread get past it once.
void pass_hardware_breakpoint(Registers& registers);
/// These two take a SIGTRAP. The address is that of the breakpoint instruction which has caused it.
std::optional<std::uint64_t> address_of_breakpoint(const siginfo_t& trap, const Registers& registers);
bool is_single_step(const siginfo_t& trap);

// ---- instructions. `code` begins with one, and has at least kInstructionBytes

inline constexpr std::size_t kInstructionBytes = 4;

/// An atomic access, or a hint that the thread spins.
bool is_synchronizing(std::string_view code);
/// It changes memory by an amount, and neither a register nor a flag shows the result.
bool is_blind_update(std::string_view code);
/// A system call, or what would show the program that it is being stepped.
bool must_not_be_stepped(std::string_view code);
/// If it begins a sequence that fails whenever it is interrupted: all addresses at which that can end. `code` lies at `address`.
std::vector<std::uint64_t> ends_of_atomic_sequence(std::string_view code, std::uint64_t address);

// ---- instructions whose result no seed controls

enum class Query : std::uint8_t { counter, cpuid };

/// For the calling thread: whether cpuid is to trap. False: that is refused.
bool trap_cpuid(bool traps);
/// Executes one, to see whether it traps.
void try_query(Query query);

/// What a thread must call after each exec, so that the queries trap. The first word is the number of the call.
std::vector<std::array<long, 3>> calls_after_exec();

/// What stands in for a query that does not trap: an instruction of the same length, which does.
struct Patch {
  std::size_t offset = 0;
  Query query{};
  std::string original{};
  std::string stand_in{};
};

/// Each place that has the bytes of a query. It may be data, or lie within another instruction.
std::vector<Patch> patches_by_bytes(std::string_view code);

enum class Decoded : std::uint8_t {
  boundary,  ///< an instruction begins there
  inside,    ///< of an instruction
  unknown,   ///< the decoder does not know an instruction on the way
};

/// The first call loads a library.
bool has_decoder();
/// Decodes from the beginning of `code`, to learn what lies at `offset`.
Decoded decode_until(std::string_view code, std::size_t offset);

/// Of a query or its stand-in.
std::optional<Query> query_at(std::string_view code);

struct Answers {
  std::function<std::uint64_t()> read_counter{};  ///< in nanoseconds
};

/// Carries out the query with which `code` begins.
void emulate(std::string_view code, const Answers& answers, Registers& registers);

/// Whether the real processor can do all that the simulated one can. What it lacks, programs are not offered.
bool has_simulated_features();
/// AT_HWCAP of the simulated processor, from that of the real one.
std::uint64_t simulated_hwcap(std::uint64_t real);

// ---- the vDSO

/// The code of clock_page.hpp in tools/programs/ptrace. It finds its data 0xc00 bytes behind its beginning.
struct Vdso {
  std::string_view code{};  ///< it begins with clock_gettime
  std::size_t gettimeofday_offset = 0;
  std::string_view prefix{};  ///< of the names of both functions
  std::string_view version{};
  std::uint32_t hash_of_version = 0;
};
Vdso vdso();

}  // namespace sim::processor
