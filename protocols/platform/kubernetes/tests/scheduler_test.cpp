// The scheduler. Vectors are from the unit tests of Kubernetes (pkg/scheduler); texts are those of kube-scheduler 1.34.3.
#include "protocols/platform/kubernetes/scheduler_cycle.hpp"
#include "tests/unit/catch.hpp"

namespace scheduler_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)

const std::string kHost(kHostLabel);
const std::string kZone(kZoneLabel);

Node machine(const std::string& name, const std::string& zone, std::int64_t cpu = 4000) {
  Node node;
  node.meta.name = name;
  node.meta.labels = {{kHost, name}};
  if (!zone.empty()) node.meta.labels[kZone] = zone;
  node.allocatable.cpu = cpu;
  node.allocatable.memory = std::int64_t{8} << 30;
  return node;
}

PodSpec asking(std::int64_t cpu) {
  PodSpec spec;
  spec.containers.emplace_back().requests.cpu = cpu;
  return spec;
}

Selector app(const std::string& name) { return Selector::of({{"app", name}}); }
PodTerm term(const std::string& name, const std::string& key, std::int32_t weight = 0) {
  return {app(name), key, {}, false, weight};
}

struct Bench {
  explicit Bench(const std::vector<Node>& nodes) {
    for (const Node& node : nodes) scheduler.set_node(Object(node));
  }
  Pod pod(const std::string& name, const PodSpec& spec, std::int32_t priority = 0) {
    Pod out;
    out.meta.uid = ++uids;
    out.meta.name = name + "-" + std::to_string(uids);
    out.meta.labels = {{"app", name}};
    out.spec = spec;
    out.priority = priority;
    return out;
  }
  Pod put(Pod it, const std::string& node) {
    it.node = node;
    scheduler.add_pod(Object(it));
    return it;
  }
  Placement place(const Pod& it) { return scheduler.place({.pod = it, .budgets = budgets}, rng); }

  Scheduler scheduler;
  std::vector<const Budget*> budgets;
  sim::Rng rng{1, "test", 0};
  std::uint64_t uids = 0;
};

TEST_CASE("scheduler: the vectors of its scores and of its search", "[scheduler]") {
  CHECK(scheduling::least_allocated(3000, 5000, {4000, 10'000, {}}) == 37);
  CHECK(scheduling::least_allocated(3000, 5000, {6000, 10'000, {}}) == 50);
  CHECK(scheduling::balanced_allocation(3000, 5000, {4000, 10'000, {}}) == 87);
  CHECK(scheduling::balanced_allocation(3000, 5000, {6000, 10'000, {}}) == 100);
  CHECK(scheduling::image_locality((250 << 20) / 2, 2) == 5);
  CHECK(scheduling::nodes_to_find(10) == 10);
  CHECK(scheduling::nodes_to_find(150) == 100);
  CHECK(scheduling::nodes_to_find(1000) == 420);
  CHECK(scheduling::nodes_to_find(6000) == 300);
}

TEST_CASE("scheduler: a pending pod has the first failed filter of each node as its reason", "[scheduler]") {
  std::vector<Node> nodes{machine("a", "z"), machine("b", "z"), machine("c", "z"), machine("d", "z", 500), machine("e", "y")};
  nodes[0].unschedulable = true;
  nodes[1].taints = {{"gpu", "", Effect::no_schedule, {}}};
  Bench b(nodes);
  b.put(b.pod("old", asking(3500)), "c");
  const Pod pod = b.pod("web", asking(1000));
  CHECK(b.scheduler.place({.pod = pod, .zone = "z"}, b.rng).reason ==
        "0/5 nodes are available: 1 node(s) didn't match PersistentVolume's node affinity, 1 node(s) had untolerated taint(s), "
        "1 node(s) were unschedulable, 2 Insufficient cpu. no new claims to deallocate, preemption: 0/5 nodes are available: "
        "1 No preemption victims found for incoming pod, 4 Preemption is not helpful for scheduling.");
  CHECK(b.place(pod).node == "e");
  PodSpec gpu = asking(1);
  gpu.containers[0].requests.other["nvidia.com/gpu"] = 1;
  CHECK(b.place(b.pod("train", gpu)).reason.find("3 Insufficient nvidia.com/gpu.") != std::string::npos);
}

TEST_CASE("scheduler: each preference outweighs a little more free room", "[scheduler]") {
  std::vector<Node> nodes{machine("large", "a", 4400), machine("small", "b")};
  PodSpec spec = asking(1000);
  spec.containers[0].image = "web";
  CHECK(Bench(nodes).place(Bench({}).pod("web", spec)).node == "large");
  PodSpec neighbour = asking(1);
  std::string beside = "small";
  SECTION("taint") { nodes[0].taints = {{"spot", "", Effect::prefer_no_schedule, {}}}; }
  SECTION("node affinity") { spec.preferred_nodes = {{1, Selector::of({{kZone, "b"}})}}; }
  SECTION("image") { nodes[1].images["web:latest"] = 900 << 20; }
  SECTION("pod affinity") { spec.affinity = {term("db", kHost, 1)}; }
  SECTION("the other pod's required affinity") { neighbour.affinity = {term("web", kZone)}; }
  SECTION("the other pod's anti-affinity") {
    neighbour.anti_affinity = {term("web", kZone, 1)};
    beside = "large";
  }
  SECTION("spread") {
    spec.spread = {{1, kZone, false, app("db"), {}, 1, true, false}};
    beside = "large";
  }
  Bench b(nodes);
  b.put(b.pod("db", neighbour), beside);
  CHECK(b.place(b.pod("web", spec)).node == "small");
}

TEST_CASE("scheduler: preemption takes the node whose victims matter least", "[scheduler]") {
  Bench b({machine("n1", "a"), machine("n2", "a"), machine("n3", "a")});
  std::vector<Pod> pods;
  for (const std::int32_t priority : {2, 2, 2, 1, 1, 1}) {
    const std::string node = "n" + std::to_string(pods.size() / 2 + 1);
    pods.push_back(b.put(b.pod(node, asking(2000), priority), node));
  }
  Pod urgent = b.pod("urgent", asking(4000), 10);
  CHECK(b.place(urgent).nominated == "n3");
  CHECK(b.place(urgent).victims.size() == 2);

  Budget budget;
  budget.selector = app("n3");
  b.budgets = {&budget};
  CHECK(b.place(urgent).nominated == "n2");
  CHECK(b.place(b.pod("half", asking(2000), 10)).victims == std::vector<Key>{{Kind::pod, "default", pods[3].meta.name}});

  urgent.status.nominated = "n2";
  pods[2].meta.deleted = Time{};
  b.put(pods[2], "n2");
  CHECK(b.place(urgent).victims.empty());
  CHECK(b.place(urgent).nominated == "n2");
  for (const Pod& pod : pods) b.scheduler.remove_pod(pod);
  CHECK(b.place(urgent).node == "n2");
  CHECK(b.scheduler.cohorts.empty());
}

// ---- against a reading of the API's documentation that looks at every pod -------------------------------------------

struct Plain {
  std::map<std::string, Node> nodes;
  std::vector<Pod> pods;

  template <class Counts>
  std::int64_t near(const Node& node, const std::string& key, Counts counts) const {
    return std::count_if(pods.begin(), pods.end(), [&](const Pod& other) {
      if (!nodes.contains(other.node) || !counts(other)) return false;
      const Labels& there = nodes.at(other.node).meta.labels;
      return there.contains(key) && node.meta.labels.contains(key) && there.at(key) == node.meta.labels.at(key);
    });
  }
  bool spread_allows(const Pod& pod, const Node& node, const Spread& rule) const {
    const auto counts = [&](const Pod& other) { return !other.meta.deleted && rule.selector->matches(other.meta.labels); };
    std::int64_t least = 1000;
    for (const auto& [name, any] : nodes) {
      if (any.meta.labels.contains(rule.topology_key)) least = std::min(least, near(any, rule.topology_key, counts));
    }
    return node.meta.labels.contains(rule.topology_key) &&
           near(node, rule.topology_key, counts) + (counts(pod) ? 1 : 0) - least <= rule.max_skew;
  }
  bool fits(const Pod& pod, const Node& node) const {
    std::int64_t cpu = pod.spec->requests().cpu;
    for (const Pod& other : pods) cpu += other.node == node.meta.name ? other.spec->requests().cpu : 0;
    bool ok = cpu <= node.allocatable.cpu;
    for (const Spread& rule : pod.spec->spread) ok = ok && spread_allows(pod, node, rule);
    for (const PodTerm& t : pod.spec->affinity) {
      const auto liked = [&](const Pod& other) { return t.selector->matches(other.meta.labels); };
      const bool none =
          std::all_of(nodes.begin(), nodes.end(), [&](const auto& n) { return near(n.second, t.topology_key, liked) == 0; });
      ok = ok && node.meta.labels.contains(t.topology_key) && (near(node, t.topology_key, liked) > 0 || (none && liked(pod)));
    }
    for (const std::string& key : {kHost, kZone}) {
      const auto shuns = [&](const Pod& a, const Pod& b) {
        return std::any_of(a.spec->anti_affinity.begin(), a.spec->anti_affinity.end(),
                           [&](const PodTerm& t) { return t.topology_key == key && t.selector->matches(b.meta.labels); });
      };
      ok = ok && near(node, key, [&](const Pod& other) { return shuns(pod, other) || shuns(other, pod); }) == 0;
    }
    return ok;
  }
};

Pod random_pod(Bench& b) {
  const auto name = [&] { return std::string(1, static_cast<char>('a' + b.rng.below(4))); };
  PodTerm t = term(name(), kHost);
  if (b.rng.below(2) == 0) t.topology_key = kZone;
  if (b.rng.below(5) == 0) t.selector->all[0].op = Operator::not_in;
  PodSpec spec = asking(500 + 500 * static_cast<std::int64_t>(b.rng.below(3)));
  const std::uint64_t kind = b.rng.below(6);
  if (kind == 0) spec.affinity = {t};
  if (kind == 1) spec.anti_affinity = {t};
  if (kind == 2) spec.spread = {{1, t.topology_key, true, t.selector, {}, 1, true, false}};
  Pod pod = b.pod(name(), spec);
  pod.priority = static_cast<std::int32_t>(b.rng.below(3));
  return pod;
}

void change_at_random(Bench& b, Plain& plain) {
  const std::string name = "n" + std::to_string(b.rng.below(6));
  const std::uint64_t what = b.rng.below(12);
  if (what < 2) {
    plain.nodes[name] = machine(name, std::vector<std::string>{"", "x", "y", "z"}[b.rng.below(4)]);
    b.scheduler.set_node(Object(plain.nodes[name]));
  } else if (what == 2) {
    plain.nodes.erase(name);
    b.scheduler.remove_node(name);
  } else if (what < 9 && !plain.pods.empty()) {
    const auto pod = plain.pods.begin() + static_cast<std::ptrdiff_t>(b.rng.below(plain.pods.size()));
    pod->meta.deleted = Time{};
    b.put(*pod, pod->node);
    if (what < 5) return;
    b.scheduler.remove_pod(*pod);
    plain.pods.erase(pod);
  }
}

TEST_CASE("scheduler: its cache and filters agree with a look at every pod, and its victims make room", "[scheduler]") {
  Bench b({});
  Plain plain;
  int placed = 0;
  int preempted = 0;
  for (int step = 0; step < 3000; ++step) {
    change_at_random(b, plain);
    const Pod pod = random_pod(b);
    const Placement placement = b.place(pod);
    const Wish wish{.pod = pod};
    const scheduling::Cycle cycle(b.scheduler, wish);
    for (const auto& [name, node] : plain.nodes) {
      const std::uint32_t at = b.scheduler.by_name.at(name);
      REQUIRE(cycle.filter(at, b.scheduler.machines[at].load).fits() == plain.fits(pod, node));
      REQUIRE((!placement.node.empty() || !plain.fits(pod, node)));
    }
    if (!placement.node.empty()) {
      REQUIRE(plain.fits(pod, plain.nodes.at(placement.node)));
      plain.pods.push_back(b.put(pod, placement.node));
      ++placed;
    } else if (!placement.nominated.empty()) {
      Plain after = plain;
      for (const Key& victim : placement.victims)
        REQUIRE(std::erase_if(after.pods, [&](const Pod& p) { return p.meta.name == victim.name && p.priority < pod.priority; }) ==
                1);
      REQUIRE(after.fits(pod, after.nodes.at(placement.nominated)));
      ++preempted;
    }
  }
  CHECK(placed > 500);
  CHECK(preempted > 200);
}

TEST_CASE("scheduler: 10,000 pods spread over 1,000 machines that are listed zone by zone", "[scheduler]") {
  std::vector<Node> nodes;
  nodes.reserve(1000);
  for (int i = 0; i < 1000; ++i) nodes.push_back(machine("n" + std::to_string(i), std::to_string(i / 334)));
  Bench b(nodes);
  Pod pod = b.pod("web", asking(100));
  for (pod.meta.uid = 1; pod.meta.uid <= 10'000; ++pod.meta.uid)
    b.put(pod, b.scheduler.place({.pod = pod, .siblings = app("web")}, b.rng).node);
  const auto [least, most] = std::minmax_element(b.scheduler.machines.begin(), b.scheduler.machines.end(),
                                                 [](const auto& x, const auto& y) { return x.load.pods < y.load.pods; });
  CHECK(least->load.pods >= 9);
  CHECK(most->load.pods <= 11);
}

}  // namespace scheduler_test
