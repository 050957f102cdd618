// Messages between clients, the orchestrator and the services.
#pragma once

#include <cstdint>

#include "sim/node/calls.hpp"

namespace protocols::saga {

/// The number of an order and of its saga. The client chooses it, so an order that is placed twice is one order.
using OrderId = std::uint64_t;

/// How an order ended.
struct Outcome {
  bool approved = false;
  bool unavailable = false;  ///< true: it was not even tried
  SIM_DESCRIBE(Outcome, approved, unavailable)
};
/// A client places an order: each service takes `amount` from its account number `account` (modulo its number of accounts).
struct Place {
  using Answer = Outcome;
  OrderId order = 0;
  std::uint64_t account = 0;
  std::uint64_t amount = 0;
  SIM_DESCRIBE(Place, order, account, amount)
};

/// Whether a service carried out the command.
struct Reply {
  bool ok = false;
  SIM_DESCRIBE(Reply, ok)
};
/// A step Ti: set this aside for the order. The amount is then locked: neither available to others nor sold (a semantic lock).
struct Hold {
  using Answer = Reply;
  OrderId order = 0;
  std::uint64_t account = 0;
  std::uint64_t amount = 0;
  SIM_DESCRIBE(Hold, order, account, amount)
};
/// Its compensation Ci: give it back if it was set aside, and never set it aside again.
struct Release {
  using Answer = Reply;
  OrderId order = 0;
  SIM_DESCRIBE(Release, order)
};
/// What claims are told: a service has got a command that it carried out before.
struct Repeated {
  OrderId order = 0;
  bool must_succeed = false;  ///< it is a Release or a Settle
  SIM_DESCRIBE(Repeated, order, must_succeed)
};
/// What claims are told: this saga may have begun, gone on or ended. The others of its orchestrator are as they were.
struct Advanced {
  OrderId order = 0;
  SIM_DESCRIBE(Advanced, order)
};

/// A step after the pivot: the amount is sold.
struct Settle {
  using Answer = Reply;
  OrderId order = 0;
  SIM_DESCRIBE(Settle, order)
};

}  // namespace protocols::saga
