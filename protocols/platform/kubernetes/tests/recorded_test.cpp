// Resting states against those of the real control plane. recorded/README.md has the method.
#include <fstream>

#include "protocols/platform/kubernetes/checks/claims.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"

namespace recorded_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)
using sim::Value;
namespace tree = sim::tree;

constexpr Duration kStep = 100_s;

struct Row {
  std::string name;  // of the workload, or of a StatefulSet's pod
  std::string image;
  std::string state;
  std::string machine;
  std::string reason;
};
using Rest = std::vector<Row>;
using History = std::vector<Rest>;

enum class Detail : std::uint8_t { workloads, ordinals, machines };

std::string text_of(const Rest& rest, Detail detail) {
  std::map<std::string, int> counts;
  for (const Row& row : rest) {
    const std::string name = detail == Detail::workloads ? row.name.substr(0, row.name.find('-')) : row.name;
    ++counts[name + " " + row.image + " " + row.state + " " + (detail == Detail::machines ? row.machine : "") + row.reason];
  }
  std::string out;
  for (const auto& [line, count] : counts) out.append(std::to_string(count)).append(" ").append(line).append("\n");
  return out;
}

History recording(const Value& steps) {
  History out;
  for (const Value& step : tree::items(steps)) {
    Rest& rest = out.emplace_back();
    for (const Value& r : tree::items(step)) {
      const Row row{tree::text(r, "1"), tree::text(r, "2"), tree::text(r, "3"), tree::text(r, "4"), tree::text(r, "5")};
      rest.insert(rest.end(), static_cast<std::size_t>(tree::integer(r, "0")), row);
    }
  }
  return out;
}

Value kubelet_of(const Value& machine) {
  const auto number = [&](const char* key) { return static_cast<std::int64_t>(std::stol(tree::text(machine, key))); };
  Value config(Value::Map{{"control", "control"},
                          {"zone", tree::text(machine, "zone")},
                          {"millicores", number("cpu")},
                          {"memory_mib", number("memory")}});
  for (const auto& [key, value] : tree::members(machine, "labels")) tree::append(config, "labels", key + "=" + *value.text());
  for (const Value& taint : tree::items(machine, "taints"))
    tree::append(config, "taints", tree::text(taint, "key") + "=" + tree::text(taint, "value") + ":" + tree::text(taint, "effect"));
  const std::string name = tree::text(machine, "name");
  return Value::Map{{"name", "of-" + name}, {"protocol", "kubelet"}, {"nodes", Value::List{name}}, {"config", config}};
}

sim::Scenario scenario_of(const Value& one) {
  Value document = *sim::parse_json(R"({"name": "recorded", "quiet": "0s", "systems": [
    {"name": "control", "protocol": "kubernetes", "nodes": 1, "config": {
      "images": [{"pull": "0s", "start": "10ms", "run_for": "0s"}, {"image": "never:*", "ready": false}]}}]})");
  Duration at = 10_s;
  for (Value step : tree::items(one, "steps")) {
    tree::put(step, "at", to_text(at));
    tree::append(document, "systems/0/config/actions", step);
    at = at + kStep;
  }
  tree::put(document, "duration", to_text(at));
  for (const Value& machine : tree::items(one, "machines")) tree::append(document, "systems", kubelet_of(machine));
  sim::Loaded loaded = sim::load_scenario(document, catalog_support::registry());
  for (const sim::Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
  return *std::move(loaded.scenario);
}

Row row_of(const Pod& pod) {
  const bool ordinal = pod.meta.owners.at(0).kind == Kind::stateful_set;
  const char* state = pod.meta.deleted ? "terminating" : pod.node.empty() ? "pending" : pod.status.ready ? "ready" : "unready";
  return {ordinal ? pod.meta.name : pod.meta.labels.at("app"), pod.spec->containers.at(0).image, state, pod.node,
          pod.node.empty() ? pod.status.message : ""};
}

History simulated(const sim::Scenario& scenario, std::uint64_t seed) {
  sim::Run run(scenario, seed);
  History out;
  for (Time end = Time{} + kStep; end < scenario.duration; end = end + kStep) {
    while (run.world().now() < end && run.step()) {
    }
    if (run.violated()) FAIL(run.report().violation()->message);
    Rest& rest = out.emplace_back();
    for (const Ref* pod : run.world().node_as<ApiServer>(scenario.systems[0].members[0])->store.all(Kind::pod))
      rest.push_back(row_of(std::get<Pod>(**pod)));
  }
  return out;
}

std::vector<Value> all_cases() {
  std::ifstream file(FAULTLINE_SOURCE_DIR "/protocols/platform/kubernetes/tests/recorded/cases.jsonl");
  std::vector<Value> out;
  for (std::string line; std::getline(file, line);) out.push_back(*sim::parse_json(line));
  REQUIRE(out.size() == 42);
  return out;
}

TEST_CASE("recorded: each step ends with the real pods, in their states, and with the real scheduler's reasons", "[recorded]") {
  for (const Value& one : all_cases()) {
    const sim::Scenario scenario = scenario_of(one);
    const History first = recording(tree::at(one, "recordings/0"));
    const History second = recording(tree::at(one, "recordings/1"));
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      const History ours = simulated(scenario, seed);
      for (std::size_t step = 0; step < first.size(); ++step) {
        INFO(tree::text(one, "name") << ", seed " << seed << ", step " << step);
        const bool same_ordinals = text_of(first[step], Detail::ordinals) == text_of(second[step], Detail::ordinals);
        const Detail detail = same_ordinals ? Detail::ordinals : Detail::workloads;
        CHECK(text_of(ours.at(step), detail) == text_of(first[step], detail));
      }
    }
  }
}

TEST_CASE("recorded: some seed puts every pod on the machine that the real scheduler chose", "[recorded]") {
  const auto text = [](const History& history) {
    std::string out;
    for (const Rest& rest : history) out += text_of(rest, Detail::machines) + "\n";
    return out;
  };
  for (const Value& one : all_cases()) {
    if (tree::text(one, "name").starts_with("rollout-")) continue;
    const sim::Scenario scenario = scenario_of(one);
    const std::set<std::string> real{text(recording(tree::at(one, "recordings/0"))),
                                     text(recording(tree::at(one, "recordings/1")))};
    std::string ours;
    std::uint64_t seed = 0;
    while (seed < 40 && !real.contains(ours)) ours = text(simulated(scenario, ++seed));
    INFO(tree::text(one, "name") << "\nreal:\n" << *real.begin() << "simulated:\n" << ours);
    CHECK(real.contains(ours));
  }
}

}  // namespace recorded_test
