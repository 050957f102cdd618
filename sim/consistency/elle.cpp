#include "sim/consistency/elle.hpp"

#include <array>

namespace sim::check {

namespace {

using ElleRule = ElleModel::Rule;

constexpr std::array<ElleModel, 15> kElleModels{{
    {"monotonic-atomic-view", "", Consistency::read_committed, ElleRule::monotonic_view, "",
     "RC, and after one write of a transaction its others are seen"},
    {"monotonic-view", "PL-2L", Consistency::read_committed, ElleRule::none, "G-monotonic", "judged as read-committed"},
    {"monotonic-snapshot-read", "PL-MSR", Consistency::read_committed, ElleRule::none, "G-MSR", "judged as read-committed"},
    {"cursor-stability", "PL-CS", Consistency::read_committed, ElleRule::lost_update, "G-cursor", "RC, and no lost update"},
    {"consistent-view", "PL-2+", Consistency::read_committed, ElleRule::single_rw, "", "RC, and no G-single"},
    {"forward-consistent-view", "PL-FCV", Consistency::read_committed, ElleRule::single_rw, "G-SIb", "judged as consistent-view"},
    {"update-serializable", "PL-3U", Consistency::read_committed, ElleRule::single_rw, "G-update", "judged as consistent-view"},
    {"causal-cerone", "", Consistency::read_atomic, ElleRule::none, "transitive visibility", "judged as read-atomic"},
    {"prefix", "", Consistency::read_atomic, ElleRule::none, "transitive visibility and long forks", "judged as read-atomic"},
    {"update-atomic", "", Consistency::read_atomic, ElleRule::lost_update, "conflicts of blind writes", "RA, and no lost update"},
    {"parallel-snapshot-isolation", "", Consistency::read_atomic, ElleRule::lost_update,
     "transitive visibility and conflicts of blind writes", "judged as update-atomic"},
    {"strong-session-read-uncommitted", "strong-session-PL-1", Consistency::read_uncommitted, ElleRule::session_cycles, "",
     "PL-1, in the order of each session"},
    {"strong-session-read-committed", "strong-session-PL-2", Consistency::read_committed, ElleRule::session_cycles, "",
     "PL-2, in the order of each session"},
    {"strong-read-uncommitted", "strong-PL-1", Consistency::read_uncommitted, ElleRule::realtime_cycles, "",
     "PL-1, in the order of real time"},
    {"strong-read-committed", "strong-PL-2", Consistency::read_committed, ElleRule::realtime_cycles, "",
     "PL-2, in the order of real time"},
}};

}  // namespace

Consistency ElleModel::name() const {
  return static_cast<Consistency>(kConsistencies + static_cast<std::size_t>(this - kElleModels.data()));
}

std::span<const ElleModel> elle_models() { return kElleModels; }

const ElleModel* elle_model(Consistency name) {
  const auto number = static_cast<std::size_t>(name);
  return number < kConsistencies ? nullptr : &kElleModels.at(number - kConsistencies);
}

}  // namespace sim::check
