// clients.progress: the liveness of the whole system, proxies included, as each client sees it.
//
// Between two successes a client may wait in vain only for the bound. It waits in vain while it has a request open that can reach a
// server and has had time to finish. Any other request that does not succeed is one attempt, which may just have had bad luck: it
// counts as a share of the bound. A pause after an attempt counts for no more than that share either.
#include "sim/scenario/progress.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>

#include "sim/scenario/ailments.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/scenario/client_requests.hpp"
#include "sim/scenario/run.hpp"

namespace sim {

namespace {

// A client that gives up sooner may never see an answer, even if the system sends one.
constexpr Duration kPatience = 300_ms;
// So many attempts in a row do not all fail by chance.
constexpr std::int64_t kAttempts = 8;
// Of so many copies of one request, one gets through.
constexpr std::int64_t kRepeats = 4;
// With this mark, a server says that the scenario makes its clients ask for something that does not exist.
constexpr std::string_view kUnservable = "request-cannot-be-served";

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

/// Whether the core or the atlas has left a system without a majority of voters. Both count all its members, but the last ones, as
/// many as its setting "learners" says, do not vote.
bool lacks_voters(const Scenario& scenario, const World& world, const SystemPlan& system) {
  const Value* setting = system.config.find("learners");
  const std::int64_t* learners = setting == nullptr ? nullptr : setting->integer();
  const std::span<const NodeId> members = world.directory().members(system.name);
  if (learners == nullptr || *learners <= 0 || members.empty()) return false;
  const auto voters = members.first(members.size() - std::min(static_cast<std::size_t>(*learners), members.size() - 1));
  std::set<NodeId> core;
  std::set<NodeId> damaged;
  for (std::uint32_t number = 0; number < world.faults(); ++number) {
    const Fault& fault = world.fault(number);
    const std::span<const NodeId> hit = world.fault_hit(number);
    const bool destructive = fault.wipe || (fault.kind == FaultKind::disk && destroys(fault.effect));
    if (fault.kind == FaultKind::core) core.insert(hit.begin(), hit.end());
    if (destructive && !scenario.plan.atlas.empty()) damaged.insert(hit.begin(), hit.end());
  }
  std::vector<NodeId> healed;
  std::ranges::copy_if(members, std::back_inserter(healed), [&](NodeId id) { return core.contains(id); });
  const auto works = [&](NodeId id) {
    const auto in_touch = [&](NodeId other) { return world.in_touch(id, other); };
    return !damaged.contains(id) && (core.contains(id) || std::ranges::all_of(healed, in_touch));
  };
  return static_cast<std::size_t>(std::ranges::count_if(voters, works)) <= voters.size() / 2;
}

/// One client, and what the claim may expect for it.
struct Asker {
  const ClientPlan* group = nullptr;
  bool retries = false;                          ///< it sends a request again so often that a lost message does not matter
  bool patient = false;                          ///< it also waits long enough for an answer to be expected
  bool cut_off = false;                          ///< the scenario gives it no working link to its servers
  Time lossless_from{};                          ///< from then on, no message of a new request is lost
  Duration needs{};                              ///< the time that a request may take without being late
  bool awaits_work = false;                      ///< it calls a service, whose single requests may take far longer than most
  std::vector<const ClientRequest*> requests{};  ///< those that were open in the quiet time
};

/// A time in which a client waits in vain. It is empty for a request that counts as one attempt.
struct Wait {
  Time from{};
  Time to{};
};

/// A client that waited for too long.
struct Stall {
  std::optional<NodeId> client;  // empty: all clients together
  Time since{};
  Time until{};  // when it had waited for the bound
};

/// Looks for the first stall in the requests of a run.
class Askers {
 public:
  /// `last_fault`: when a fault last began or ended.
  Askers(const Scenario& scenario, const World& world, Time quiet, std::optional<Time> last_fault)
      : scenario_(&scenario),
        quiet_(quiet),
        now_(world.now()),
        within_(scenario.bound_of("clients.progress", kProgressWithin)),
        healed_(scenario.plan.cores.empty()),
        requests_(client_requests(world)) {
    const bool lossy = world.network().greatest_loss() > Ratio{} || scenario.network.corrupt > Ratio{} || !healed_;
    const Time after_faults = last_fault ? *last_fault + 1_ns : Time{};
    for (const ClientPlan& group : scenario.clients) {
      for (const NodeId client : group.members) {
        Asker& asker = all_[client];
        asker.group = &group;
        asker.retries = group.workload.retry_after <= within_ / kAttempts;
        asker.patient = asker.retries && group.workload.give_up_after >= kPatience;
        asker.cut_off = is_cut_off(world, client, group);
        asker.lossless_from = lossy ? now_ : std::min(after_faults, quiet);
      }
    }
    for (const ClientRequest& request : requests_) {
      if (request.ended < quiet) continue;
      Asker& asker = asker_of(request.client);
      if (asker.cut_off) continue;
      asker.requests.push_back(&request);
      together_.push_back(&request);
    }
  }
  Askers(const Askers&) = delete;
  Askers& operator=(const Askers&) = delete;

  /// Finds out how long requests take. Until then, each is late at once. Returns the longest such time.
  Duration allow_time_to_finish(const World& world) {
    Duration longest{};
    for (std::size_t i = 0; i < scenario_->clients.size(); ++i) {
      const ClientPlan& group = scenario_->clients[i];
      const Duration needs = time_to_finish(requests_, group).value_or(Duration{});
      for (const NodeId client : group.members) all_[client].needs = needs;
      longest = std::max(longest, needs);
      if (needs > Duration{} || !gave_up(group)) continue;
      const Duration patience = group.workload.give_up_after;
      Duration takes = round_trip(world, group);
      if (takes < patience) takes = time_if_clients_wait(*scenario_, world.seed(), i).value_or(Duration{});
      if (takes == Duration{}) continue;
      const std::string fastest = ", and the fastest answer takes " + to_text(takes);
      if (takes >= patience) {
        excuse(group, "gives up after " + to_text(patience) + fastest + R"(: raise its "give_up_after")");
      } else {
        excuse(group, "drops an attempt after " + to_text(group.workload.retry_after) + fastest + R"(: raise its "retry_after")");
      }
    }
    return longest;
  }
  /// A service works on a request for as long as its settings say, and refuses what they forbid. Neither is a stall. `services`
  /// are the systems to which calls were told as spans. Returns why this may hide a stall, or "" if no client calls one.
  std::string allow_for_services(const Run& run, const std::vector<std::string>& services) {
    bool any = false;
    for (auto& [client, asker] : all_) {
      const bool has_succeeded = asker.needs > Duration{};
      asker.awaits_work = has_succeeded && std::ranges::count(services, asker.group->workload.target) > 0;
      any = any || asker.awaits_work;
    }
    if (!any) return {};
    if (!first_stall()) return "single requests take longer than its bound of " + to_text(within_);
    const auto failed = [](const ClientRequest* request) { return request->outcome == check::Outcome::fail; };
    const std::set<EventId> refusals = std::ranges::any_of(together_, failed) ? refusals_in(run) : std::set<EventId>();
    const auto refused = [&](const ClientRequest* request) {
      return failed(request) && all_.at(request->client).awaits_work && refusals.contains(request->event);
    };
    std::erase_if(together_, refused);
    for (auto& [client, asker] : all_) std::erase_if(asker.requests, refused);
    return "rate limits or business rules refuse all requests for longer than its bound of " + to_text(within_);
  }
  void excuse_unservable(const World& world) {
    for (const Mark& mark : world.marks()) {
      if (mark.name != kUnservable) continue;
      const std::string& system = world.directory().systems[mark.system].name;
      for (const ClientPlan& group : scenario_->clients) {
        if (group.workload.target == system)
          excuse(group, "calls " + system + ", which is asked for something that does not exist");
      }
    }
  }
  void excuse_without_voters(const World& world) {
    for (const SystemPlan& system : scenario_->systems) {
      if (!lacks_voters(*scenario_, world, system)) continue;
      for (const ClientPlan& group : scenario_->clients) {
        if (group.workload.target == system.name)
          excuse(group, "calls " + system.name + ", whose working majority has learners, and too few voters");
      }
    }
  }

  std::optional<Stall> first_stall() const {
    std::optional<Stall> out = stall_in(together_, std::nullopt);
    for (const auto& [client, asker] : all_) {
      const std::optional<Stall> own = asker.patient ? stall_in(asker.requests, client) : std::nullopt;
      if (own && (!out || own->since < out->since)) out = own;
    }
    return out;
  }
  /// Whether a client got an answer in the quiet time, and so did every patient client that asked in it and has not left.
  bool all_answered() const {
    return answered(together_) && std::all_of(all_.begin(), all_.end(), [&](const auto& entry) {
             const Asker& asker = entry.second;
             const bool here = asker.group == nullptr || asking(asker.group->workload, now_ - 1_ns, now_) > Duration{};
             return answered(asker.requests) || asker.requests.empty() || !asker.patient || !here;
           });
  }
  /// Why a group of clients is not judged; empty: all are.
  const std::string& excuse() const { return excuse_; }

 private:
  using Requests = std::vector<const ClientRequest*>;

  static bool answered(const Requests& requests) {
    return std::any_of(requests.begin(), requests.end(), [](const ClientRequest* request) { return request->succeeded(); });
  }
  /// The nodes to which a group's requests go first.
  static std::span<const NodeId> first_hops(const World& world, const ClientPlan& group) {
    return world.directory().members(group.through.empty() ? group.workload.target : group.through.front());
  }
  /// The usual time to the nearest of them and back.
  static Duration round_trip(const World& world, const ClientPlan& group) {
    const Network& network = world.network();
    const NodeId client = group.members.front();
    std::optional<Duration> least;
    for (const NodeId server : first_hops(world, group)) {
      const Duration both = network.link(client, server).latency.usual() + network.link(server, client).latency.usual();
      least = std::min(both, least.value_or(both));
    }
    return least.value_or(Duration{});
  }
  static bool is_cut_off(const World& world, NodeId client, const ClientPlan& group) {
    if (world.network().greatest_loss() < Ratio::one()) return false;
    const auto servers = first_hops(world, group);
    const auto dead = [&](NodeId server) {
      return std::max(world.network().link(client, server).loss, world.network().link(server, client).loss) >= Ratio::one();
    };
    return !servers.empty() && std::all_of(servers.begin(), servers.end(), dead);
  }

  /// A node that makes requests without being a client of the scenario has no settings that excuse it.
  Asker& asker_of(NodeId client) { return all_.try_emplace(client, Asker{.retries = true, .patient = true}).first->second; }
  bool gave_up(const ClientPlan& group) const {
    return std::any_of(together_.begin(), together_.end(), [&](const ClientRequest* request) {
      // A transaction that is given up before its commit has failed for certain.
      const bool timed_out = request->ended - request->began >= group.workload.give_up_after;
      return (timed_out || request->outcome == check::Outcome::info) && all_.at(request->client).group == &group;
    });
  }
  void excuse(const ClientPlan& group, const std::string& why) {
    std::erase_if(together_, [&](const ClientRequest* request) { return all_.at(request->client).group == &group; });
    for (const NodeId client : group.members) all_[client].requests.clear();
    excuse_ = scenario_->name_of(group.members.front()) + " " + why;
  }

  /// Empty: the request is no evidence of a stall.
  std::optional<Wait> wait_of(const ClientRequest& request) const {
    const Asker& asker = all_.at(request.client);
    const Time from = std::max(request.began, quiet_);
    const bool late = request.ended - request.began > asker.needs;
    const bool repeated = asker.group != nullptr && (request.ended - from) / kRepeats >= asker.group->workload.retry_after;
    const bool arrives = asker.retries || repeated || request.began >= asker.lossless_from;
    if (request.succeeded()) {
      const Time overdue_until = request.ended - asker.needs;
      return arrives && overdue_until > from ? std::optional(Wait{.from = from, .to = overdue_until}) : std::nullopt;
    }
    if (!late && !request.outcome) return std::nullopt;
    return Wait{.from = from, .to = late && arrives ? request.ended : from};
  }

  /// Whether a service may just have had long work with it.
  bool may_be_work(const ClientRequest& request) const {
    const Asker& asker = all_.at(request.client);
    return asker.awaits_work && request.began >= asker.lossless_from && (request.succeeded() || !request.outcome);
  }

  /// The first stall of one client, or of all together.
  std::optional<Stall> stall_in(const Requests& requests, std::optional<NodeId> client) const {
    std::vector<Time> successes;
    for (const ClientRequest* request : requests) {
      if (request->succeeded()) successes.push_back(request->ended);
    }
    std::sort(successes.begin(), successes.end());
    // If some nodes stay broken, a half-isolated node may depose one leader after another. Then one client may wait longer. But
    // each client must get one answer, and all clients together must get answers regularly.
    const std::size_t judged = client && !healed_ ? 1 : successes.size() + 1;
    auto next = requests.begin();
    std::vector<Wait> waits;
    for (std::size_t i = 0; i < judged; ++i) {
      const bool last = i == successes.size();
      const Time end = last ? now_ : successes[i];
      waits.clear();
      const auto after = std::find_if(next, requests.end(), [&](const ClientRequest* request) { return request->began >= end; });
      const auto is_long_work = [&](const ClientRequest* request) { return may_be_work(*request) && wait_of(*request); };
      const bool by_chance = std::count_if(next, after, is_long_work) < kAttempts;
      for (; next != after; ++next) {
        if (by_chance && may_be_work(**next)) continue;
        if (const auto wait = wait_of(**next)) waits.push_back({.from = wait->from, .to = std::min(wait->to, end)});
      }
      const std::optional<Time> until = bound_reached(waits, last);
      if (until && asked_for(client, waits.front().from, end) >= within_)
        return Stall{.client = client, .since = waits.front().from, .until = *until};
    }
    return std::nullopt;
  }

  /// When these waits add up to the bound. The pause after the last one counts only if no success ends it.
  std::optional<Time> bound_reached(const std::vector<Wait>& waits, bool without_end) const {
    Duration left = within_;
    Time counted{};  // the time up to here is in the sum
    for (std::size_t i = 0; i < waits.size(); ++i) {
      const Time pause_ends = i + 1 < waits.size() ? waits[i + 1].from : without_end ? now_ : waits[i].to;
      const Time to = std::max(counted, waits[i].to);
      const Time from = std::max(counted, waits[i].from);
      counted = std::clamp(pause_ends, to, to + within_ / kAttempts);
      if (counted - from >= left) return from + left;
      left = left - (counted - from);
    }
    return std::nullopt;
  }

  /// The part of that time in which the scenario lets the client send requests; or the most of any client.
  Duration asked_for(std::optional<NodeId> client, Time begin, Time end) const {
    if (client && all_.at(*client).group != nullptr) return asking(all_.at(*client).group->workload, begin, end);
    Duration longest{};
    for (const ClientPlan& group : scenario_->clients) longest = std::max(longest, asking(group.workload, begin, end));
    return longest;
  }

  const Scenario* scenario_;
  Time quiet_;
  Time now_;
  Duration within_;
  bool healed_;  // all nodes are healed, not only a core
  std::vector<ClientRequest> requests_;
  std::map<NodeId, Asker> all_;
  Requests together_;  // those of all askers
  std::string excuse_;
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
  const std::optional<Time> last_fault = faults_.empty() ? std::nullopt : std::optional(faults_.back().at);
  Askers askers(*scenario_, world_, quiet_from_, last_fault);
  std::optional<Stall> stall = askers.first_stall();
  if (!stall) {
    if (askers.all_answered()) out.status = ClaimStatus::holds;
    return out;
  }
  // Most runs have no stall even if requests are allowed no time, and need not pay for finding out how much they need.
  askers.excuse_unservable(world_);
  askers.excuse_without_voters(world_);
  const Duration needs = askers.allow_time_to_finish(world_);
  const std::string of_services = askers.first_stall() ? askers.allow_for_services(*this, requests_.callees()) : "";
  stall = askers.first_stall();
  if (!stall) {
    const Duration bound = scenario_->bound_of("clients.progress", kProgressWithin);
    out.message = of_services.empty() ? askers.excuse() : of_services;
    if (out.message.empty())
      out.message = "its bound is " + to_text(bound) + ", and a request may take " + to_text(needs) + " without any stall";
    return out;
  }
  out.status = ClaimStatus::violated;
  out.at = stall->until;
  const CowLog<Observation>& seen = world_.observations();
  for (std::uint64_t i = seen.first(); i <= seen.last() && seen.at(i).at <= out.at; ++i) out.event = seen.at(i).event;
  if (stall->client) out.node = scenario_->name_of(*stall->client);
  out.message = "quiet time began at " + to_text(quiet_from_) + ", but no request of " + (stall->client ? out.node : "any client") +
                " succeeded from " + to_text(stall->since) + " to " + to_text(out.at) + "; " + ailments_text(world_, *scenario_);
  return out;
}

}  // namespace sim
