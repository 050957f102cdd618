// The API server's store. Source: "Kubernetes API Concepts", and "Disruptions" for evictions.
#include "protocols/platform/kubernetes/control/store.hpp"

#include <algorithm>

#include "tests/unit/catch.hpp"

namespace store_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)

Key key(const std::string& name) { return {Kind::pod, "default", name}; }

Pod pod(const std::string& name, const std::string& node = {}, Labels labels = {}) {
  Pod out;
  out.meta.name = name;
  out.meta.labels = std::move(labels);
  PodSpec spec;
  spec.node_name = node;
  out.spec = std::move(spec);
  out.status.phase = Phase::running;
  out.status.ready = true;
  return out;
}

struct Api {
  Store store;
  std::vector<Change> changes;

  Verdict write(const Write& one) { return store.write(one, Time{}, changes); }
  Verdict put(Verb verb, const Object& object) { return write({.verb = verb, .key = key_of(object), .object = object}); }
  Pod get(const std::string& name) const { return *as<Pod>(store.get(key(name))); }
};

TEST_CASE("kubernetes store: an update with an older resource version is a conflict", "[kubernetes]") {
  Api api;
  CHECK(api.put(Verb::create, pod("a")) == Verdict::done);
  CHECK(api.put(Verb::create, pod("a")) == Verdict::conflict);
  CHECK(api.put(Verb::update, pod("b")) == Verdict::missing);
  Pod first = api.get("a");
  Pod second = first;
  CHECK(api.put(Verb::update, first) == Verdict::done);
  CHECK(api.store.position.revision == 1);  // nothing has changed
  first.node = "m1";
  second.node = "m2";
  CHECK(api.put(Verb::update, first) == Verdict::done);
  CHECK(api.put(Verb::update, second) == Verdict::conflict);
  CHECK(api.get("a").node == "m1");
  CHECK(api.get("a").meta.version == 2);
}

TEST_CASE("kubernetes store: an object goes when both its grace and its finalizers have", "[kubernetes]") {
  Api api;
  Pod kept = pod("a", "m1");
  kept.meta.finalizers = {"example.com/keep"};
  api.put(Verb::create, kept);
  CHECK(api.write({.verb = Verb::remove, .key = key("a"), .uid = 99}) == Verdict::missing);
  api.write({.verb = Verb::remove, .key = key("a")});
  CHECK(api.get("a").meta.grace == 30_s);
  api.write({.verb = Verb::remove, .key = key("a"), .at_once = true});
  REQUIRE(api.store.get(key("a")));
  kept = api.get("a");
  kept.meta.finalizers = {"example.com/late"};
  api.put(Verb::update, kept);
  CHECK_FALSE(api.store.get(key("a")));

  api.put(Verb::create, pod("unbound"));
  api.write({.verb = Verb::remove, .key = key("unbound")});
  CHECK_FALSE(api.store.get(key("unbound")));
}

TEST_CASE("kubernetes store: evictions stop at the budget, and two budgets forbid all", "[kubernetes]") {
  Api api;
  for (const char* name : {"a", "b", "c", "d"}) api.put(Verb::create, pod(name, "m1", {{"app", "web"}}));
  Budget budget;
  budget.meta.name = "one";
  budget.selector = Selector::of({{"app", "web"}});
  budget.min_available = Amount{2, false};
  api.put(Verb::create, budget);
  const auto evict = [&](const char* name) { return api.write({.verb = Verb::evict, .key = key(name)}); };
  CHECK(evict("a") == Verdict::done);
  CHECK(evict("b") == Verdict::done);
  CHECK(evict("c") == Verdict::refused);
  api.put(Verb::create, pod("e", "m2", {{"app", "web"}}));
  CHECK(api.store.protecting(api.get("c")) == nullptr);
  budget.meta.name = "two";
  budget.selector = Selector{};
  api.put(Verb::create, budget);
  CHECK(evict("c") == Verdict::refused);
}

std::vector<std::string> names(const Store::Refs& objects) {
  std::vector<std::string> out;
  for (const Ref* object : objects) out.push_back(meta_of(**object).name);
  std::sort(out.begin(), out.end());
  return out;
}

TEST_CASE("kubernetes store: its indexes agree with a scan, after random writes and a snapshot", "[kubernetes]") {
  sim::Rng rng(7);
  const auto any = [&](const char* prefix, std::uint64_t n) { return prefix + std::to_string(rng.below(n)); };
  Api api;
  for (int step = 0; step < 3000; ++step) {
    const std::string name = any("p", 30);
    if (!api.store.get(key(name))) {
      api.put(Verb::create, pod(name, {}, {{"app", any("a", 3)}}));
    } else if (rng.below(4) == 0) {
      api.write({.verb = Verb::remove, .key = key(name), .at_once = true});
    } else {
      Pod changed = api.get(name);
      changed.node = any("m", 3);
      changed.meta.labels["tier"] = any("t", 2);
      changed.meta.owners = {{Kind::job, "j", 1 + rng.below(3)}};
      api.put(Verb::update, changed);
    }
    if (step % 500 == 499) api.store.restore(api.store.snapshot());
    const auto scan = [&](auto wanted) {
      Store::Refs all = api.store.all(Kind::pod);
      std::erase_if(all, [&](const Ref* object) { return !wanted(*as<Pod>(*object)); });
      return names(all);
    };
    Selector selector = Selector::of({{"app", any("a", 3)}});
    if (step % 2 == 0) selector.all.push_back({"tier", step % 4 == 0 ? Operator::in : Operator::not_in, {"t1"}});
    Meta owner;
    owner.uid = 2;
    REQUIRE(names(api.store.pods_matching("default", selector)) ==
            scan([&](const Pod& p) { return selector.matches(p.meta.labels); }));
    REQUIRE(names(api.store.pods_on("m1")) == scan([](const Pod& p) { return p.node == "m1"; }));
    REQUIRE(names(api.store.dependents(owner)) ==
            scan([](const Pod& p) { return !p.meta.owners.empty() && p.meta.owners[0].uid == 2; }));
  }
}

}  // namespace store_test
