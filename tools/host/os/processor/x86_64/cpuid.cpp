// The answers of cpuid. The leaves are those of Intel's manual, volume 2A.
//
// The simulated processor is one core of a Haswell: x86-64-v3 with AES, which Intel has since 2013 and AMD since 2015. It has no
// rdrand, and does not call its counter invariant, so that programs prefer the clock.
#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstring>
#include <map>

#include "tools/host/os/processor/x86_64/x86_64.hpp"

namespace sim::processor {

namespace {

enum Leaf : unsigned {
  vendor = 0,
  features = 1,
  cache_descriptors = 2,
  caches = 4,
  more_features = 7,
  topology = 0xb,
  xsave_area = 0xd,
  newer_topology = 0x1f,
  last_extended = 0x8000'0000,
  extended_features = 0x8000'0001,
  brand = 0x8000'0002,
  second_level_cache = 0x8000'0006,
  address_sizes = 0x8000'0008,
};

constexpr unsigned kBitTsc = 1U << 4U;
constexpr unsigned kBitClflush = 1U << 19U;
constexpr unsigned kBitFpu = 1;
constexpr unsigned kBitSyscall = 1U << 11U;
constexpr unsigned kBitNx = 1U << 20U;
constexpr unsigned kBitRdtscp = 1U << 27U;
constexpr unsigned kBitLzcnt = 1U << 5U;

constexpr CpuidWords kFeatures{
    .ecx = bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 | bit_MOVBE | bit_POPCNT |
           bit_AES | bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C,
    .edx = kBitFpu | kBitTsc | bit_CMPXCHG8B | bit_CMOV | kBitClflush | bit_MMX | bit_FXSAVE | bit_SSE | bit_SSE2};
constexpr CpuidWords kMoreFeatures{.ebx = bit_BMI | bit_AVX2 | bit_BMI2};
constexpr CpuidWords kExtendedFeatures{.ecx = bit_LAHF_LM | kBitLzcnt, .edx = kBitSyscall | kBitNx | kBitRdtscp | bit_LM};

/// Each program asks the same when it starts, and in a virtual machine each answer takes three exits to the hypervisor.
CpuidWords real_cpuid(unsigned leaf, unsigned subleaf) {
  constexpr std::size_t kMaxAnswers = 1024;
  thread_local std::map<std::pair<unsigned, unsigned>, CpuidWords> answers;
  if (answers.size() == kMaxAnswers) answers.clear();
  const auto [entry, is_new] = answers.try_emplace({leaf, subleaf});
  CpuidWords& words = entry->second;
  if (!is_new) return words;
  const bool traps = syscall(SYS_arch_prctl, long{ARCH_GET_CPUID}, 0L) == 0;
  if (traps) trap_cpuid(false);
  __cpuid_count(leaf, subleaf, words.eax, words.ebx, words.ecx, words.edx);
  if (traps) trap_cpuid(true);
  return words;
}

/// Those of `wanted` that the real processor has.
CpuidWords offered(Leaf leaf, CpuidWords wanted) {
  if (leaf == more_features && real_cpuid(vendor, 0).eax < more_features) return {};
  const CpuidWords real = real_cpuid(leaf, 0);
  return {.ebx = wanted.ebx & real.ebx, .ecx = wanted.ecx & real.ecx, .edx = wanted.edx & real.edx};
}

CpuidWords cache(unsigned index) {
  struct Cache {
    unsigned type = 0;  // data, instructions, or both
    unsigned level = 0;
    unsigned ways = 0;
    unsigned sets = 0;
  };
  constexpr std::array<Cache, 4> kCaches{{{1, 1, 8, 64}, {2, 1, 8, 64}, {3, 2, 8, 512}, {3, 3, 16, 8192}}};
  constexpr unsigned kInitialisesItself = 0x100;
  constexpr unsigned kLineBytes = 64;
  if (index >= kCaches.size()) return {};
  const Cache& chosen = kCaches[index];
  return {.eax = kInitialisesItself | chosen.level << 5U | chosen.type,
          .ebx = (chosen.ways - 1) << 22U | (kLineBytes - 1),
          .ecx = chosen.sets - 1};
}

}  // namespace

bool trap_cpuid(bool traps) { return syscall(SYS_arch_prctl, long{ARCH_SET_CPUID}, traps ? 0L : 1L) == 0; }

CpuidWords simulated_cpuid(unsigned leaf, unsigned subleaf) {
  switch (leaf) {
    case vendor: return {.eax = xsave_area, .ebx = signature_INTEL_ebx, .ecx = signature_INTEL_ecx, .edx = signature_INTEL_edx};
    case features: {
      CpuidWords words = offered(features, kFeatures);
      words.eax = 0x306c3;  // family 6, model 60
      words.ebx = 0x10800;  // one thread, and lines of 64 bytes
      return words;
    }
    case cache_descriptors: return {.eax = 0x21302c01, .ebx = 0xe4};  // the same four caches, which saves glibc the next leaf
    case caches: return cache(subleaf);
    case more_features: return subleaf == 0 ? offered(more_features, kMoreFeatures) : CpuidWords{};
    case topology: return subleaf < 2 ? CpuidWords{.ebx = 1, .ecx = (subleaf + 1) << 8U | subleaf} : CpuidWords{};
    // XSAVE writes what the real processor has, so programs must make room for that.
    case xsave_area: return real_cpuid(vendor, 0).eax < xsave_area ? CpuidWords{} : real_cpuid(leaf, subleaf);
    case last_extended: return {.eax = address_sizes};
    case extended_features: return offered(extended_features, kExtendedFeatures);
    case brand:
    case brand + 1: {
      constexpr std::array<char, 2 * sizeof(CpuidWords)> kBrand{"Simulated processor"};
      std::array<unsigned, 4> words{};
      std::memcpy(words.data(), &kBrand[(leaf - brand) * sizeof words], sizeof words);
      return {.eax = words[0], .ebx = words[1], .ecx = words[2], .edx = words[3]};
    }
    case second_level_cache: return {.ecx = 0x01006040};
    case address_sizes: return {.eax = 48U << 8U | 39U};
    default: return {};
  }
}

bool has_simulated_features() {
  const auto has = [](Leaf leaf, CpuidWords wanted) {
    const CpuidWords words = offered(leaf, wanted);
    return words.ebx == wanted.ebx && words.ecx == wanted.ecx && words.edx == wanted.edx;
  };
  return has(features, kFeatures) && has(more_features, kMoreFeatures) && has(extended_features, kExtendedFeatures);
}

std::uint64_t simulated_hwcap(std::uint64_t real) { return real & kFeatures.edx; }

}  // namespace sim::processor
