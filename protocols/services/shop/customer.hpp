// The customers of the shop. Each fills a cart, orders what the page shows, and asks from time to time what became of its orders.
//
// They do not behave well. They take out what they have just put in, and use two devices at the same time. They order empty carts,
// and place old orders again.
#pragma once

#include <cstdint>

#include "protocols/services/shop/messages.hpp"
#include "sim/check/workload.hpp"
#include "sim/core/cow_log.hpp"
#include "sim/script/script.hpp"

namespace protocols::shop {

/// The number of carts that a customer has. Then it leaves.
inline constexpr Number kCarts = 1000;

/// What a customer asked for or heard.
enum class Event : std::uint8_t {
  puts,      ///< it asks to put these articles into the cart
  takes,     ///< it asks to take these articles out of the cart
  put,       ///< it hears that these articles are in the cart
  taken,     ///< it hears that they are out
  shown,     ///< it sees these articles in the cart
  buys,      ///< it orders them
  accepted,  ///< it hears that the order is accepted
  paid,      ///< it hears that the order is paid
  refused
};
SIM_DESCRIBE_ENUM(Event, puts, takes, put, taken, shown, buys, accepted, paid, refused)

struct Entry {
  Event event{};
  Number number = 0;  ///< of the cart or of the order
  Articles articles = 0;
  sim::Time asked{};  ///< when it began to ask
  sim::Time at{};
  SIM_DESCRIBE(Entry, event, number, articles, asked, at)
};

/// The program of a customer. It uses these fields of a workload: target, think, retry_after, give_up_after and operations, the
/// number of its orders.
struct Shopping {
  static constexpr bool kReplays = true;
  sim::check::Workload workload;
  SIM_DESCRIBE(Shopping, workload)

  struct State {
    std::uint64_t front = 0;   ///< place of the server that it asks
    sim::CowLog<Entry> diary;  ///< for claims and reports
    SIM_DESCRIBE(State, front, diary)
  };
  static sim::Task<> run(sim::Proc p, Shopping self, State& state);
};

struct Customer : sim::Script<Shopping> {
  explicit Customer(const sim::check::Workload& workload) : Script(Shopping{workload}) {}
};

}  // namespace protocols::shop
