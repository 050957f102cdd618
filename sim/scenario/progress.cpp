// clients.progress: the liveness of the whole system, as each client sees it.
#include <algorithm>
#include <iterator>
#include <map>
#include <optional>

#include "sim/scenario/ailments.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/client_end.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

namespace {

/// One client, with its observations so far.
struct Asker {
  std::uint64_t open = 0;     // number of operations without an end
  std::optional<Time> since;  // in the quiet time: it has asked since then without success
  bool answered = false;      // it got an answer in the quiet time
  bool patient = true;        // it waits long enough for an answer to be expected
  const check::Workload* workload = nullptr;
};

// A client that gives up sooner may never see an answer, even if the system sends one.
constexpr Duration kPatience = 300_ms;

/// Clients that replay ask from their first to their last arrival in that time: a recording may be silent for long.
Duration asking(const std::vector<check::Arrival>& arrivals, Time begin, Time end) {
  const auto before = [](const check::Arrival& arrival, Time time) { return arrival.at < time; };
  const auto first = std::lower_bound(arrivals.begin(), arrivals.end(), begin, before);
  const auto last = std::lower_bound(first, arrivals.end(), end, before);
  return first == last ? Duration{} : std::prev(last)->at - first->at;
}

/// The part of that time in which clients send requests. Before they come and after they leave, they need no answers.
Duration asking(const check::Workload& workload, Time begin, Time end) {
  if (workload.steady()) return end - begin;
  Duration out{};
  begin = std::max(begin, Time{} + workload.from);
  if (workload.until > Duration{}) end = std::min(end, Time{} + workload.until);
  if (workload.arrivals) return asking(workload.arrivals.recording->arrivals, begin, end);
  while (begin < end) {
    const auto next = workload.rate.upper_bound(begin - Time{});
    const Time stop = next == workload.rate.end() ? end : std::min(end, Time{} + next->first);
    const bool silent = next != workload.rate.begin() && std::prev(next)->second == Ratio{};
    if (!silent) out = out + (stop - begin);
    begin = stop;
  }
  return out;
}

/// A client that waited for too long.
struct Stall {
  std::optional<NodeId> client;  // empty: all clients together
  Time since{};
};

/// Reads the observations of clients in their order, and keeps the first stall.
class Askers {
 public:
  Askers(const Scenario& scenario, Time stop)
      : clients_(&scenario.clients),
        stop_(stop),
        within_(scenario.bound_of("clients.progress", kProgressWithin)),
        healed_(scenario.plan.cores.empty()) {
    for (const ClientPlan& group : scenario.clients) {
      for (const NodeId client : group.members) {
        // A client that sends each request only once may lose three in a row.
        const bool often = group.workload.retry_after * 8 <= within_;
        all_[client].patient = often && group.workload.give_up_after >= kPatience;
        all_[client].workload = &group.workload;
      }
    }
  }

  void read(const Observation& o) {
    const std::optional<End> end = end_of(o.what);
    if (!end) return;
    if (o.at >= stop_) begin_quiet();
    Asker& asker = all_[o.node];
    if (end->begins) {
      ++asker.open;
      for (Asker* it : {&asker, &together_}) {
        if (quiet_ && !it->since) it->since = o.at;
      }
      return;
    }
    --asker.open;
    if (!quiet_ || end->outcome != check::Outcome::ok) return;
    look_at(o.node, asker, o.at);
    look_at(std::nullopt, together_, o.at);
    for (Asker* it : {&asker, &together_}) {
      it->since.reset();
      it->answered = true;
    }
  }
  void close(Time now) {
    begin_quiet();
    look_at(std::nullopt, together_, now);
    for (auto& [client, asker] : all_) {
      look_at(client, asker, now);
      const bool here = asker.workload == nullptr || asking(*asker.workload, now - 1_ns, now) > Duration{};
      if (!here) asker.since.reset();
    }
  }

  const std::optional<Stall>& stall() const { return stall_; }
  /// Whether a client got an answer in the quiet time, and so did every patient client that asked in it.
  bool all_answered() const {
    return together_.answered && std::all_of(all_.begin(), all_.end(), [](const auto& a) {
             return a.second.answered || !a.second.since || !a.second.patient;
           });
  }

 private:
  // For operations that began earlier, the waiting time counts from the moment when faults stopped.
  void begin_quiet() {
    if (quiet_) return;
    quiet_ = true;
    for (auto& [client, asker] : all_) {
      if (asker.open > 0) asker.since = together_.since = stop_;
    }
  }
  // If some nodes stay broken, a half-isolated node may depose one leader after another. Then one client may wait longer. But
  // each client must get one answer, and all clients together must get answers regularly.
  void look_at(std::optional<NodeId> client, const Asker& asker, Time now) {
    const bool excused = client && (!asker.patient || (!healed_ && asker.answered));
    const bool late = asker.since && asked_for(asker, now) >= within_;
    if (late && !excused && (!stall_ || *asker.since < stall_->since)) stall_ = Stall{client, *asker.since};
  }

  /// How long it has sent requests since the last success.
  Duration asked_for(const Asker& asker, Time now) const {
    if (asker.workload != nullptr) return asking(*asker.workload, *asker.since, now);
    Duration longest{};
    for (const ClientPlan& group : *clients_) longest = std::max(longest, asking(group.workload, *asker.since, now));
    return longest;
  }

  const std::vector<ClientPlan>* clients_;
  Time stop_;
  Duration within_;
  bool healed_;  // all nodes are healed, not only a core
  bool quiet_ = false;
  std::map<NodeId, Asker> all_;
  Asker together_;  // all clients as one; its `open` is not used
  std::optional<Stall> stall_;
};

}  // namespace

std::optional<std::string> progress_cannot_fail(const Scenario& scenario, Time begin, Time end) {
  const Duration bound = scenario.bound_of("clients.progress", kProgressWithin);
  if (auto why = cannot_fail(bound, end - begin)) return why;
  Duration longest{};
  for (const ClientPlan& group : scenario.clients) longest = std::max(longest, asking(group.workload, begin, end));
  if (longest >= bound) return std::nullopt;
  return "its bound is " + to_text(bound) + ", and clients ask for only " + to_text(longest) + " of the quiet time";
}

ClaimReport Run::progress() const {
  ClaimReport out{"clients.progress", "eventually", ClaimStatus::not_judged, {}, {}, {}, {}};
  if (auto why = progress_cannot_fail(*scenario_, quiet_from_, world_.now())) {
    out.message = *std::move(why);
    return out;
  }
  Askers askers(*scenario_, quiet_from_);
  const CowLog<Observation>& seen = world_.observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) askers.read(seen.at(i));
  askers.close(world_.now());
  const std::optional<Stall>& stall = askers.stall();
  if (!stall) {
    if (askers.all_answered()) out.status = ClaimStatus::holds;
    return out;
  }
  out.status = ClaimStatus::violated;
  out.at = stall->since + scenario_->bound_of("clients.progress", kProgressWithin);
  for (std::uint64_t i = seen.first(); i <= seen.last() && seen.at(i).at <= out.at; ++i) out.event = seen.at(i).event;
  if (stall->client) out.node = scenario_->node_names[index(*stall->client)];
  out.message = "quiet time began at " + to_text(quiet_from_) + ", but no request of " + (stall->client ? out.node : "any client") +
                " succeeded from " + to_text(stall->since) + " to " + to_text(out.at) + "; " + ailments_text(world_, *scenario_);
  return out;
}

}  // namespace sim
