// Hungry friends, and what they expect of an agreement. Read it, but change only friends.hpp.
#include <algorithm>
#include <array>
#include <set>

#include "friends.hpp"
#include "sim/check/spec.hpp"
#include "sim/cli/cli.hpp"

struct Hungry {  // timer
  SIM_DESCRIBE(Hungry)
};
struct Nowhere {  // told to the claims: somebody asks for an empty restaurant
  sim::NodeId who{};
  SIM_DESCRIBE(Nowhere, who)
};
struct Wish {  // told to the claims: somebody wants to go there
  std::string restaurant;
  SIM_DESCRIBE(Wish, restaurant)
};

struct Dinner {  // settings of a scenario
  std::uint64_t hungry = 5;
  SIM_DESCRIBE(Dinner, hungry)
};

template <class... M>
sim::Accepts<M..., Hungry> and_hungry(sim::Accepts<M...>);

// One friend. It becomes hungry once after each start, and passes everything else to your Friend.
struct Person final {
  explicit Person(const Dinner& d) : dinner(d) {}

  Friend me;
  Dinner dinner;
  SIM_DESCRIBE(Person, me, dinner)
  using Inbox = decltype(and_hungry(Friend::Inbox{}));

  void start(sim::Ctx& ctx) {
    me.start(ctx);
    const auto peers = ctx.peers();
    const auto place = std::find(peers.begin(), peers.end(), ctx.self()) - peers.begin();
    if (static_cast<std::uint64_t>(place) < dinner.hungry) ctx.set_timer(Hungry{}, ctx.jitter(1_ms, 100_ms));
  }
  void on(sim::Ctx& ctx, const Hungry&) {
    static constexpr std::array kRestaurants{"Bombay", "Casablanca", "Hanoi", "Kyoto", "Lima", "Napoli", "Oaxaca", "Paris", "Seoul", "Tbilisi"};
    const std::string restaurant = kRestaurants.at(ctx.choose("restaurant", kRestaurants.size()));
    ctx.tell(Wish{restaurant});
    me.propose(ctx, restaurant);
  }
  template <class Message>
  requires sim::HandlesMessage<Friend, Message>
  void on(sim::Ctx& ctx, sim::NodeId from, const Message& message) {
    if constexpr (std::same_as<Message, Accept>) {
      if (message.restaurant.empty()) ctx.tell(Nowhere{from});
    }
    me.on(ctx, from, message);
  }
  template <class Timer>
  requires sim::HandlesTimer<Friend, Timer>
  void on(sim::Ctx& ctx, const Timer& timer) { me.on(ctx, timer); }
};
static_assert(sim::detail::Sound<Friend>::value);  // if something is missing in friends.hpp, the compiler says it here

using Friends = sim::check::Cluster<Person>;

// Nobody ever decides for another restaurant than the first one who decided.
struct OneRestaurant {
  std::string first;
  std::string restaurant;
  void hash(sim::Digest& digest) const { digest.add(restaurant); }  // for the search of stage 6: what it remembers
  sim::check::Violation operator()(const Friends& friends, sim::NodeId changed) {
    const std::string& decided = friends.node(changed).me.decided;
    if (decided.empty() || decided == restaurant) return {};
    if (restaurant.empty()) {
      first = friends.name(changed);
      restaurant = decided;
      return {};
    }
    return first + " goes to " + restaurant + ", and " + (first == friends.name(changed) ? "later" : friends.name(changed) + " goes") + " to " +
           decided;
  }
};

// They go only where somebody wanted to go.
struct SomebodyWantedIt {
  std::set<std::string> wishes;
  void hash(sim::Digest& digest) const { sim::hash_into(digest, wishes); }
  sim::check::Violation operator()(const Friends& friends, sim::NodeId changed) {
    for (const Wish& wish : friends.told<Wish>()) wishes.insert(wish.restaurant);
    const std::string& decided = friends.node(changed).me.decided;
    if (decided.empty() || wishes.contains(decided)) return {};
    return friends.name(changed) + " goes to " + decided + ", but nobody wanted to go there";
  }
};

sim::check::Violation somewhere(const Friends& friends, sim::NodeId) {
  for (const Nowhere& nowhere : friends.told<Nowhere>()) return friends.name(nowhere.who) + " sent Accept with an empty restaurant";
  return {};
}

sim::check::Violation everybody_knows(const Friends& friends, sim::NodeId) {
  for (const sim::NodeId id : friends.members()) {
    if (friends.up(id) && friends.node(id).me.decided.empty()) return friends.name(id) + " does not know where to go";
  }
  return {};
}

int main(int argc, char** argv) {
  sim::check::Spec<Person> friends("friends", "friends who agree on one restaurant");
  friends.config<Dinner>({{"hungry", "how many friends want to go somewhere, beginning with the first one"}});
  friends.always("one-restaurant", "all friends decide for the same restaurant, and never change it", OneRestaurant{});
  friends.always("somebody-wanted-it", "the restaurant is one that a friend wanted", SomebodyWantedIt{});
  friends.always("somewhere", "nobody asks for an empty restaurant", somewhere);
  friends.eventually("everybody-knows", "every friend knows where to go", everybody_knows, 20_s);
  sim::Registry registry;
  registry.add(friends);
  return sim::cli::run(argc, argv, registry);
}
