// Friends who agree on one restaurant. This is the only file that you change.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "sim/node/node.hpp"

using namespace sim::literals;

// Ask `ctx` for everything outside of your struct:
//   ctx.send(to, message)             sends a message. `to` is a sim::NodeId, such as `from`
//   ctx.set_timer(Late{}, 200_ms)     calls on(ctx, const Late&) after 200 ms
//   ctx.jitter(100_ms, 300_ms)        a random time between these two
//   ctx.majority()                    the smallest number of friends that is more than half
//   ctx.save(value)                   writes a struct to the disk. All messages of this function wait until it is there
//   ctx.saved<Type>()                 reads it again, in start(). At the first start, nothing is saved yet, and it gives Type{}
// SIM_DESCRIBE lists all fields of its struct. Inbox lists all messages and timers that have a function on(...).

// The number of a round. You need it from stage 2 on. `<` compares first the round, and then the owner. So two friends never have
// the same number. Ballot{} is no round, and lower than all others.
struct Ballot {
  std::uint64_t round = 0;
  std::optional<sim::NodeId> owner;
  SIM_DESCRIBE(Ballot, round, owner)
  friend auto operator<=>(const Ballot&, const Ballot&) = default;
};

// Messages. You may add fields, and other messages.
struct Accept {  // please accept this restaurant
  std::string restaurant;
  SIM_DESCRIBE(Accept, restaurant)
};
struct Accepted {  // I have accepted it
  SIM_DESCRIBE(Accepted)
};
struct Decided {  // we go there
  std::string restaurant;
  SIM_DESCRIBE(Decided, restaurant)
};

struct Friend {
  std::string decided;  // where we go, as soon as I know it. The claims read this field, so keep its name
  SIM_DESCRIBE(Friend, decided)
  using Inbox = sim::Accepts<Accept, Accepted, Decided>;

  // My phone starts, perhaps after a crash. Then all fields have their first values again.
  void start(sim::Ctx&) {}

  // I am hungry, and want to go to this restaurant. This is called at most once after each start.
  void propose(sim::Ctx& ctx, const std::string& restaurant) { ask_all(ctx, Accept{restaurant}); }

  void on(sim::Ctx& ctx, sim::NodeId from, const Accept&) { ctx.send(from, Accepted{}); }
  void on(sim::Ctx&, sim::NodeId, const Accepted&) {}
  void on(sim::Ctx&, sim::NodeId, const Decided&) {}

  // Sends a message to everybody, and to myself too.
  template <class Message>
  static void ask_all(sim::Ctx& ctx, const Message& message) {
    for (const sim::NodeId peer : ctx.peers()) ctx.send(peer, message);
  }
};
