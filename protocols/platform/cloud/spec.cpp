#include "protocols/platform/cloud/spec.hpp"

#include <algorithm>

#include "protocols/parts/kv/client.hpp"
#include "protocols/platform/cloud/claims.hpp"
#include "protocols/platform/cloud/rack.hpp"
#include "protocols/platform/cloud/shuffle.hpp"
#include "protocols/platform/cloud/storage.hpp"
#include "protocols/platform/cloud/user.hpp"
#include "sim/check/sketch.hpp"

namespace protocols::cloud {

namespace {

using sim::Value;
using sim::check::Cluster;
using sim::check::Sketch;
using sim::check::Spec;

Value number(std::uint64_t count) { return static_cast<std::int64_t>(count); }

/// With two decimals. Nil: there is no whole.
Value percent(std::uint64_t part, std::uint64_t whole) {
  if (whole == 0) return {};
  const std::uint64_t hundredths = (part * 10'000 + whole / 2) / whole;
  return std::to_string(hundredths / 100) + "." + std::to_string(100 + hundredths % 100).substr(1);
}

/// What the racks have metered, and what has been used since.
billing::Bill bill_of(const Cloud& cloud) {
  const Node& control = control_of(cloud);
  billing::Bill bill;
  for (const NodeId node : racks_of(cloud)) {
    const Rack& rack = *cloud.other<Rack>(node);
    bill.add(cloud.up(node) ? rack.meter.bill : cloud.saved<Meter>(node).bill);
    if (!cloud.up(node)) continue;
    for (const auto& [instance, guest] : rack.guests) {
      Guest ending = guest;
      ending.reading.surplus += std::max<std::int64_t>(0, -guest.reading.credits);
      ending.charge(bill, cloud.steady_clock(node), rack.config.minimum, guest.agent ? cloud.usage(*guest.agent) : guest.used);
    }
  }
  const Time now = cloud.steady_clock(cloud.members().front());
  bill.add(billing::Item::volume, control.fleet.deleted_gib_seconds);
  for (const auto& [name, volume] : control.fleet.volumes)
    bill.add(billing::Item::volume, volume.gib * billing::started_seconds(now - volume.created));
  for (const NodeId node : cloud.members(control.config.storage))
    bill.add(cloud.other<Storage>(node)->bill(cloud.steady_clock(node)));
  return bill;
}

Value running_over_time(const Cloud& cloud) {
  constexpr std::int64_t kPoints = 60;
  const std::vector<Instance>& all = control_of(cloud).fleet.instances;
  Value::List out;
  for (std::int64_t i = 1; i <= kPoints && !all.empty(); ++i) {
    const Time at{cloud.steady_clock(cloud.members().front()).ns / kPoints * i};
    out.emplace_back(std::int64_t{
        std::count_if(all.begin(), all.end(), [&](const Instance& one) { return one.state_at(at) == State::running; })});
  }
  return out.empty() ? Value() : Value(std::move(out));
}

std::string instances_text(const Cloud& cloud) {
  const Node& control = control_of(cloud);
  std::string out;
  for (const Instance& one : control.fleet.instances) {
    out.append(control.id_of(one.number)).append(" ").append(one.name).append(" ").append(control.fleet.types[one.image].name);
    out.append(" ").append(sim::enum_name(one.state())).append(one.wanted() && one.draining ? " draining" : "");
    if (one.wanted() && one.noticed) out += " noticed";
    if (one.on_rack()) out.append(" on ").append(cloud.name(one.rack)).append("/").append(std::to_string(one.host + 1));
    if (!one.zone.empty()) out.append(" in ").append(one.zone);
    if (one.address && one.wanted())
      out.append(" as ").append(cloud.name(control.fleet.subnets[one.image].addresses[*one.address]));
    if (!one.volume.empty()) out.append(" with ").append(one.volume);
    out += '\n';
  }
  return out.empty() ? "no instances\n" : out;
}

Sketch::Item instance_item(const Node& control, const Instance& instance) {
  Sketch::Item out{.name = control.id_of(instance.number), .phase = sim::enum_name(instance.state()), .version = instance.zone};
  if (!instance.wanted()) {
    out.health = Sketch::Health::ending;
  } else if (instance.noticed) {
    out.phase = "spot notice";
    out.health = Sketch::Health::bad;
  } else if (instance.draining) {
    out.phase = "draining";
    out.health = Sketch::Health::ending;
  } else if (instance.state() == State::running) {
    out.health = Sketch::Health::good;
  }
  return out;
}

/// The instances as the control plane knows them, coloured by zone, and the bill.
void draw_state(const Cloud& cloud, Sketch& out) {
  if (cloud.members().empty()) return;
  const Node& control = control_of(cloud);
  std::size_t running = 0;
  std::size_t pending = 0;
  for (const Instance& instance : control.fleet.instances) {
    if (instance.state() != State::terminated) out.items.push_back(instance_item(control, instance));
    running += instance.state() == State::running ? 1 : 0;
    pending += instance.state() == State::pending ? 1 : 0;
  }
  std::size_t desired = 0;
  for (const auto& [group, size] : control.fleet.sizes) desired += group < control.config.groups.size() ? size.desired : 0;
  out.gauge("instances", "running", running);
  out.gauge("instances", "pending", pending);
  if (!control.config.groups.empty()) out.gauge("instances", "desired", desired);

  const billing::Money cost = bill_of(cloud).total(control.config.prices);
  out.gauge("cost", "so far", static_cast<double>(cost.billionths) / 1e9);
}

void add_settings(Spec<Node>& s) {
  s.config<Config, Mutant>({
      {"racks", "its systems of the protocol cloud-rack; \"zones\" and \"regions\" of the scenario say where each rack stands"},
      {"storage", "its system of the protocol cloud-storage, for volumes and objects"},
      {"types", "further instance types: name, vcpus, memory_mib; for CPU credits earns, unlimited, keeps"},
      {"images", "what can be launched: name, type, spot, runs (a system with \"nodes\": 0), addresses, volume"},
      {"groups",
       "autoscaling groups: name, image, zones, min, max, desired, target_cpu, target_requests, above, below, step, period, "
       "high_periods, low_periods, warmup, cooldown, balancer, health, grace, drain"},
      {"policies", "statements: effect, principal, actions, resources, boundary; without any, every call is allowed"},
      {"prices", "by instance type or item, as in {\"m5.large\": 0.1, \"volume\": 0.08}; all others are examples"},
      {"quota", "the most vCPUs of pending and running instances; 0: no limit"},
      {"read_lag", "describe shows the states of a random time up to this long ago"},
      {"api_burst", "the size of the token bucket of each action"},
      {"api_rate", "its refill in a second"},
      {"launch_burst", "the size of the bucket from which run also takes a token for each instance"},
      {"launch_rate", "its refill in a second"},
      {"heartbeat", "how often instances and racks report and groups are checked; three missed ones are a failure"},
      {"spot_lifetime", "the mean time until a spot instance gets its notice; 0: only if its room is needed"},
      {"spot_notice", "the time from the notice to the end"},
  });
}

void add_claims(Spec<Node>& s) {
  const sim::check::Occasion told = sim::check::when_told();
  s.watches_all();
  s.always("one-launch-per-token", "calls with one client token launch once", LaunchedOnce{.by_token = true}, told);
  s.always("one-launch-per-call", "a call launches once, however often it is sent; that needs a token",
           LaunchedOnce{.by_token = false}, told);
  s.always("one-writer", "no two instances write to a volume at the same time", OneWriter{}, told);
  s.always("bill-equals-use", "the seconds on the bill are those in which instances ran, with the minimum for each start",
           BillEqualsUse{}, told);
  s.always("hosts-hold", "the instances of a host need no more vCPUs and memory than it has", hosts_hold, told);
  s.always("deny-wins", "no call is carried out that a statement denies", deny_wins, told);
  s.always("cooldown-holds", "two steps of simple scaling are at least the cooldown apart", CooldownHolds{}, told);
  s.eventually("desired-size-reached", "each group has as many working instances as it should, if there is capacity",
               EachGroup{.judge = size_missed}, sim::check::patiently(120_s));
  s.eventually("zones-balanced", "no zone with room has two instances of a group fewer than another",
               EachGroup{.judge = out_of_balance}, sim::check::patiently(600_s));
  s.conformance("sizes-within-bounds", "scaling keeps a group between its min and its max");
  s.conformance("images-run", "the system of an image can be started with its settings and addresses");
  s.conformance("layout-is-fixed", "an upgrade does not change the images, their types or the groups");
  s.conformance("zones-have-racks", "each zone of a group has a rack");
  s.sometimes("scaled-out", "a group grows");
  s.sometimes("scaled-in", "a group shrinks");
  s.sometimes("replaced", "a group replaces an unhealthy instance");
  s.sometimes("rebalanced", "a group moves an instance to another zone");
  s.sometimes("instance-lost", "a rack restarts without an instance that should run");
  s.sometimes("no-capacity", "a launch finds no room in a zone");
  s.sometimes("over-quota", "a launch is beyond the quota");
  s.sometimes("spot-notice", "a spot instance gets its notice");
  s.sometimes("credits-spent", "an instance or its volume is slowed down for lack of credits");
  s.sometimes("token-replayed", "a repeated launch gets the first answer again");
  s.sometimes("stale-read", "describe shows a state that is over");
  s.sometimes("throttled", "a call finds its bucket empty");
  s.sometimes("denied", "the policies refuse a call");
}

/// A figure of all nodes of a system together.
template <class N, class Count>
std::uint64_t sum_of(const Cluster<N>& cluster, const Count& count) {
  std::uint64_t sum = 0;
  for (const NodeId id : cluster.members()) sum += static_cast<std::uint64_t>(count(cluster.node(id)));
  return sum;
}

Value calls_of(const Cluster<User>& users) {
  Value::List out;
  for (const NodeId id : users.members()) out.insert(out.end(), users.node(id).lines.begin(), users.node(id).lines.end());
  return out.empty() ? Value() : Value(std::move(out));
}

Value refused_share(const Cluster<User>& users) {
  std::uint64_t all = 0;
  std::uint64_t refused = 0;
  for (const NodeId id : users.members()) {
    for (const auto& [code, count] : users.node(id).answers) {
      all += count;
      refused += code == Code::ok ? 0 : count;
    }
  }
  return percent(refused, all);
}

Value blast_radius(const Cluster<Shuffler>& proxies) {
  const auto hit = [](const Shuffler& proxy) {
    return std::count_if(proxy.tenants.begin(), proxy.tenants.end(), [](const auto& one) { return one.second.hit(); });
  };
  return percent(sum_of(proxies, hit), sum_of(proxies, [](const Shuffler& proxy) { return proxy.tenants.size(); }));
}

Value possible_shards(const Cluster<Shuffler>& proxies) {
  const ShuffleConfig& config = proxies.node(proxies.members().front()).config;
  const std::uint64_t backends = proxies.members(config.backends).size();
  const auto count = config.shuffle ? combinations(backends, config.shard_size) : backends / config.shard_size;
  return count ? number(*count) : Value();
}

}  // namespace

sim::check::SystemInfo spec() {
  Spec<Node> s("cloud", "A cloud's control plane: instances, volumes, autoscaling groups, policies, and the bill");
  add_settings(s);
  add_claims(s);
  s.mutants<Mutant>({Mutant::tokens_in_memory, Mutant::first_statement_wins, Mutant::room_freed_early, Mutant::full_zone_blocks,
                     Mutant::impaired_kept, Mutant::cooldown_ignored});
  s.measure("cost", "the sum of the bill", [](const Cloud& cloud) { return bill_of(cloud).cost(control_of(cloud).config.prices); });
  s.measure("bill", "amount, item, quantity and price",
            [](const Cloud& cloud) { return bill_of(cloud).lines(control_of(cloud).config.prices); });
  s.measure("launched", "instances in all", [](const Cloud& cloud) { return number(control_of(cloud).fleet.instances.size()); });
  s.measure("running", "instances over time, as the control plane knew them", running_over_time);
  s.show("instances", "each instance with its state, host, address and volume", instances_text);
  s.sketch<&draw_state>();
  return s.info();
}

sim::check::SystemInfo rack_spec() {
  Spec<Rack> s("cloud-rack", "A rack of a cloud: hosts that run and meter instances, also without the control plane");
  s.config<RackConfig, Mutant>({{"hosts", "the hosts of each rack"},
                                {"vcpus", "of each host"},
                                {"memory_mib", "of each host"},
                                {"boot", "how long an instance is pending"},
                                {"shutdown", "how long its program may take to end"},
                                {"minimum", "the least time that is billed for a start"}});
  s.conformance("one-control-plane", "a rack belongs to one cloud");
  s.mutants<Mutant>({Mutant::boot_is_billed});
  return s.info();
}

sim::check::SystemInfo storage_spec() {
  Spec<Storage> s("cloud-storage", "A cloud's storage: an object store, and volumes with one writer and burst credits");
  s.config<StorageConfig, Mutant>({{"lease", "how long an instance may write to its volume without a word from the storage"},
                                   {"burst_credits", "the I/O operations that a volume can save up; it begins with all"},
                                   {"burst_iops", "operations a second while it has credits; without, 3 for each GiB"},
                                   {"object_kib", "the size with which each object is billed"}});
  s.clients<kv::Client>();
  s.history("linearizable-kv");
  s.sometimes("fenced", "an instance waits for a volume until the lease of the last one is over");
  s.mutants<Mutant>({Mutant::detach_without_fence});
  return s.info();
}

sim::check::SystemInfo user_spec() {
  Spec<User> s("cloud-user", "Calls to a cloud's API at the times that a scenario lists");
  s.config<UserConfig>(
      {{"cloud", "the control plane that it calls"},
       {"calls", "at, action, name, image, zone, volume, count, shrink, token, keep; to repeat it every, times, poisson"},
       {"timeout", "a call without an answer is sent again after this time"},
       {"attempts", "how often a call is sent at most"}});
  s.conformance("calls-are-valid", "each call names an image and a zone that exist, and a size that is allowed");
  s.measure("refused", "percentage of calls that did not succeed", refused_share);
  s.measure("calls", "the first answers", calls_of);
  return s.info();
}

sim::check::SystemInfo shuffle_spec() {
  Spec<Shuffler> s("shuffle-shards",
                   "A proxy that gives each caller its own few backends, so that one caller cannot take down all");
  s.config<ShuffleConfig>({{"backends", "the service that it stands in front of; its callers name the proxy in \"through\""},
                           {"shard_size", "how many backends a caller has"},
                           {"shuffle", "each caller has a random combination; false: shards do not overlap"},
                           {"try_timeout", "after this time, or an error, a request goes to the next backend of its shard"}});
  s.conformance("shards-fit", "there are at least \"shard_size\" backends");
  s.measure("blast-radius", "percentage of callers that lost more than a tenth of their requests", blast_radius);
  s.measure("shards", "how many different shards there are", possible_shards);
  return s.info();
}

}  // namespace protocols::cloud
