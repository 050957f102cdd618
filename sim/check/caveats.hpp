// Caveats: what a verdict did not check, and what it assumed. Every command that gives a verdict carries them beside it.
#pragma once

#include <string>
#include <vector>

#include "sim/core/value.hpp"

namespace sim::check {

struct Caveat {
  std::string what{};      ///< a claim, a setting or a phrase: "raft.leader-elected", "network.loss"
  std::string why{};       ///< may be empty
  bool asked_for = false;  ///< the user asked for it. If it was not checked, the verdict is undecided
  friend bool operator==(const Caveat&, const Caveat&) = default;

  /// "what: why".
  std::string text() const;
};

struct Caveats {
  std::vector<Caveat> not_checked{};
  std::vector<Caveat> assumed{};
  friend bool operator==(const Caveats&, const Caveats&) = default;

  /// These three keep the order, and leave out what is there already.
  void add_not_checked(Caveat caveat);
  void add_assumed(Caveat caveat);
  void add(const Caveats& others);

  bool empty() const { return not_checked.empty() && assumed.empty(); }
  /// The first thing that was asked for and not checked, or nullptr. With it, no verdict may be "ok".
  const Caveat* undecided() const;

  /// The members "not_checked", "assumed" and "undecided_by", as JSON reports and traces have them.
  Value::Map members() const;
  Value::Map added_to(Value::Map others) const;
  /// The reverse, from any object. Files of earlier releases have none of these members.
  static Caveats from(const Value& object);
};

}  // namespace sim::check
