// Watch: compares a live run, from a fault on, with what the application does without faults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tools/programs/compose/live_run.hpp"

namespace sim::servers::compose {

struct Suffering {
  /// The most telling comes first.
  enum class Kind : std::uint8_t { ended, not_served, unhealthy, silent };
  std::string service{};
  Kind kind{};
  std::string what{};  ///< "status 502", "silent towards broker"
  Time began{};
  Time ended{};
};

class Watch {
 public:
  /// `target`: that it is down, unhealthy or silent is the fault itself.
  Watch(const Plan& plan, const LiveRun& live, const PlannedService* target);

  /// Call it after each tick.
  void look();
  /// The fault is over.
  void note_repair() { repaired_ = live_->now(); }

  /// Whether all has been as without faults for a while.
  bool has_recovered() const;
  /// Whether a service has ended for good.
  bool is_hopeless() const { return has_lost_service_ || live_->has_failed(); }
  /// What is not as without faults, as a sentence.
  const std::string& lack() const { return lack_; }
  /// At most one for each service.
  std::vector<Suffering> sufferings() const;
  /// What silence leaves open, each as a sentence with what would decide it.
  std::vector<std::string> doubts() const;
  /// Whether a connection to the target is missing that was there without faults.
  bool lacks_connection() const;

 private:
  void note(const PlannedService& service, Suffering::Kind kind, const std::string& what, Time began);
  void look_at_node(const PlannedService& service, NodeId node);
  void look_at_answers(const PlannedService& service, const PlannedRequest& planned);
  std::string lack_of_node(const PlannedService& service, NodeId node) const;
  std::set<Topic> connections_of(const PlannedService& service) const;
  std::optional<Topic> lost_connection(const PlannedService& client) const;
  std::string doubt_about(const PlannedService& client) const;

  const Plan* plan_;
  const LiveRun* live_;
  const PlannedService* target_;
  Time began_;
  std::optional<Time> repaired_;
  bool has_lost_service_ = false;
  Time lacked_at_{};
  std::string lack_;
  std::map<std::string, std::size_t> answers_seen_;  // by request
  std::map<std::pair<std::string, Suffering::Kind>, Suffering> sufferings_;
};

}  // namespace sim::servers::compose
