// The few instructions that the tracer must know. Their encodings are those of the Arm Architecture Reference Manual, C4.1.
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <cassert>
#include <cstring>

#include "tools/host/os/processor/processor.hpp"

namespace sim::processor {

namespace {

/// The instructions whose bits under `mask` are `bits`.
struct Pattern {
  std::uint32_t mask = 0;
  std::uint32_t bits = 0;

  bool matches(std::uint32_t word) const { return (word & mask) == bits; }
};

constexpr std::uint32_t kTarget = 0x1f;  // the register Rt
constexpr std::uint32_t kZeroRegister = 0x1f;

constexpr Pattern kExclusiveOrOrdered{0x3f00'0000, 0x0800'0000};  // also CAS
constexpr Pattern kAtomicOperation{0x3f20'0c00, 0x3820'0000};
constexpr Pattern kAtomicAddWithoutResult{0x3f20'fc1f, 0x3820'001f};  // STADD
constexpr Pattern kHint{0xffff'ff9f, 0xd503'201f};                    // NOP, YIELD, WFE and WFI
constexpr std::uint32_t kNop = 0xd503'201f;
constexpr std::uint32_t kIsb = 0xd503'3fdf;

constexpr Pattern kLoadExclusive{0x3fe0'0000, 0x0840'0000};
constexpr Pattern kLoadExclusivePair{0xbfe0'0000, 0x8860'0000};
constexpr Pattern kStoreExclusive{0x3fe0'0000, 0x0800'0000};
constexpr Pattern kStoreExclusivePair{0xbfe0'0000, 0x8820'0000};
constexpr Pattern kBranchOnCondition{0xff00'0000, 0x5400'0000};
constexpr Pattern kBranchOnZero{0x7e00'0000, 0x3400'0000};
constexpr Pattern kBranchOnBit{0x7e00'0000, 0x3600'0000};

// MRS of three registers. A stand-in reads the register with the same numbers at the hypervisor's level, which raises SIGILL.
constexpr std::uint32_t kReadFrequency = 0xd53b'e000;
constexpr std::uint32_t kReadCounter = 0xd53b'e040;
constexpr std::uint32_t kReadOrderedCounter = 0xd53b'e0c0;
constexpr std::uint32_t kToStandIn = 0x0007'0000;  // op1 becomes 4, from 3

std::uint32_t word_at(std::string_view code, std::size_t offset = 0) {
  std::uint32_t word = 0;
  assert(offset + sizeof word <= code.size());
  std::memcpy(&word, code.data() + offset, sizeof word);
  return word;
}

std::string bytes_of(std::uint32_t word) { return {reinterpret_cast<const char*>(&word), sizeof word}; }

bool reads_timer(std::uint32_t word) {
  const std::uint32_t source = word & ~kTarget;
  return source == kReadFrequency || source == kReadCounter || source == kReadOrderedCounter;
}

/// How far a conditional branch leads, in bytes. Nothing: it is none.
std::optional<std::int64_t> distance_of_branch(std::uint32_t word) {
  const auto signed_field = [&](unsigned bits) { return static_cast<std::int32_t>(word << (27 - bits)) >> (32 - bits); };
  if (kBranchOnCondition.matches(word) || kBranchOnZero.matches(word)) return std::int64_t{signed_field(19)} * 4;
  if (kBranchOnBit.matches(word)) return std::int64_t{signed_field(14)} * 4;
  return std::nullopt;
}

}  // namespace

bool is_synchronizing(std::string_view code) {
  const std::uint32_t word = word_at(code);
  return kExclusiveOrOrdered.matches(word) || kAtomicOperation.matches(word) || (kHint.matches(word) && word != kNop) ||
         word == kIsb;
}

bool is_blind_update(std::string_view code) { return kAtomicAddWithoutResult.matches(word_at(code)); }

bool must_not_be_stepped(std::string_view code) { return code.starts_with(kAbi.syscall_instruction); }

// Each exception clears the monitor between LDXR and STXR.
std::vector<std::uint64_t> ends_of_atomic_sequence(std::string_view code, std::uint64_t address) {
  if (!kLoadExclusive.matches(word_at(code)) && !kLoadExclusivePair.matches(word_at(code))) return {};
  std::vector<std::uint64_t> ends;
  for (std::size_t offset = 4; offset + 4 <= code.size(); offset += 4) {
    const std::uint32_t word = word_at(code, offset);
    if (const auto distance = distance_of_branch(word)) ends.push_back(address + offset + static_cast<std::uint64_t>(*distance));
    if (!kStoreExclusive.matches(word) && !kStoreExclusivePair.matches(word)) continue;
    const std::uint64_t store = address + offset;
    std::erase_if(ends, [&](std::uint64_t target) { return target > address && target <= store; });
    // A branch back to the load may be taken for ever, and a breakpoint there would strike at once. Steps serve in such a loop.
    for (const std::uint64_t target : ends) {
      if (target == address) return {};
    }
    ends.push_back(store + 4);
    return ends;
  }
  return {};
}

bool trap_cpuid(bool /*traps*/) { return false; }

void try_query(Query query) {
  std::uint64_t cycles = 0;
  if (query == Query::counter) asm volatile("mrs %0, cntvct_el0" : "=r"(cycles));
}

// Linux has the trap since 6.12, and exec ends it. The keys that sign return addresses are random.
std::vector<std::array<long, 3>> calls_after_exec() {
  constexpr long kSetEnabledKeys = 60;  // PR_PAC_SET_ENABLED_KEYS, which the headers of Linux 5.12 lack
  constexpr long kAllAddressKeys = 15;
  return {{SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV}, {SYS_prctl, kSetEnabledKeys, kAllAddressKeys}};
}

std::vector<Patch> patches_by_bytes(std::string_view code) {
  std::vector<Patch> patches;
  for (std::size_t offset = 0; offset + 4 <= code.size(); offset += 4) {
    const std::uint32_t word = word_at(code, offset);
    if (!reads_timer(word)) continue;
    patches.push_back(
        {.offset = offset, .query = Query::counter, .original = bytes_of(word), .stand_in = bytes_of(word ^ kToStandIn)});
  }
  return patches;
}

// All instructions have four bytes.
bool has_decoder() { return true; }

Decoded decode_until(std::string_view /*code*/, std::size_t offset) {
  return offset % 4 == 0 ? Decoded::boundary : Decoded::inside;
}

std::optional<Query> query_at(std::string_view code) {
  if (!reads_timer(word_at(code)) && !reads_timer(word_at(code) ^ kToStandIn)) return std::nullopt;
  return Query::counter;
}

void emulate(std::string_view code, const Answers& answers, Registers& registers) {
  constexpr std::uint64_t kGigahertz = 1'000'000'000;
  const std::uint32_t word = reads_timer(word_at(code)) ? word_at(code) : word_at(code) ^ kToStandIn;
  assert(reads_timer(word));
  const std::uint64_t value = (word & ~kTarget) == kReadFrequency ? kGigahertz : answers.read_counter();
  if ((word & kTarget) != kZeroRegister) registers[word & kTarget] = value;
  registers[kAbi.pc] += sizeof word;
}

}  // namespace sim::processor
