// clients.progress: the liveness of the whole system, proxies included, as each client sees it.
//
// Between two successes a client may wait only for the bound. Any single attempt may have bad luck. So an attempt, and the pause
// after a request without success, each count for no more than a share of the bound, however rarely the client asks.
//
// Reads prove nothing about writes, nor writes about reads. So each kind must succeed again, though within no bound.
//
// A client with steps is not judged: it may insist on a server that is gone, or ask for what must be refused.
#include "sim/scenario/judges/progress.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/client_requests.hpp"
#include "sim/scenario/hopeless_clients.hpp"
#include "sim/scenario/judges/group_claim.hpp"
#include "sim/scenario/judges/overtime.hpp"
#include "sim/scenario/step_results.hpp"

namespace sim {

namespace {

// A client that gives up sooner may never see an answer, even if the system sends one.
constexpr Duration kPatience = 300_ms;
// So many attempts in a row do not all fail by chance.
constexpr std::int64_t kAttempts = 8;
// A client that has not asked for so many of its mean pauses has left.
constexpr std::int64_t kMaxPauses = 20;
constexpr const char* kOnlySteps = "it does not judge clients with steps";

/// The time of one client, or of all together, from a request until the next success.
struct Wait {
  std::optional<NodeId> client{};  ///< empty: all clients together
  Time since{};
  Time last_asked{};  ///< when its last request ended; of an open one, now
  Time until{};       ///< the end of what `waited` counts
  Duration waited{};
  std::optional<Time> bound_at{};  ///< when it had lasted for the bound
  bool open = false;               ///< no success has ended it
  bool first = false;              ///< no success of the quiet time came before it
  const char* kind = nullptr;      ///< "read" or "write", if it counts only such requests
};

/// Finds the waits of the quiet time that matter: those that are open, and those that were longer than the bound.
class Waits {
 public:
  Waits(const Scenario& scenario, const World& world, Time quiet, Duration bound, const std::set<NodeId>& hopeless)
      : scenario_(&scenario),
        quiet_(quiet),
        now_(world.now()),
        bound_(bound),
        exact_(scenario.stated_bound(kProgressClaim).has_value()) {
    Requests together;
    std::map<NodeId, Requests> by_client;
    const std::vector<ClientRequest> requests = client_requests(world);
    const bool some_have_steps = has_steps(scenario);
    for (const ClientRequest& request : requests) {
      if (request.ended < quiet || hopeless.contains(request.client)) continue;
      if (some_have_steps && follows_steps(request.client)) continue;
      together.push_back(&request);
      by_client[request.client].push_back(&request);
    }
    asked_ = !together.empty();
    add(together, std::nullopt, true);
    // If some nodes stay broken, a half-isolated node may depose one leader after another. Then one client may wait longer. But
    // each client must get one answer, and all clients together must get answers regularly.
    for (const auto& [client, own] : by_client) {
      if (is_patient(client)) add(own, client, scenario.plan.heals_all(world.seed()));
    }
    add_kinds(together);
    std::ranges::stable_sort(all_, {}, &Wait::since);
  }

  /// By their beginnings.
  const std::vector<Wait>& all() const { return all_; }
  /// Whether any client had a request in the quiet time.
  bool asked() const { return asked_; }

 private:
  using Requests = std::vector<const ClientRequest*>;

  /// nullptr for a node that makes requests without being a client of the scenario.
  const ClientPlan* group_of(NodeId client) const {
    for (const ClientPlan& group : scenario_->clients) {
      if (group.members.front() <= client && client <= group.members.back()) return &group;
    }
    return nullptr;
  }
  bool follows_steps(NodeId client) const {
    const ClientPlan* group = group_of(client);
    return group != nullptr && group->workload.has_steps();
  }
  static Duration attempt_of(const ClientPlan& group) {
    return group.kind->repeats ? group.workload.retry_after : group.workload.give_up_after;
  }
  /// Whether it repeats a request so often, and waits so long, that it must get an answer by itself.
  bool is_patient(NodeId client) const {
    const ClientPlan* group = group_of(client);
    return group == nullptr || (attempt_of(*group) <= bound_ / kAttempts && group->workload.give_up_after >= kPatience);
  }
  /// How much counts of the time for which a request was open.
  Duration counted(NodeId client, Duration open) const {
    const Duration share = bound_ / kAttempts;
    if (exact_ || open <= share) return open;
    const ClientPlan* group = group_of(client);
    if (group == nullptr || attempt_of(*group) <= share) return open;
    const std::int64_t attempts = open.ns / attempt_of(*group).ns;
    return share * attempts + std::min(open - attempt_of(*group) * attempts, share);
  }

  void add(const Requests& requests, std::optional<NodeId> client, bool after_successes) {
    std::vector<Time> successes;
    for (const ClientRequest* request : requests) {
      if (request->succeeded()) successes.push_back(request->ended);
    }
    std::sort(successes.begin(), successes.end());
    const std::size_t judged = after_successes ? successes.size() + 1 : 1;
    auto next = requests.begin();
    for (std::size_t i = 0; i < judged; ++i) {
      const bool open = i == successes.size();
      const Time end = open ? now_ : successes[i];
      const auto begins_later = [&](const ClientRequest* request) { return !open && request->began >= end; };
      const auto after = std::find_if(next, requests.end(), begins_later);
      if (next == after) continue;
      Wait wait = sum_of({next, after}, end, open);
      wait.client = client;
      wait.first = i == 0;
      if (wait.open || wait.bound_at) all_.push_back(wait);
      next = after;
    }
  }

  /// The open wait of each kind, if clients ask for both.
  void add_kinds(const Requests& requests) {
    Requests reads;
    Requests writes;
    for (const ClientRequest* request : requests) (request->is_read ? reads : writes).push_back(request);
    if (reads.empty() || writes.empty()) return;
    add_open(reads, "read");
    add_open(writes, "write");
  }
  void add_open(const Requests& requests, const char* kind) {
    Time succeeded{-1};
    for (const ClientRequest* request : requests) {
      if (request->succeeded()) succeeded = std::max(succeeded, request->ended);
    }
    const auto first = std::ranges::lower_bound(requests, succeeded, {}, &ClientRequest::began);
    if (std::none_of(first, requests.end(), [](const ClientRequest* request) { return !request->succeeded(); })) return;
    Wait wait = sum_of({first, requests.end()}, now_, true);
    wait.first = succeeded < Time{};
    wait.kind = kind;
    all_.push_back(wait);
  }

  /// The pause after the last request counts only if no success ends it.
  Wait sum_of(std::span<const ClientRequest* const> requests, Time end, bool open) const {
    Wait out{.since = std::max(requests.front()->began, quiet_), .open = open};
    for (std::size_t i = 0; i < requests.size(); ++i) {
      const Time from = std::max({out.until, requests[i]->began, quiet_});
      const Time to = std::max(from, std::min(requests[i]->ended, end));
      const Time pause_ends = i + 1 < requests.size() ? requests[i + 1]->began : open ? now_ : to;
      out.last_asked = std::max(out.last_asked, requests[i]->ended);
      out.until = std::clamp(pause_ends, to, to + bound_ / kAttempts);
      const Duration more = counted(requests[i]->client, to - from) + (out.until - to);
      if (!out.bound_at && out.waited + more >= bound_) out.bound_at = out.until - (out.waited + more - bound_);
      out.waited = out.waited + more;
    }
    return out;
  }

  const Scenario* scenario_;
  Time quiet_;
  Time now_;
  Duration bound_;
  bool exact_;  // the scenario states the bound
  bool asked_ = false;
  std::vector<Wait> all_;
};

/// Judges the waits of a finished run. Those that it leaves open go on in a copy of it.
class ProgressJudge {
 public:
  ProgressJudge(const Run& run, const verdicts::Traffic& traffic)
      : run_(run),
        scenario_(run.scenario()),
        world_(run.world()),
        quiet_(run.quiet_from()),
        usual_(scenario_.usual_progress()),
        deadline_(scenario_, scenario_.stated_bound(kProgressClaim)),
        of_kinds_(deadline_),
        bound_(deadline_.bound(usual_)),
        traffic_(traffic) {
    deadline_.be_patient();
    of_kinds_.ask_only_for_recovery();
    for (Deadline* deadline : {&deadline_, &of_kinds_}) deadline->begin_patience(quiet_);
    if (!verdicts::affords_patience(run)) end_patience();
  }

  verdicts::Finding finding() && {
    Waits waits = waits_in(world_);
    if (std::ranges::any_of(waits.all(), [&](const Wait& wait) { return wait.bound_at || is_undecided(wait); })) {
      hopeless_ = hopeless_clients(scenario_, world_, quiet_);
      waits = waits_in(world_);
      restrict_deadlines();
    }
    std::optional<verdicts::Overtime> copy;
    const auto seen = [&]() -> const World& { return copy ? copy->world() : world_; };
    while (true) {
      for (const Wait& wait : waits.all()) {
        if (is_stuck(wait, seen())) return violated_by(wait, seen());
      }
      if (std::ranges::none_of(waits.all(), [&](const Wait& wait) { return goes_on(wait, seen()); })) break;
      if (copy && copy->spent()) return copy->undecided();
      if (!copy) copy.emplace(run_);
      const Time limit = seen().now() + std::max({bound_ / kAttempts, (seen().now() - world_.now()) / 2, 1_ms});
      while (copy->step(limit)) {
      }
      if (copy->is_out_of_patience()) end_patience();
      waits = waits_in(seen());
    }
    return without_violation(waits, seen());
  }

 private:
  Waits waits_in(const World& world) const { return {scenario_, world, quiet_, bound_, hopeless_.clients}; }

  void end_patience() {
    deadline_.end_patience();
    of_kinds_.end_patience();
  }
  void restrict_deadlines() {
    std::vector<std::uint32_t> called;
    for (const ClientPlan& group : scenario_.clients) {
      called.push_back(verdicts::group_of_system(scenario_, group.workload.target));
      for (const std::string& proxies : group.through) called.push_back(verdicts::group_of_system(scenario_, proxies));
    }
    for (Deadline* deadline : {&deadline_, &of_kinds_}) deadline->restrict_to(traffic_.around(scenario_, called));
  }

  /// Waits that begin in the copy are no part of the run.
  bool is_late(const Wait& wait) const { return wait.since <= world_.now() && wait.bound_at; }
  bool is_stuck(const Wait& wait, const World& world) const {
    if (!is_late(wait)) return false;
    const Deadline& deadline = wait.kind != nullptr ? of_kinds_ : deadline_;
    const std::int64_t factor = *wait.bound_at <= world_.now() ? 1 : verdicts::kAfterTheEnd;
    // Patience needs clients that still ask.
    if (wait.open && !goes_on(wait, world)) return deadline.is_past_limit(world, wait.until, wait.waited, usual_, factor);
    return deadline.is_stuck(world, wait.until, wait.waited, usual_, factor);
  }
  /// Most clients have a request open at the end. That is no reason for doubt.
  bool is_undecided(const Wait& wait) const {
    return wait.open && wait.since <= world_.now() && (wait.first || wait.until - wait.since >= bound_ / 4);
  }
  bool goes_on(const Wait& wait, const World& world) const {
    Duration pause{};
    for (const ClientPlan& group : scenario_.clients) pause = std::max({pause, group.workload.think, group.workload.interval});
    const Duration silent = world.now() - wait.last_asked;
    return is_undecided(wait) && (silent <= bound_ || silent / kMaxPauses <= pause);
  }

  verdicts::Failure violated_by(const Wait& wait, const World& seen) const {
    verdicts::Failure out{.kind = verdicts::FailureKind::stuck, .anomaly = "requests do not succeed"};
    out.where.at = std::min(*wait.bound_at, world_.now());
    const CowLog<Observation>& told = world_.observations();
    out.where.event = told.at(told.first()).event;
    for (std::uint64_t i = told.first(); i <= told.last() && told.at(i).at <= out.where.at; ++i) out.where.event = told.at(i).event;
    if (wait.client) out.where.node = scenario_.name_of(*wait.client);
    const bool in_copy = seen.now() > world_.now();
    if (wait.kind != nullptr) out.anomaly = std::string(wait.kind) + "s do not succeed";
    out.what = "no " + std::string(wait.kind != nullptr ? wait.kind : "request") + " of " +
               (wait.client ? out.where.node : "any client") + " succeeded from " + to_text(wait.since) + " to " +
               to_text(in_copy ? check::in_whole_ms(wait.until - Time{}) : *wait.bound_at - Time{});
    out.overdue = {.from = verdicts::Overdue::From::request, .since = quiet_, .bound = bound_};
    if (in_copy)
      out.circumstances.push_back("the run ended at " + to_text(world_.now()) +
                                  ", and a copy of it went on without further faults");
    if (wait.kind == nullptr) verdicts::add_strictness(out, scenario_, kProgressClaim);
    verdicts::add_ailments(out, world_, scenario_);
    return out;
  }

  verdicts::Finding without_violation(const Waits& waits, const World& seen) {
    if (!hopeless_.why.empty()) return verdicts::NotJudged{hopeless_.why};
    if (!waits.asked()) return verdicts::NotJudged{"no client asks in the quiet time"};
    for (const Wait& wait : waits.all()) {
      if (is_undecided(wait) && (wait.bound_at || (!wait.client && wait.kind == nullptr)))
        return verdicts::NotJudged{"clients have stopped asking before a success"};
      if (is_late(wait) && wait.kind == nullptr)
        deadline_.note(seen, {.waited = wait.waited, .usual = usual_, .until = wait.until});
    }
    if (!deadline_.longest()) return verdicts::Holds{};
    return verdicts::Slow{.took = deadline_.longest()->waited, .why = deadline_.why_slow()};
  }

  const Run& run_;
  const Scenario& scenario_;
  const World& world_;
  Time quiet_;
  Duration usual_;
  Deadline deadline_;
  Deadline of_kinds_;
  Duration bound_;
  const verdicts::Traffic& traffic_;
  HopelessClients hopeless_;
};

/// The system of proxies between a group of clients and its servers. Empty: there is none.
std::string proxy_of(const Scenario& scenario, const ClientPlan& group, const SystemPlan& servers) {
  if (!group.through.empty()) return group.through.front();
  for (const SystemPlan& sidecars : scenario.systems) {
    for (const std::string& served : sidecars.beside) {
      const NodeId id = *scenario.find_node(served);
      if (id == group.members.front() || (!servers.members.empty() && id == servers.members.front())) return sidecars.name;
    }
  }
  return {};
}

}  // namespace

void add_clients_behind_proxies(const Scenario& scenario, check::Caveats& caveats) {
  const auto is_served = [](const check::ClaimInfo& claim) { return claim.name == "clients-served"; };
  for (const SystemPlan& system : scenario.systems) {
    if (std::none_of(system.protocol->claims.begin(), system.protocol->claims.end(), is_served)) continue;
    const std::string claim = scenario.claim_name(system, "clients-served");
    if (!scenario.looks_at(claim)) continue;
    for (const ClientPlan& group : scenario.clients) {
      const std::string proxy = group.workload.target == system.name ? proxy_of(scenario, group, system) : "";
      if (proxy.empty()) continue;
      const bool named = std::find(scenario.checks.begin(), scenario.checks.end(), claim) != scenario.checks.end();
      caveats.add_not_checked(
          {.what = claim, .why = "for the clients behind " + proxy + ", which decides what reaches a server", .asked_for = named});
    }
  }
}

std::optional<std::string> progress_cannot_fail(const Scenario& scenario, Time begin, Time end) {
  if (has_only_steps(scenario)) return kOnlySteps;
  if (auto why = cannot_fail(scenario.usual_progress(), end - begin)) return why;
  const auto stays = [&](const ClientPlan& group) {
    return group.workload.until == Duration{} || Time{} + group.workload.until > begin;
  };
  if (std::ranges::any_of(scenario.clients, stays)) return std::nullopt;
  return "no client asks in the quiet time";
}

verdicts::Finding judge_progress(const Run& run, const verdicts::Traffic& traffic) {
  if (has_only_steps(run.scenario())) return verdicts::NotJudged{kOnlySteps};
  if (auto why = cannot_fail(kProgressWithin, run.world().now() - run.quiet_from())) return verdicts::NotJudged{*std::move(why)};
  if (!run.over()) return verdicts::NotJudged{};
  return ProgressJudge(run, traffic).finding();
}

}  // namespace sim
