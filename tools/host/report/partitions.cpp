#include "tools/host/report/partitions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/consistency/question.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/running.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kMostServers = 1000;  // all pairs of servers are compared
constexpr std::size_t kMostPeriods = 10'000;
constexpr std::size_t kLine = 76;

/// Whether a node runs without a fault of its own.
bool sound(const World& world, NodeId id) { return world.in_touch(id, id); }

bool has_partition(const World& world) {
  for (std::uint32_t i = 0; i < world.faults(); ++i) {
    if (world.fault(i).kind == FaultKind::partition && !world.ailed_by(i).empty()) return true;
  }
  return false;
}

/// Servers that reach each other, directly or through others.
std::vector<PartitionSide> groups_of(const World& world, std::vector<NodeId> servers) {
  std::erase_if(servers, [&](NodeId id) { return !sound(world, id); });
  std::vector<PartitionSide> out;
  while (!servers.empty()) {
    std::vector<NodeId> group{servers.front()};
    servers.erase(servers.begin());
    for (std::size_t i = 0; i < group.size(); ++i) {
      const auto far =
          std::stable_partition(servers.begin(), servers.end(), [&](NodeId id) { return world.in_touch(group[i], id); });
      group.insert(group.end(), servers.begin(), far);
      servers.erase(servers.begin(), far);
    }
    std::sort(group.begin(), group.end());
    out.push_back({std::move(group), {}});
  }
  return out;
}

/// Adds a client to the only side that it reaches. False: it reaches several sides, or none.
bool take_side(const World& world, std::vector<PartitionSide>& sides, NodeId client) {
  PartitionSide* own = nullptr;
  for (PartitionSide& side : sides) {
    if (std::none_of(side.servers.begin(), side.servers.end(), [&](NodeId id) { return world.in_touch(client, id); })) continue;
    if (own != nullptr) return false;
    own = &side;
  }
  if (own != nullptr) own->clients.push_back(client);
  return own != nullptr;
}

bool calls(const ClientPlan& group, const SystemPlan& system) {
  return group.workload.target == system.name && group.workload.kind != check::WorkloadKind::own;
}

/// The sides of a store and of its clients. Empty: not both are divided.
std::vector<PartitionSide> sides_of(const Run& run, const SystemPlan& system) {
  if (system.members.size() > kMostServers || !has_partition(run.world())) return {};
  std::vector<PartitionSide> sides = groups_of(run.world(), system.members);
  if (sides.size() < 2) return {};
  bool any = false;
  for (const ClientPlan& group : run.scenario().clients) {
    if (!calls(group, system)) continue;
    for (const NodeId client : group.members) any = take_side(run.world(), sides, client) || any;
  }
  return any ? sides : std::vector<PartitionSide>{};
}

/// Whether both are the same partition. Their counts do not matter.
bool alike(const std::vector<PartitionSide>& a, const std::vector<PartitionSide>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const PartitionSide& x, const PartitionSide& y) {
    return x.servers == y.servers && x.clients == y.clients;
  });
}

Answers total(const PartitionSide& side) {
  return {side.reads.asked + side.changes.asked, side.reads.answered + side.changes.answered};
}

std::string side_names(const Scenario& scenario, const std::vector<NodeId>& nodes) {
  constexpr std::size_t most = 6;
  std::string out;
  for (std::size_t i = 0; i < nodes.size() && i < most; ++i) out += (i == 0 ? "" : " ") + scenario.name_of(nodes[i]);
  return out + (nodes.size() > most ? fmt::format(" and {} more", nodes.size() - most) : "");
}

std::string percentage(std::uint64_t part, std::uint64_t whole) {
  return fmt::format("{:.1f}", 100.0 * static_cast<double>(part) / static_cast<double>(whole));
}

/// "  yield 100.0 %, harvest 38.2 %". Without an answer, there is no harvest.
std::string shares_text(const PartitionSide& side) {
  const Answers all = total(side);
  if (all.asked == 0) return {};
  std::string out = "  yield " + percentage(all.answered, all.asked) + " %";
  if (side.harvest.reads > 0) out += ", harvest " + percentage(side.harvest.complete, side.harvest.reads) + " %";
  return out;
}

/// "n1 n2, for c1 c2: 0 of 98 reads, 0 of 101 changes".
std::string side_text(const Scenario& scenario, const PartitionSide& side) {
  if (side.clients.empty()) return side_names(scenario, side.servers) + ": no clients";
  return fmt::format("{}, for {}: {} of {} reads, {} of {} changes", side_names(scenario, side.servers),
                     side_names(scenario, side.clients), grouped(side.reads.answered), grouped(side.reads.asked),
                     grouped(side.changes.answered), grouped(side.changes.asked));
}

/// Follows the changes of each key, and says whether a read got the newest one. An event has a number, in the order of the history.
class Newest {
 public:
  /// The newest confirmed change of a key had begun here. 0: there was none.
  std::uint64_t begun(std::uint32_t key) { return keys_[key].newest; }

  void changes(const check::Invoked& asked) { written(asked) = kOpen; }
  void changed(const check::Invoked& asked, const check::Returned& returned, std::uint64_t began, std::uint64_t now) {
    if (returned.outcome == check::Outcome::info) return;  // it may still happen
    const bool done = returned.outcome == check::Outcome::ok && (asked.function != check::Function::cas || returned.found);
    written(asked) = done ? now : 0;
    if (done) keys_[asked.key].newest = std::max(keys_[asked.key].newest, began);
  }
  /// Whether the value of this answer is not older than the change that had begun at `newest`. Empty: nobody wrote this value as a
  /// whole, because of appends.
  std::optional<bool> has(const check::Returned& returned, std::uint32_t key, std::uint64_t newest) const {
    const Key& k = keys_.at(key);
    if (!returned.found) return k.deleted >= newest;
    const auto at = k.values.find(returned.value);
    return at == k.values.end() ? std::nullopt : std::optional(at->second >= newest);
  }

 private:
  static constexpr std::uint64_t kOpen = ~std::uint64_t{0};  // nobody knows when it happens
  struct Key {
    std::map<std::string, std::uint64_t> values;  // when the write of each value ended
    std::uint64_t deleted = 0;                    // when the last deletion ended
    std::uint64_t newest = 0;
  };
  std::uint64_t& written(const check::Invoked& asked) {
    Key& key = keys_[asked.key];
    return asked.function == check::Function::erase ? key.deleted : key.values[asked.value];
  }

  std::map<std::uint32_t, Key> keys_;
};

/// Counts the requests of a history.
class Requests {
 public:
  void begin(const check::Invoked& asked, std::uint64_t n, std::size_t system, std::vector<PartitionSide*> sides) {
    Newest& data = newest_[system];
    const bool reads = asked.function == check::Function::read;
    for (PartitionSide* side : sides) ++(reads ? side->reads : side->changes).asked;
    if (!reads) data.changes(asked);
    open_[asked.process] = {system, &asked, n, data.begun(asked.key), std::move(sides)};
  }
  void end(const check::Returned& returned, std::uint64_t n) {
    const auto at = open_.find(returned.process);
    if (at == open_.end()) return;
    const Request request = std::move(at->second);
    open_.erase(at);
    Newest& data = newest_[request.system];
    const bool reads = request.asked->function == check::Function::read;
    if (!reads) data.changed(*request.asked, returned, request.began, n);
    if (returned.outcome != check::Outcome::ok) return;
    const auto complete = reads ? data.has(returned, request.asked->key, request.newest) : std::nullopt;
    for (PartitionSide* side : request.sides) {
      ++(reads ? side->reads : side->changes).answered;
      side->harvest = side->harvest + Harvest{complete ? 1U : 0U, complete.value_or(false) ? 1U : 0U};
    }
  }

 private:
  struct Request {
    std::size_t system = 0;
    const check::Invoked* asked = nullptr;
    std::uint64_t began = 0;
    std::uint64_t newest = 0;             // when the newest change that was confirmed then had begun
    std::vector<PartitionSide*> sides{};  // on which it counts
  };
  std::map<std::uint64_t, Request> open_;  // by process
  std::map<std::size_t, Newest> newest_;   // by system
};

/// What the store gave up.
std::string outcome(const Answers& all, ClaimStatus order) {
  const bool refused = all.answered < all.asked;
  if (all.asked == 0) return "not judged: clients were more patient than the partition was long";
  if (order == ClaimStatus::violated) return refused ? "neither consistent nor available" : "available, not consistent";
  if (order != ClaimStatus::holds) return refused ? "not available" : "available";
  // By the theorem, it cannot be both if a read on one side came after a change on the other side.
  return refused ? "consistent, not available" : "not tested: no side needed a change of the other side";
}

Value lines(const std::string& text) {
  Value::List out;
  const std::string broken = wrapped(text, kLine, 0);
  for (std::size_t begin = 0; begin <= broken.size();) {
    const std::size_t end = std::min(broken.find('\n', begin), broken.size());
    out.emplace_back(broken.substr(begin, end - begin));
    begin = end + 1;
  }
  return out;
}

}  // namespace

ClaimReport order_of(const Run& run, const SystemPlan& system, const Report& report) {
  const std::string name = run.scenario().claim_name(system, "linearizable-kv");
  const auto judged = std::find_if(report.claims.begin(), report.claims.end(), [&](const auto& c) { return c.name == name; });
  if (judged != report.claims.end()) return *judged;
  const auto question = *check::question_named("linearizable-kv");
  constexpr check::Limits limits{.steps = 20'000'000, .bytes = std::size_t{64} << 20U, .core_steps = 100'000};
  const auto broken = [&](std::uint64_t last) {
    const EventId until = run.world().observations().at(last).event;
    auto found = check::judge(question, run.history(system.name, {}, until), limits);
    return found && found->verdict == check::Verdict::invalid ? std::optional(std::move(found->explanation)) : std::nullopt;
  };
  const auto all = check::judge(question, run.history(system.name), limits);
  ClaimReport out{name, "history", ClaimStatus::undecided, {}, {}, {}, {}};
  if (!all || all->verdict == check::Verdict::undecided) return out;
  if (all->verdict == check::Verdict::valid) {
    out.status = ClaimStatus::holds;
    return out;
  }
  // The shortest broken beginning is the easiest to understand. A broken history stays broken when operations are added.
  out.status = ClaimStatus::violated;
  out.message = all->explanation;
  std::uint64_t sound = run.world().observations().first();
  std::uint64_t last = run.world().observations().last();
  while (sound + 1 < last) {
    const std::uint64_t middle = sound + (last - sound) / 2;
    if (auto why = broken(middle)) {
      out.message = *std::move(why);
      last = middle;
    } else {
      sound = middle;
    }
  }
  return out;
}

void PartitionLog::look(const Run& run) {
  const std::vector<SystemPlan>& systems = run.scenario().systems;
  for (std::size_t i = 0; i < systems.size(); ++i) {
    std::vector<PartitionSide> sides = sides_of(run, systems[i]);
    const auto last = std::find_if(periods_.rbegin(), periods_.rend(), [&](const Period& p) { return p.system == i && !p.until; });
    if (last != periods_.rend()) {
      if (alike(last->sides, sides)) continue;
      last->until = run.world().now();
    }
    if (!sides.empty() && periods_.size() < kMostPeriods) periods_.push_back({i, run.world().now(), {}, std::move(sides)});
  }
}

/// The periods with the requests of their clients.
std::vector<PartitionLog::Period> PartitionLog::counted(const Run& run) const {
  std::vector<Period> out = periods_;
  if (out.empty()) return out;
  // The sides on which a request counts.
  const auto sides_for = [&](const Observation& o, const ClientPlan& group, std::size_t system) {
    std::vector<PartitionSide*> sides;
    for (Period& period : out) {
      const bool within = period.from <= o.at && o.at + group.workload.give_up_after <= period.until.value_or(run.world().now());
      if (!within || period.system != system) continue;
      for (PartitionSide& side : period.sides) {
        if (std::binary_search(side.clients.begin(), side.clients.end(), o.node)) sides.push_back(&side);
      }
    }
    return sides;
  };
  Requests requests;
  const std::vector<SystemPlan>& systems = run.scenario().systems;
  const CowLog<Observation>& seen = run.world().observations();
  for (std::uint64_t n = seen.first(); n <= seen.last(); ++n) {
    const Observation& o = seen.at(n);
    if (const auto* returned = o.what.as<check::Returned>()) requests.end(*returned, n);
    const auto* asked = o.what.as<check::Invoked>();
    if (asked == nullptr) continue;
    for (const ClientPlan& group : run.scenario().clients) {
      if (!std::binary_search(group.members.begin(), group.members.end(), o.node)) continue;
      const auto store = std::find_if(systems.begin(), systems.end(), [&](const SystemPlan& s) { return calls(group, s); });
      const auto system = static_cast<std::size_t>(store - systems.begin());
      if (store != systems.end()) requests.begin(*asked, n, system, sides_for(o, group, system));
    }
  }
  return out;
}

std::vector<DividedStore> PartitionLog::stores(const Run& run, const Report& report) const {
  std::vector<DividedStore> out;
  for (const Period& period : counted(run)) {
    auto store = std::find_if(out.begin(), out.end(), [&](const DividedStore& s) { return s.system == period.system; });
    if (store == out.end()) store = out.insert(out.end(), {period.system, {}, {}, {}, {}});
    for (const PartitionSide& side : period.sides) {
      store->all.asked += total(side).asked;
      store->all.answered += total(side).answered;
      store->harvest = store->harvest + side.harvest;
      store->sides.push_back(side);
    }
  }
  for (DividedStore& store : out) store.order = order_of(run, run.scenario().systems[store.system], report);
  return out;
}

std::vector<MeasureReport> measures_of(const Scenario& scenario, const std::vector<DividedStore>& stores) {
  constexpr std::size_t most = 12;  // sides
  std::vector<MeasureReport> out;
  for (const DividedStore& store : stores) {
    const auto add = [&](const char* name, const char* doc, Value value) {
      out.push_back({(stores.size() > 1 ? scenario.systems[store.system].name + "." : "") + name, doc, std::move(value)});
    };
    Value::List sides;
    for (std::size_t i = 0; i < std::min(most, store.sides.size()); ++i) {
      sides.emplace_back(side_text(scenario, store.sides[i]));
      if (std::string shares = shares_text(store.sides[i]); !shares.empty()) sides.emplace_back(std::move(shares));
    }
    if (store.sides.size() > most) sides.emplace_back(fmt::format("... and {} more", store.sides.size() - most));
    add("partition.sides", "requests that each side answered", Value(std::move(sides)));
    if (store.all.asked > 0) {
      add("partition.yield", "percentage of them that were answered", Value(percentage(store.all.answered, store.all.asked)));
    }
    if (store.harvest.reads > 0)
      add("partition.harvest", "percentage of answered reads that got the newest change of any side",
          Value(percentage(store.harvest.complete, store.harvest.reads)));
    add("partition.outcome", "", Value(outcome(store.all, store.order.status)));
    if (store.order.status == ClaimStatus::violated) add("partition.witness", "no order explains this", lines(store.order.message));
  }
  return out;
}

void finish(Run& run, PartitionLog& partitions) {
  constexpr std::uint64_t piece = 16;  // an event may take long with a hundred thousand nodes
  Progress progress;
  for (std::uint64_t steps = 1; run.step(); ++steps) {
    partitions.see(run);
    if (steps % piece == 0)
      progress.show(static_cast<double>(run.world().now().ns), static_cast<double>(run.scenario().duration.ns), steps, "events");
  }
}

}  // namespace sim::cli
