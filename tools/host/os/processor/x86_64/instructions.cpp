// The few instructions that the tracer must know.
#include <asm/prctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cassert>

#include "tools/host/os/processor/x86_64/x86_64.hpp"

namespace sim::processor {

namespace {

/// A stand-in is for the kernel alone, so no program has one of its own, and it raises the same fault as a trap.
struct Encoding {
  Query query;
  std::string_view original;
  std::string_view stand_in;
};
constexpr Encoding kRdtsc{.query = Query::counter, .original = "\x0f\x31", .stand_in = "\x0f\x32"};           // RDMSR
constexpr Encoding kRdtscp{.query = Query::counter, .original = "\x0f\x01\xf9", .stand_in = "\x0f\x01\xf8"};  // SWAPGS
constexpr Encoding kCpuid{.query = Query::cpuid, .original = "\x0f\xa2", .stand_in = "\x0f\x06"};             // CLTS
constexpr std::array kEncodings{&kRdtsc, &kRdtscp, &kCpuid};

const Encoding* encoding_at(std::string_view code) {
  for (const Encoding* encoding : kEncodings) {
    if (code.starts_with(encoding->original) || code.starts_with(encoding->stand_in)) return encoding;
  }
  return nullptr;
}

}  // namespace

// LOCK, XCHG with memory, or PAUSE.
bool is_synchronizing(std::string_view code) {
  const auto byte = [&] { return static_cast<unsigned char>(code.front()); };
  if (code.starts_with("\xf3\x90")) return true;
  if (byte() == 0x66) code.remove_prefix(1);
  if (byte() == 0xf0) return true;
  if ((byte() & 0xf0U) == 0x40) code.remove_prefix(1);  // REX
  if (byte() != 0x86 && byte() != 0x87) return false;
  code.remove_prefix(1);
  return byte() < 0xc0;
}

// A counter in memory shows in the flags, whose parity has no short period.
bool is_blind_update(std::string_view /*code*/) { return false; }

// SYSCALL and PUSHF would show the trap flag.
bool must_not_be_stepped(std::string_view code) { return code.starts_with(kAbi.syscall_instruction) || code.starts_with('\x9c'); }

std::vector<std::uint64_t> ends_of_atomic_sequence(std::string_view /*code*/, std::uint64_t /*address*/) { return {}; }

void try_query(Query query) {
  unsigned leaf = 0;
  if (query == Query::counter) asm volatile("rdtsc" ::: "rax", "rdx");
  if (query == Query::cpuid) asm volatile("cpuid" : "+a"(leaf)::"rbx", "rcx", "rdx");
}

// The trap of the counter lasts across exec.
std::vector<std::array<long, 3>> calls_after_exec() { return {{SYS_arch_prctl, ARCH_SET_CPUID, 0}}; }

// The first byte of all three is that of a third of all instructions, so the search goes by the last.
std::vector<Patch> patches_by_bytes(std::string_view code) {
  std::vector<Patch> patches;
  for (const Encoding* encoding : kEncodings) {
    const std::string_view bytes = encoding->original;
    const std::size_t before = bytes.size() - 1;
    for (std::size_t last = code.find(bytes.back(), before); last != std::string_view::npos;
         last = code.find(bytes.back(), last + 1)) {
      if (code[last - before] != bytes.front() || code.substr(last - before, bytes.size()) != bytes) continue;
      patches.push_back({.offset = last - before,
                         .query = encoding->query,
                         .original = std::string(bytes),
                         .stand_in = std::string(encoding->stand_in)});
    }
  }
  return patches;
}

std::optional<Query> query_at(std::string_view code) {
  const Encoding* const encoding = encoding_at(code);
  if (encoding == nullptr) return std::nullopt;
  return encoding->query;
}

void emulate(std::string_view code, const Answers& answers, Registers& registers) {
  const Encoding* const encoding = encoding_at(code);
  assert(encoding != nullptr);
  registers[RIP] += encoding->original.size();
  if (encoding == &kCpuid) {
    const CpuidWords words = simulated_cpuid(static_cast<unsigned>(registers[RAX]), static_cast<unsigned>(registers[RCX]));
    registers[RAX] = words.eax;
    registers[RBX] = words.ebx;
    registers[RCX] = words.ecx;
    registers[RDX] = words.edx;
    return;
  }
  const std::uint64_t cycles = answers.read_counter();
  registers[RAX] = cycles & 0xffffffffU;
  registers[RDX] = cycles >> 32U;
  if (encoding == &kRdtscp) registers[RCX] = 0;
}

}  // namespace sim::processor
