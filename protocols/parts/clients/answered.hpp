// A claim about clients of any kind: in quiet times, a patient client gets an answer to every request.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "sim/check/spec.hpp"

namespace protocols::clients {

/// Must come true within `kWithin` after faults stopped; name that time in Spec::eventually. `Client` is a sim::Script whose
/// program has a `workload`, and whose State counts requests as `asked`, `answered` and `given_up`.
///
/// It checks requests that are made at least kGrace after faults stopped, because before that systems may still be recovering. It
/// counts clients that ask at least once a second, and that send a request eight times or more within kPatience.
template <class Client>
class EveryoneIsAnswered {
 public:
  static constexpr sim::Duration kWithin{5'000'000'000};
  static constexpr sim::Duration kGrace{2'000'000'000};
  static constexpr sim::Duration kPatience{1'600'000'000};

  template <class N>
  sim::check::Violation operator()(const sim::check::Cluster<N>& cluster, sim::NodeId) {
    if (!since_) begin(cluster);
    for (auto& [id, asked] : asked_) {
      if (!cluster.up(id)) continue;
      const auto& state = cluster.template other<Client>(id)->state();
      if (late_ && late_->client == id && state.answered > late_->answered) late_.reset();  // late by chance, but not lost
      if (state.asked != asked.requests) asked = {state.asked, cluster.now()};
      const bool waits = state.asked != state.answered + state.given_up;
      if (!late_ && waits && asked.last >= *since_ + kGrace && cluster.now() >= asked.last + kPatience)
        late_ = Late{id, state.answered, asked.last};
    }
    if (late_) return cluster.name(late_->client) + " has no answer to its request of " + sim::to_text(late_->at);
    if (!asked_.empty() && cluster.now() < *since_ + kJudged) return "clients still ask";
    return {};
  }

 private:
  // These clients have an event at least once a second. So the first look comes at most a second after faults stopped, and the
  // last one before the time is over.
  static constexpr sim::Duration kJudged{3'900'000'000};
  struct Asked {
    std::uint64_t requests = 0;
    sim::Time last{};  ///< time of its latest request
  };

  template <class N>
  void begin(const sim::check::Cluster<N>& cluster) {
    since_ = cluster.now();
    for (const sim::NodeId id : cluster.members("clients")) {
      const Client* client = cluster.up(id) ? cluster.template other<Client>(id) : nullptr;
      if (client == nullptr || client->done()) continue;
      const sim::check::Workload& w = client->program().workload;
      const auto targets = cluster.members(w.target);
      if (targets.empty() || targets.front() != cluster.members().front()) continue;  // another system's client
      if (w.has_steps()) continue;
      if (w.think > sim::Duration{1'000'000'000} || w.retry_after * 8 > kPatience || w.give_up_after < kPatience) continue;
      asked_[id] = {client->state().asked, cluster.now()};
    }
  }

  std::optional<sim::Time> since_;  // about the time when faults stopped; empty before the first look
  std::map<sim::NodeId, Asked> asked_;
  struct Late {
    sim::NodeId client{};
    std::uint64_t answered = 0;  ///< its number of answers then
    sim::Time at{};              ///< time of the request
  };
  std::optional<Late> late_;  // the first client that waited for too long and has had no answer since
};

}  // namespace protocols::clients
