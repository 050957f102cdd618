// The claims of SWIM about its failure detector, with the bounds of its paper (§3.1, §4.3). Some bounds depend on random choices.
// A correct group breaks such a bound in fewer than one of a hundred million runs.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "protocols/gossip/swim/claims.hpp"
#include "sim/check/per_life.hpp"

namespace protocols::swim {

/// The state of a member's probe after the last event, as an observer sees it.
struct ProbeSeen {
  bool begun = false;     ///< a probe has begun
  bool ended = false;     ///< the previous probe has ended
  bool failed = false;    ///< ended: without an answer
  bool indirect = false;  ///< ended: others were asked to probe too
  sim::NodeId target{};   ///< ended: its target
  bool up = false;        ///< ended: the target was up all the time
  bool down = false;      ///< ended: the target was down all the time
};

/// Follows the probes of all members.
class ProbeWatch {
 public:
  ProbeSeen look(const Cluster& cluster, sim::NodeId id);

 private:
  struct Open {
    bool open = false;
    bool indirect = false;
    bool up = false;  // the target was up when the probe began
    std::uint32_t sequence = 0;
    sim::Time target_since{};  // its last start or crash when the probe began
    sim::NodeId target{};
  };
  sim::check::PerLife<Open> open_;
};

/// A probe of a member that is down all the time ends in a suspicion, or in a death if there is no suspicion (§3.1).
class ProbeConvicts {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  ProbeWatch probes_;
};

/// The first detection of a crash takes e / (e - 1) periods on average (§3.1). Each member begins one probe per period. Time is
/// counted in probes of members that do not suspect the crashed one yet. So paused or slow members do not count. The first period
/// after a crash does not count either, because no probe has failed by then, and the member may be back.
class FirstDetection {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Crash {
    bool listed = false;  // it is in unnoticed_
    bool counts = false;  // it was down a period ago
    bool noticed = false;
  };

  void refresh(const Cluster& cluster);
  ProbeWatch probes_;
  std::vector<sim::NodeId> unnoticed_;
  sim::check::PerLife<Crash> crashes_;  // the crash that ended the member's life
  sim::Time refreshed_{};
  std::uint64_t waited_ = 0;  // probes, summed over the crashed members
  std::uint64_t found_ = 0;
};

/// With targets in rounds, a member probes every other one at least once in 2n - 1 periods (§4.3).
class RoundsAreComplete {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Prober {
    std::uint32_t begun = 0;
    std::uint32_t looked = 0;
    std::vector<std::uint32_t> last;  // by place: `begun` when it was last probed, or when its known state changed
  };
  ProbeWatch probes_;
  sim::check::PerLife<Prober> probers_;
};

/// A suspected member has the time to refute that the papers give it: no member declares it dead earlier (§4.2). Lifeguard's
/// suspicion lasts longer if fewer members share it (its §IV.B).
class TimeToRefute {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Observer {
    std::vector<sim::Time> since;          // by place: the start of the observer's suspicion, by its own clock
    std::vector<std::uint32_t> confirmed;  // by place: the number of others that suspect it too
  };
  static sim::Duration least(const Node& node, std::uint32_t confirmed);
  Changes changes_;
  std::vector<Observer> observers_;
};

/// A suspicion ends in time. The more members share it, the sooner it ends (Lifeguard §IV.B). So a crashed member is not expected
/// to work for longer than the settings say.
class DeathsInTime {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Suspect {
    sim::Time since{};                // by the observer's clock
    std::optional<sim::Time> late{};  // since then it should be dead
  };
  struct Observer {
    sim::Time last{};                             // its last event
    sim::Time awake{};                            // since then it has had events without a long pause
    std::map<std::uint32_t, Suspect> suspects{};  // by place
  };
  sim::check::PerNode<Observer> observers_;
};

/// A member that passes on a suspicion names the accuser. It names itself only after its own probe has failed, or after a sync
/// (memberlist, mergeState). Otherwise one failed probe looks like many. After a restart, it may hear of its own old accusation.
class NamesTheAccuser {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  ProbeWatch probes_;
  sim::check::PerLife<bool> has_crashed_;
};

/// A member whose health is bad waits longer for an answer before it accuses anybody (Lifeguard §IV.A).
class WaitsLonger {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Begun {
    std::uint32_t sequence = 0;
    std::uint32_t health = 0;
    bool open = false;
    sim::Time at{};
  };
  sim::check::PerLife<Begun> begun_;
};

/// A member passes on all news (§4.1): it queues it at once, its pings carry it, and gossip continues while there is any.
class PassesNewsOn {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  Changes changes_;
  ProbeWatch probes_;
  sim::check::PerNode<std::uint8_t> had_news_;  // whether it had news to send before the last event
};

/// Once faults are over, a probe of a live member fails only as often as the network's losses explain. That is (1 - q^2) (1 -
/// q^4)^k for a share q of messages delivered (§3.1). The first factor is measured: the share of targets that do not answer in
/// time.
class FalsePositivesAreRare {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  ProbeWatch probes_;
  std::optional<sim::Time> begun_;
  std::uint64_t ended_ = 0;
  std::uint64_t unanswered_ = 0;  // by the target itself
  std::uint64_t failed_ = 0;
};

/// Once faults are over, every live member probes in every period again, reaches good health, and has its syncs answered.
class EveryoneProbes {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Seen {
    std::uint64_t probes = 0;
    std::uint32_t sequence = 0;
    bool healthy = false;
    bool synced = false;
    std::uint32_t health = 0;
  };
  bool lacks(const Cluster& cluster, std::size_t place) const;
  std::vector<Seen> seen_;
  std::size_t place_ = 0;  // a member that has not done so yet
};

/// An update leaves a member's queue after it was sent as often as allowed, or when there is newer news (§4.1). Otherwise some
/// members never hear it.
class SentOftenEnough {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed);

 private:
  struct Oldest {
    std::uint64_t number = 0;  // of the update that was sent most often; 0: none
    std::uint32_t transmits = 0;
    Update update{};
  };
  sim::check::PerLife<Oldest> oldest_;
};

/// retransmit_mult * ceil(log10(n + 1)); ceil(log10(n + 1)) is the number of digits of n.
std::uint32_t transmits_allowed(const Config& config, std::size_t members);

}  // namespace protocols::swim
