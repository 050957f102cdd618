// Programs that only pass messages. They, and those of computing.hpp and sharing.hpp, pose problems of the Savina suite (Imam and
// Sarkar, 2014) at its sizes. Each knows its result by another way than its actors find it.
#pragma once

#include <algorithm>

#include "protocols/compute/actors/actor.hpp"

namespace protocols::actors::programs {

struct Total {
  std::int64_t value = 0;
  SIM_DESCRIBE(Total, value)
};
struct Get {
  SIM_DESCRIBE(Get)
};

/// The mistake in settings that are too large for a program, or "".
inline std::string beyond(const Config& config, std::uint32_t most_size, std::uint32_t least_actors, std::uint32_t most_actors) {
  if (config.size > most_size) return "\"size\" of " + config.program + " is at most " + std::to_string(most_size);
  if (config.actors == 0 || (config.actors >= least_actors && config.actors <= most_actors)) return {};
  if (most_actors == 0) return config.program + " does not use \"actors\"";
  return "\"actors\" of " + config.program + " is from " + std::to_string(least_actors) + " to " + std::to_string(most_actors);
}

// ---- ping-pong: `size` round trips ----------------------------------------------------------------------------------

struct Ping {
  SIM_DESCRIBE(Ping)
};
struct Pong {
  std::int64_t count = 0;
  SIM_DESCRIBE(Pong, count)
};

struct Ponger {
  std::int64_t pings = 0;
  SIM_DESCRIBE(Ponger, pings)
  using Inbox = sim::Accepts<Ping>;
  void on(Self& self, const Ping&) { self.reply(Pong{++pings}); }
};

struct PingPong {
  std::uint32_t left = 0;
  SIM_DESCRIBE(PingPong, left)
  using Inbox = sim::Accepts<Pong>;
  static std::string wrong(const Config& config) { return beyond(config, kNobody, 0, 0); }

  void start(Self& self) {
    left = self.config().size_or(40'000);
    self.expect_result(left);
    self.send(self.spawn(Ponger{}, {.name = "ponger"}), Ping{});
  }
  void on(Self& self, const Pong& pong) { --left > 0 ? self.reply(Ping{}) : self.result(pong.count); }
};

// ---- thread-ring: a token makes `size` passes in a ring of `actors`, and adds up the places that it visits ----------

struct Token {
  std::uint32_t left = 0;
  std::int64_t sum = 0;
  SIM_DESCRIBE(Token, left, sum)
};
struct Next {
  Ref actor;
  SIM_DESCRIBE(Next, actor)
};

struct Passer {
  Ref next;
  std::uint32_t place = 0;
  SIM_DESCRIBE(Passer, next, place)
  using Inbox = sim::Accepts<Token, Next>;
  void on(Self&, const Next& it) { next = it.actor; }
  void on(Self& self, const Token& token) const {
    if (token.left == 0) return self.result(token.sum);
    self.send(next, Token{token.left - 1, token.sum + place});
  }
};

struct ThreadRing {
  SIM_DESCRIBE(ThreadRing)
  using Inbox = sim::Accepts<>;

  static void start(Self& self) {
    const std::int64_t n = self.config().actors_or(100);
    const std::uint32_t passes = self.config().size_or(100'000);
    const std::int64_t rest = passes % n;
    self.expect_result(passes / n * (n * (n - 1) / 2) + rest * (rest - 1) / 2);
    auto place = static_cast<std::uint32_t>(n - 1);
    const Ref last = self.spawn(Passer{{}, place});
    Ref first = last;
    while (place-- > 0) first = self.spawn(Passer{first, place});
    self.send(last, Next{first});
    self.send(first, Token{passes, 0});
  }
};

// ---- counting: `size` messages to one actor, and then a question ----------------------------------------------------

struct Add {
  SIM_DESCRIBE(Add)
};

struct Counter {
  std::int64_t count = 0;
  SIM_DESCRIBE(Counter, count)
  using Inbox = sim::Accepts<Add, Get>;
  void on(Self&, const Add&) { ++count; }
  void on(Self& self, const Get&) const { self.reply(Total{count}); }
};

struct Counting {
  SIM_DESCRIBE(Counting)
  using Inbox = sim::Accepts<Total>;
  static std::string wrong(const Config& config) { return beyond(config, 10'000'000, 0, 0); }

  static void start(Self& self) {
    const std::uint32_t size = self.config().size_or(1'000'000);
    self.expect_result(size);
    const Ref counter = self.spawn(Counter{}, {.name = "counter"});
    for (std::uint32_t i = 0; i < size; ++i) self.send(counter, Add{});
    self.send(counter, Get{});
  }
  static void on(Self& self, const Total& total) { self.result(total.value); }
};

}  // namespace protocols::actors::programs
