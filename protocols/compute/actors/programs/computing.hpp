// Programs that divide a computation among actors.
#pragma once

#include <array>
#include <bit>
#include <vector>

#include "protocols/compute/actors/programs/messaging.hpp"

namespace protocols::actors::programs {

// ---- fibonacci: an actor for each call of the recursion, for n = `size` ---------------------------------------------

struct Fib {
  std::uint32_t n = 0;
  std::int64_t sum = 0;
  std::uint32_t open = 2;
  SIM_DESCRIBE(Fib, n, sum, open)
  using Inbox = sim::Accepts<Get, Total>;

  void on(Self& self, const Get&) const {
    if (n <= 2) return finish(self, 1);
    self.send(self.spawn(Fib{n - 1}), Get{});
    self.send(self.spawn(Fib{n - 2}), Get{});
  }
  void on(Self& self, const Total& part) {
    sum += part.value;
    if (--open == 0) finish(self, sum);
  }
  static void finish(Self& self, std::int64_t value) {
    self.send(self.parent(), Total{value});
    self.stop();
  }
};

struct Fibonacci {
  SIM_DESCRIBE(Fibonacci)
  using Inbox = sim::Accepts<Total>;
  static std::string wrong(const Config& config) { return beyond(config, 32, 0, 0); }

  static void start(Self& self) {
    const std::uint32_t n = self.config().size_or(25);
    std::int64_t before = 0;
    std::int64_t now = 1;
    for (std::uint32_t i = 1; i < n; ++i) before = std::exchange(now, now + before);
    self.expect_result(now);
    self.send(self.spawn(Fib{n}), Get{});
  }
  static void on(Self& self, const Total& total) { self.result(total.value); }
};

// ---- sieve: the primes below `size`, by a pipeline of filters that grows --------------------------------------------

struct Candidate {
  std::uint32_t number = 0;
  SIM_DESCRIBE(Candidate, number)
};

struct Filter {
  static constexpr std::size_t kPrimes = 1000;
  std::vector<std::uint32_t> primes{};
  Ref next{};
  SIM_DESCRIBE(Filter, primes, next)
  using Inbox = sim::Accepts<Candidate, Total>;

  void on(Self& self, const Candidate& it) {
    for (const std::uint32_t prime : primes) {
      if (std::uint64_t{prime} * prime > it.number) break;
      if (it.number % prime == 0) return;
    }
    if (primes.size() < kPrimes) return primes.push_back(it.number);
    if (!next) next = self.spawn(Filter{});
    self.send(next, it);
  }
  /// It follows the last candidate.
  void on(Self& self, const Total& before) const {
    const Total total{before.value + static_cast<std::int64_t>(primes.size())};
    next ? self.send(next, total) : self.result(total.value);
  }
};

struct Sieve {
  SIM_DESCRIBE(Sieve)
  using Inbox = sim::Accepts<>;
  static std::string wrong(const Config& config) { return beyond(config, 2'000'000, 0, 0); }

  static void start(Self& self) {
    const std::uint32_t limit = self.config().size_or(100'000);
    const Ref first = self.spawn(Filter{});
    std::vector<char> struck(limit, 0);
    std::int64_t primes = 0;
    for (std::uint32_t n = 2; n < limit; ++n) {
      if (n == 2 || n % 2 == 1) self.send(first, Candidate{n});
      if (struck[n] != 0) continue;
      ++primes;
      for (std::uint32_t multiple = n; multiple < limit; multiple += n) struck[multiple] = 1;
    }
    self.expect_result(primes);
    self.send(first, Total{});
  }
};

// ---- n-queens: `actors` solvers count the ways to place `size` queens -----------------------------------------------

/// The columns of the next row that the queens so far attack, in three directions.
struct Board {
  std::uint32_t all = 0;
  std::uint32_t columns = 0;
  std::uint32_t left = 0;
  std::uint32_t right = 0;
  SIM_DESCRIBE(Board, all, columns, left, right)

  template <class Visit>
  void each_move(const Visit& visit) const {
    for (std::uint32_t open = all & ~(columns | left | right); open != 0; open &= open - 1) {
      const std::uint32_t queen = open & (~open + 1);
      visit(Board{all, columns | queen, (left | queen) << 1U, (right | queen) >> 1U});
    }
  }
  std::int64_t solutions() const {
    std::int64_t out = columns == all ? 1 : 0;
    each_move([&](const Board& next) { out += next.solutions(); });
    return out;
  }
};

struct Solver {
  static constexpr int kDivided = 4;  ///< rows
  SIM_DESCRIBE(Solver)
  using Inbox = sim::Accepts<Board>;

  static void on(Self& self, const Board& board) {
    if (board.columns == board.all || std::popcount(board.columns) >= kDivided) return self.reply(Total{board.solutions()});
    // The master counts open boards, so it must hear of the parts before it hears that this one is done.
    board.each_move([&](const Board& next) { self.reply(next); });
    self.reply(Total{});
  }
};

struct NQueens {
  static constexpr std::array<std::int64_t, 14> kSolutions{1, 1, 0, 0, 2, 10, 4, 40, 92, 352, 724, 2680, 14'200, 73'712};
  std::vector<Ref> solvers{};
  std::uint64_t given = 0;
  std::uint64_t done = 0;
  std::int64_t found = 0;
  SIM_DESCRIBE(NQueens, solvers, given, done, found)
  using Inbox = sim::Accepts<Board, Total>;
  static std::string wrong(const Config& config) { return beyond(config, 13, 1, 10'000); }

  void start(Self& self) {
    const std::uint32_t n = self.config().size_or(12);
    self.expect_result(kSolutions[n]);
    while (solvers.size() < self.config().actors_or(20)) solvers.push_back(self.spawn(Solver{}));
    on(self, Board{.all = (1U << n) - 1});
  }
  void on(Self& self, const Board& board) { self.send(solvers[given++ % solvers.size()], board); }
  void on(Self& self, const Total& part) {
    found += part.value;
    if (++done == given) self.result(found);
  }
};

}  // namespace protocols::actors::programs
