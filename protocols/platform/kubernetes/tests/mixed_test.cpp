// Cases that mix volumes, ports, drains, autoscalers and edits, against the real control plane. recorded/README.md has the method.
#include <fstream>
#include <sstream>

#include "protocols/platform/kubernetes/checks/claims.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"

namespace mixed_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)
using sim::Value;
namespace tree = sim::tree;

constexpr Duration kStep = 60_s;
constexpr std::uint64_t kSeeds = 24;
constexpr std::string_view kFolder = FAULTLINE_SOURCE_DIR "/protocols/platform/kubernetes/tests/recorded/";

// ---- the cases ------------------------------------------------------------------------------------------------------

/// How often each line of recorder/state.py is there, without the nodes of the pods.
using State = std::map<std::string, int>;

struct Step {
  Value action;
  bool refused = false;
  std::vector<State> real;  ///< of each recording
};

struct Case {
  std::string name;
  Value nodes;
  std::vector<Step> steps;
};

State parse_state(const std::string& text) {
  State out;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines >> std::ws, line, ';');) {
    const std::size_t star = line.find(" *");
    const int count = star == std::string::npos ? 1 : std::stoi(line.substr(star + 2));
    out[line.starts_with("drain ") ? "drain unfinished" : line.substr(0, std::min(star, line.find(" @")))] += count;
  }
  return out;
}

std::string file_name(const Value& object) {
  std::string out = tree::text(object, "kind") + "/" + tree::text(object, "metadata/name");
  for (char& c : out) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return out;
}

Value edited(Value object, const Value& fields) {
  for (const auto& [path, value] : tree::members(fields)) {
    if (value == Value()) {
      tree::erase(object, path);
    } else {
      tree::put(object, path, value);
    }
  }
  return object;
}

/// For a pod with two budgets, the real controller renews the status of only one, so the other can be out of date.
State comparable(State state) {
  const auto is_budget = [](const auto& line) { return line.first.starts_with("budget "); };
  if (std::count_if(state.begin(), state.end(), is_budget) > 1) std::erase_if(state, is_budget);
  return state;
}

/// An edit becomes the apply of a whole file.
Case case_of(const Value& line) {
  Case out{tree::text(line, "name"), tree::at(line, "nodes"), {}};
  std::map<std::string, Value> files;
  for (const Value& written : tree::items(line, "steps")) {
    const std::string place = std::to_string(out.steps.size());
    Step& step = out.steps.emplace_back(Step{written, tree::text(line, "recordings/0/" + place).starts_with("refused"), {}});
    for (const Value& recording : tree::items(line, "recordings"))
      step.real.push_back(comparable(parse_state(tree::text(recording, place))));
    for (const State& real : step.real) REQUIRE_FALSE((real.contains("restless") || real.contains("refused FAILED")));
    if (tree::has(written, "edit"))
      step.action = Value::Map{{"apply", Value::List{edited(files.at(tree::text(written, "edit")), tree::at(written, "fields"))}}};
    if (step.refused) continue;
    for (const Value& object : tree::items(step.action, "apply")) files[file_name(object)] = object;
  }
  return out;
}

std::vector<Case> all_cases() {
  std::vector<Case> out;
  std::ifstream file(std::string(kFolder) + "mixed.jsonl");
  for (std::string line; std::getline(file, line);) out.push_back(case_of(*sim::parse_json(line)));
  REQUIRE(out.size() >= 200);
  return out;
}

/// For each case in the README's table of differences, the step at which Faultline departs from the recordings.
std::map<std::string, std::size_t> explained() {
  std::map<std::string, std::size_t> out;
  std::ifstream file(std::string(kFolder) + "README.md");
  for (std::string word; file >> word;) {
    const std::size_t colon = word.find(':');
    if (word.starts_with('`') && colon != std::string::npos && word.find('-') < colon)
      out[word.substr(1, colon - 1)] = std::stoul(word.substr(colon + 1));
  }
  return out;
}

// ---- the same steps on Faultline ------------------------------------------------------------------------------------

/// How the objects of the first step are created. The real controllers race to make their first pods.
enum class Order : std::uint8_t { together, forwards, backwards };

std::vector<Value> split(const Value& apply, Order order) {
  if (order == Order::together) return {apply};
  std::vector<Value> out;
  for (const Value& object : tree::items(apply, "apply")) out.emplace_back(Value::Map{{"apply", Value::List{object}}});
  if (order == Order::backwards) std::reverse(out.begin(), out.end());
  return out;
}

sim::Loaded load(const Case& one, const std::vector<Value>& actions, Order order = Order::together) {
  Value document = *sim::parse_json(R"({"name": "mixed", "quiet": "0s", "systems": [
    {"name": "control", "protocol": "kubernetes", "nodes": 1, "config": {"images": [
      {"pull": "0s", "start": "10ms", "run_for": "1h"}, {"image": "never", "ready": false}, {"image": "done", "run_for": "10ms"}]}}]})");
  Duration at = 5_s;
  for (const Value& action : actions) {
    Duration due = at;
    for (Value& part : split(action, &action == &actions.front() ? order : Order::together)) {
      tree::put(part, "at", to_text(due));
      tree::append(document, "systems/0/config/actions", part);
      due = due + 200_ms;
    }
    at = at + kStep;
  }
  tree::put(document, "duration", to_text(at));
  for (const Value& node : tree::items(one.nodes)) {
    const std::string name = tree::text(node, "name");
    const Value config = Value::Map{{"zone", tree::at(node, "zone")}, {"millicores", tree::at(node, "millicores")}};
    tree::append(document, "systems",
                 Value::Map{{"name", "of-" + name}, {"protocol", "kubelet"}, {"nodes", Value::List{name}}, {"config", config}});
  }
  return sim::load_scenario(document, catalog_support::registry());
}

/// Of the steps before `end`, those that the real API server accepted.
std::vector<Value> accepted(const Case& one, std::size_t end) {
  std::vector<Value> out;
  for (std::size_t n = 0; n < end; ++n) {
    if (!one.steps[n].refused) out.push_back(one.steps[n].action);
  }
  return out;
}

template <class T>
std::vector<const T*> every(const Store& store, Kind kind) {
  std::vector<const T*> out;
  for (const Ref* object : store.all(kind)) out.push_back(as<T>(*object));
  return out;
}

std::string state_of(const Pod& pod) {
  if (pod.meta.deleted) return "terminating";
  if (pod.status.phase == Phase::succeeded) return "done";
  if (pod.status.obstacles->contains(Obstacle::volume_attached)) return "unattached";
  if (!pod.node.empty()) return pod.status.ready ? "ready" : "unready";
  std::string out = "pending";
  for (const Obstacle obstacle :
       {Obstacle::cpu, Obstacle::host_port, Obstacle::anti_affinity, Obstacle::volume_zone, Obstacle::volume_in_use}) {
    if (pod.status.obstacles->contains(obstacle)) out.append(" ").append(sim::enum_name(obstacle));
  }
  std::replace(out.begin(), out.end(), '-', '_');
  return out;
}

void add_endpoints(State& out, const Store& store, const Pod& pod) {
  for (const Service* service : every<Service>(store, Kind::service)) {
    for (const Ref* object : store.dependents(service->meta)) {
      const auto& endpoints = as<EndpointSlice>(*object)->endpoints;
      const auto found = endpoints.find(pod.meta.uid);
      if (found == endpoints.end() || found->second.terminating) continue;
      for (const ServicePort& port : *service->ports) {
        const auto target = target_of(port, *pod.spec);
        // An endpoint has addresses only for the ports that a route can name.
        if (port.protocol == Transport::tcp) CHECK(found->second.address_for(port.number).has_value() == target.has_value());
        if (target) ++out["endpoint " + port.name + " " + std::to_string(target->number)];
      }
    }
  }
}

State state_of(const Store& store) {
  using std::to_string;
  State out;
  for (const Pod* pod : every<Pod>(store, Kind::pod)) {
    const std::string name = pod->workload.starts_with("statefulset/") ? pod->meta.name : pod->meta.labels.at("app");
    ++out["pod " + name + " " + pod->spec->containers.at(0).image + " " + state_of(*pod)];
    add_endpoints(out, store, *pod);
  }
  for (const Deployment* it : every<Deployment>(store, Kind::deployment))
    ++out["deployment " + it->meta.name + " " + to_string(*it->replicas) + " sets " + to_string(store.dependents(it->meta).size())];
  for (const StatefulSet* it : every<StatefulSet>(store, Kind::stateful_set))
    ++out["statefulset " + it->meta.name + " " + to_string(*it->replicas)];
  for (const Budget* it : every<Budget>(store, Kind::budget)) {
    const BudgetStatus& status = it->status;
    const std::string counts =
        to_string(status.healthy) + "/" + to_string(status.expected) + " allows " + to_string(status.allowed);
    ++out["budget " + it->meta.name + " " + (store.sync_failure(*it) ? "SyncFailed" : counts)];
  }
  for (const Node* node : every<Node>(store, Kind::node)) {
    if (node->unschedulable) ++out["cordoned " + node->meta.name];
  }
  if (!store.all(Kind::drain).empty()) ++out["drain unfinished"];
  return comparable(out);
}

/// The lines of `a` that `b` lacks.
std::string surplus(const State& a, const State& b) {
  std::string out;
  for (const auto& [line, count] : a) {
    if (!b.contains(line) || b.at(line) != count) out.append(line).append(" *").append(std::to_string(count)).append("; ");
  }
  return out;
}

/// How far a run follows one of the recordings.
struct Agreement {
  std::size_t steps = 0;
  std::string difference{};  ///< in the next step
};

Agreement compare(const Case& one, std::uint64_t seed) {
  const sim::Loaded loaded = load(one, accepted(one, one.steps.size()), static_cast<Order>((seed - 1) % 3));
  if (!loaded.scenario) return {0, loaded.errors.at(0).where + ": " + loaded.errors.at(0).what};
  const sim::Scenario& scenario = *loaded.scenario;
  sim::Run run(scenario, seed);
  std::set<std::size_t> followed;
  for (std::size_t n = 0; n < one.steps[0].real.size(); ++n) followed.insert(n);
  Time end{};
  for (std::size_t n = 0; n < one.steps.size(); ++n) {
    const Step& step = one.steps[n];
    if (step.refused) continue;
    end = end + kStep;
    while (run.world().now() < end && run.step()) {
    }
    if (run.violated()) return {n, run.report().violation()->message};
    const State ours = state_of(run.world().node_as<ApiServer>(scenario.systems[0].members[0])->store);
    const State& real = step.real[*followed.begin()];
    std::erase_if(followed, [&](std::size_t recording) { return step.real[recording] != ours; });
    if (followed.empty()) return {n, "real: " + surplus(real, ours) + "simulated: " + surplus(ours, real)};
  }
  return {one.steps.size()};
}

/// Whether Faultline refuses the step: when it loads the scenario, or when the action is due.
bool refuses(const Case& one, std::size_t step) {
  std::vector<Value> actions = accepted(one, step);
  actions.push_back(one.steps[step].action);
  const sim::Loaded loaded = load(one, actions);
  if (!loaded.scenario) return true;
  sim::Run run(*loaded.scenario, 1);
  run.finish();
  return run.violated() && run.report().violation()->name == "kubernetes.actions-apply";
}

TEST_CASE("mixed: what the real API server accepts is accepted, and ends in a state that the real cluster had", "[recorded]") {
  const std::vector<Case> cases = all_cases();
  const std::map<std::string, std::size_t> known = explained();
  std::size_t at_first_seed = 0;
  for (const Case& one : cases) {
    const std::size_t expected =
        known.contains(one.name) && !one.steps.at(known.at(one.name)).refused ? known.at(one.name) : one.steps.size();
    Agreement best = compare(one, 1);
    at_first_seed += best.steps == one.steps.size() ? 1U : 0U;
    // Ties between nodes, the choice of a pod to remove, and races are decided by chance on both sides.
    for (std::uint64_t seed = 2; seed <= kSeeds && best.steps < expected; ++seed) {
      Agreement next = compare(one, seed);
      if (next.steps > best.steps) best = std::move(next);
    }
    if (best.steps < expected) FAIL_CHECK(one.name << ":" << best.steps << " " << best.difference);
  }
  // A model that often does something else must not pass by its luck in one of many seeds.
  CHECK(at_first_seed * 100 >= cases.size() * 85);
}

TEST_CASE("mixed: what the real API server refuses is refused", "[recorded]") {
  const std::map<std::string, std::size_t> known = explained();
  for (const Case& one : all_cases()) {
    for (std::size_t n = 0; n < one.steps.size(); ++n) {
      const Step& step = one.steps[n];
      if (known.contains(one.name) && known.at(one.name) == n) continue;
      if (step.refused && !refuses(one, n)) FAIL_CHECK(one.name << ":" << n << " is accepted, not " << step.real[0].begin()->first);
    }
  }
}

}  // namespace mixed_test
