// Dealer: which thread gets which iterations of a loop, as libgomp (iter.c) and LLVM's libomp (kmp_dispatch.cpp) decide it.
// The protocol and the runtime of real programs share it, so all of it is in this header.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"

namespace protocols::openmp {

enum class Runtime : std::uint8_t { libgomp, llvm };
SIM_DESCRIBE_ENUM(Runtime, libgomp, llvm)

/// `fixed` is OpenMP's static, and `automatic` its auto. The numbers are those of omp_sched_t, less one.
enum class Kind : std::uint8_t { fixed, dynamic, guided, automatic };
SIM_DESCRIBE_ENUM(Kind, fixed, dynamic, guided, automatic)

constexpr std::string_view word_of(Kind kind) {
  return kind == Kind::fixed ? "static" : kind == Kind::dynamic ? "dynamic" : kind == Kind::guided ? "guided" : "auto";
}

struct Schedule {
  Kind kind = Kind::fixed;
  std::uint64_t chunk = 0;  ///< 0: none was given
  bool monotonic = false;
  SIM_DESCRIBE(Schedule, kind, chunk, monotonic)
};

/// Reads the form of OMP_SCHEDULE, "[monotonic:|nonmonotonic:]KIND[,CHUNK]", in any case and with spaces between its parts.
constexpr std::optional<Schedule> parse_schedule(std::string_view text) {
  const auto take = [&](std::string_view word) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    const auto same = [](char wanted, char c) { return wanted == (c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c); };
    if (text.size() < word.size() || !std::equal(word.begin(), word.end(), text.begin(), same)) return false;
    text.remove_prefix(word.size());
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    return true;
  };
  Schedule out;
  out.monotonic = take("monotonic");
  if ((out.monotonic || take("nonmonotonic")) && !take(":")) return std::nullopt;
  while (!take(word_of(out.kind))) {
    if (out.kind == Kind::automatic) return std::nullopt;
    out.kind = static_cast<Kind>(static_cast<int>(out.kind) + 1);
  }
  if (take(",")) {
    for (; !text.empty() && text.front() >= '0' && text.front() <= '9' && out.chunk <= INT32_MAX; text.remove_prefix(1))
      out.chunk = out.chunk * 10 + static_cast<std::uint64_t>(text.front() - '0');
    if (out.chunk == 0 || out.chunk > INT32_MAX) return std::nullopt;
  }
  return take("") && text.empty() ? std::optional(out) : std::nullopt;
}

/// The iterations from `begin` to before `end`, counted from 0.
struct Chunk {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
  bool stolen = false;
  SIM_DESCRIBE(Chunk, begin, end, stolen)
  bool empty() const { return begin >= end; }
};

/// Block `i` of `n` things in `parts` blocks. The first n mod parts blocks have one more.
constexpr Chunk block_of(std::uint64_t n, std::uint64_t parts, std::uint64_t i) {
  const std::uint64_t begin = i * (n / parts) + std::min(i, n % parts);
  return {.begin = begin, .end = begin + n / parts + (i < n % parts ? 1 : 0)};
}

/// LLVM's guided chunk: `left` times 1/(2 * threads), truncated. It computes in doubles, so for some teams an exact multiple comes
/// out one too small. This rounds in the same two places, with integers.
constexpr std::uint64_t llvm_guided_share(std::uint64_t left, std::uint64_t threads) {
  __extension__ using Wide = unsigned __int128;
  const auto shift = 52 + static_cast<unsigned>(std::bit_width(2 * threads - 1));
  const Wide product = left * (((Wide{1} << shift) + threads) / (Wide{2} * threads));
  const auto dropped = static_cast<unsigned>(std::bit_width(static_cast<std::uint64_t>(product >> 53U)));
  return static_cast<std::uint64_t>((product + ((Wide{1} << dropped) >> 1U)) >> shift);
}

/// One loop of one team.
struct Dealer {
  /// The chunks, by number, that a thread still owns.
  struct Hand {
    std::uint64_t head = 0;
    std::uint64_t tail = 0;
    std::uint32_t victim = 0;
    bool arrived = false;
    SIM_DESCRIBE(Hand, head, tail, victim, arrived)
  };

  Runtime runtime = Runtime::libgomp;
  Schedule schedule;
  std::uint64_t iterations = 0;
  std::uint32_t threads = 1;
  std::uint64_t dealt = 0;  ///< the shared counter
  std::vector<Hand> hands;  ///< empty if the counter serves all threads
  SIM_DESCRIBE(Dealer, runtime, schedule, iterations, threads, dealt, hands)

  Dealer() = default;
  Dealer(Runtime rules, Schedule wanted, std::uint64_t count, std::uint32_t team)
      : runtime(rules), schedule(wanted), iterations(count), threads(team) {
    if (schedule.kind == Kind::automatic) schedule = {.kind = runtime == Runtime::llvm ? Kind::guided : Kind::fixed};
    if (runtime == Runtime::llvm && threads == 1) schedule = {};
    if (schedule.kind != Kind::fixed) schedule.chunk = std::max<std::uint64_t>(schedule.chunk, 1);
    const bool in_blocks = runtime == Runtime::llvm && schedule.kind == Kind::dynamic && !schedule.monotonic && chunks() >= threads;
    for (std::uint32_t i = 0; i < threads && (in_blocks || schedule.kind == Kind::fixed); ++i) {
      const Chunk own = in_blocks ? block_of(chunks(), threads, i) : Chunk{};
      hands.push_back({.head = own.begin, .tail = own.end, .victim = (i + 1) % threads});
    }
  }

  bool steals() const { return schedule.kind == Kind::dynamic && !hands.empty(); }

  /// The next chunk of a thread. Empty: it has no more.
  Chunk next(std::uint32_t thread) {
    if (schedule.kind == Kind::fixed) return next_fixed(thread);
    if (steals()) return next_of_hand(thread);
    const std::uint64_t begin = dealt;
    dealt += std::min(size_at_counter(), iterations - dealt);
    return {.begin = begin, .end = dealt};
  }

 private:
  std::uint64_t chunks() const { return iterations / schedule.chunk + (iterations % schedule.chunk == 0 ? 0 : 1); }
  Chunk numbered(std::uint64_t n) const {
    if (n >= chunks()) return {};
    const std::uint64_t begin = n * schedule.chunk;
    return {.begin = begin, .end = begin + std::min(schedule.chunk, iterations - begin)};
  }

  Chunk next_fixed(std::uint32_t thread) {
    const std::uint64_t round = hands[thread].head++;
    if (schedule.chunk != 0) return numbered(round * threads + thread);
    return round == 0 ? block_of(iterations, threads, thread) : Chunk{};
  }

  std::uint64_t size_at_counter() const {
    const std::uint64_t left = iterations - dealt;
    if (schedule.kind == Kind::dynamic || schedule.chunk >= left) return schedule.chunk;
    if (runtime == Runtime::libgomp) return std::max((left - 1) / threads + 1, schedule.chunk);
    return left / threads / 2 <= schedule.chunk ? schedule.chunk : llvm_guided_share(left, threads);
  }

  Chunk next_of_hand(std::uint32_t thread) {
    Hand& own = hands[thread];
    own.arrived = true;
    if (own.head < own.tail) return numbered(own.head++);
    for (std::uint32_t tried = 0; tried < threads; ++tried, own.victim = (own.victim + 1) % threads) {
      Hand& victim = hands[own.victim];
      const std::uint64_t left = victim.tail - victim.head;
      if (left == 0) continue;
      own.tail = victim.tail;
      victim.tail -= !victim.arrived ? left : left > 7 ? left / 4 : 1;
      own.head = victim.tail + 1;
      Chunk first = numbered(victim.tail);
      first.stolen = true;
      return first;
    }
    return {};
  }
};

}  // namespace protocols::openmp
