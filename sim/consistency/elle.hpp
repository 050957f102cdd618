// The further models of transactions that Elle has names for (elle.consistency-model), and so Maelstrom's --consistency-models.
//
// Each is a model of consistency.hpp, and forbids some more anomalies. They are judged only when they are asked for. So they have
// the values of Consistency that follow the enum's, and neither all_consistencies() nor Judgement::satisfied lists them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "sim/consistency/consistency.hpp"

namespace sim::check {

struct ElleModel {
  /// What it forbids beyond its base.
  enum class Rule : std::uint8_t {
    none,
    monotonic_view,   ///< a transaction has read a write of another one, and then misses another of its writes
    lost_update,      ///< two transactions replace the same version
    single_rw,        ///< that, and G-single
    session_cycles,   ///< the cycles that its base forbids, also with the order of sessions
    realtime_cycles,  ///< the same with real time
  };

  std::string_view text;
  std::string_view adya;  ///< its other name; may be empty
  Consistency base{};
  Rule rule{};
  std::string_view unchecked;  ///< what its definition forbids too, and Elle does not look for either; may be empty
  std::string_view summary;

  Consistency name() const;
};

std::span<const ElleModel> elle_models();
/// nullptr: it is a model of the enum.
const ElleModel* elle_model(Consistency name);

}  // namespace sim::check
