#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>
#include <map>
#include <set>

#include "protocols/parts/admission/immutable.hpp"
#include "protocols/parts/admission/steps.hpp"
#include "protocols/parts/admission/types.hpp"
#include "sim/core/parse_json.hpp"
#include "tests/support/real_data.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace protocols::admission;  // NOLINT(google-build-using-namespace)

Value json(std::string_view text) {
  auto value = sim::parse_json(text);
  REQUIRE(value.ok());
  return *value;
}

std::filesystem::path recorded(const std::string& name) { return real_data::folder() / "platform/recorded" / name; }

std::string text_of(const std::filesystem::path& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

Value deployment() {
  return json(R"({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "a"}, "spec": {
      "selector": {"matchLabels": {"app": "a"}}, "template": {"metadata": {"labels": {"app": "a"}},
      "spec": {"containers": [{"name": "c", "image": "i", "readinessProbe": {"httpGet": {"port": 80}}}]}}}})");
}

Admitted with(const std::string& path, std::string_view value) {
  Value object = deployment();
  tree::put(object, path, json(value));
  return admit(object);
}

void visit_type(const std::string& type, std::set<std::string>& seen) {
  if (!seen.insert(type).second) return;
  INFO(type);
  REQUIRE(!fields_of(type).empty());
  for (const std::string& entry : words_of(fields_of(type), ' ')) {
    std::string inner = entry.substr(entry.starts_with('+') ? 1 : entry.find(':') + 1);
    inner = inner.substr(0, inner.find('='));
    std::erase_if(inner, [](char c) { return c == '[' || c == ']' || c == '{' || c == '}'; });
    const std::vector<std::string> scalars = words_of("s b i l f n p z port q x d any", ' ');
    if (inner.find('|') == std::string::npos && std::count(scalars.begin(), scalars.end(), inner) == 0) visit_type(inner, seen);
  }
}

}  // namespace

TEST_CASE("admission: each simulated kind has a type, and each field a type that exists") {
  std::set<std::string> seen;
  for (const Group& group : groups()) {
    for (const std::string& kind : words_of(group.simulated, ' ')) visit_type(kind, seen);
    for (const std::string& kind : words_of(group.others, ' ')) visit_type(fields_of(kind).empty() ? "Other" : kind, seen);
  }
  CHECK(seen.contains("Probe"));
  for (const std::string& type :
       words_of("Profile SeLinux Windows Device ResizePolicy DownwardVolume ProjectedVolume NfsVolume CsiVolume EphemeralVolume "
                "SessionAffinity ContainerResourceMetric ExternalMetric ObjectMetric",
                ' '))
    visit_type(type, seen);
}

TEST_CASE("admission: quantities are exact, round up and saturate") {
  CHECK(milli(json("0.1")) == 100);
  CHECK(milli("1n") == 1);
  CHECK(milli("1e-999999999") == 1);
  CHECK(milli("1e999999999") == std::int64_t{1} << 60);
  CHECK(units("1.5Gi") == 1'610'612'736);
  CHECK(units("1P") == 1'000'000'000'000'000);
  for (const char* wrong : {"1e", "Gi", "1.2.3", "1mi", "--1", "1-"}) CHECK(!milli(wrong));
  CHECK(nanoseconds("1m1.5s") == 61'500'000'000);
  CHECK(!nanoseconds("5"));
}

TEST_CASE("admission: quantities have the values that the real API server stored") {
  const std::filesystem::path stored = recorded("quantities.tsv");
  if (real_data::skipped_without(stored)) return;
  const std::vector<std::string> lines = words_of(text_of(stored), '\n');
  REQUIRE(lines.size() > 1);
  for (std::size_t i = 1; i < lines.size(); ++i) {
    INFO(lines[i]);
    const std::vector<std::string> cells = words_of(lines[i], '\t');
    const bool refused = !with("spec/template/spec/containers/0/resources/requests/memory", cells[0]).errors.empty();
    CHECK(refused == (cells[1] == "refused"));
    if (!refused) CHECK(milli(json(cells[0])) == milli(cells[1]));
  }
}

TEST_CASE("admission: a Deployment gets the defaults that the real API server gave it") {
  const std::filesystem::path stored = recorded("deployment-defaults.json");
  if (real_data::skipped_without(stored)) return;
  const Value spec = tree::at(admit(deployment()).object, "spec");
  INFO(spec.to_json());
  CHECK(digest_of(spec) == digest_of(json(text_of(stored))));
}

TEST_CASE("admission: a Deployment gets defaults, and keeps what it says itself") {
  const Value spec = tree::at(admit(deployment()).object, "spec");
  INFO(spec.to_json());
  CHECK(tree::text(spec, "strategy/rollingUpdate/maxSurge") == "25%");
  CHECK(digest_of(spec) != digest_of(tree::at(with("spec/replicas", "2").object, "spec")));
}

TEST_CASE("admission: a mistake is refused at its field") {
  const std::string pod = "spec/template/spec/";
  const std::vector<std::array<std::string, 3>> cases{
      {"metadata/name", R"("Web")", ""},
      {"kind", R"("Deploymnet")", ""},
      {"apiVersion", R"("apps/v1beta2")", ""},
      {"spec/selector", "{}", ""},
      {"spec/replicas", "2147483648", ""},
      {"spec/minReadySeconds", "600", "/spec/progressDeadlineSeconds"},
      {"spec/strategy", R"({"type": "Recreate", "rollingUpdate": {}})", "/spec/strategy/rollingUpdate"},
      {"spec/strategy/rollingUpdate/maxUnavailable", R"("101%")", ""},
      {pod + "containers", "[]", ""},
      {pod + "containers/0/imagePullPolicy", R"("always")", ""},
      {pod + "containers/0/lifecycle/preStop/sleep/seconds", "31", ""},
      {pod + "containers/0/readinessProbe/tcpSocket", R"({"port": 1})", "/" + pod + "containers/0/readinessProbe"},
      {pod + "containers/0/readinessProbe/httpGet/port", R"("80")", ""},
      {pod + "initContainers", R"([{"name": "c", "image": "i"}])", "/" + pod + "containers/0/name"},
      {pod + "tolerations", R"([{"operator": "Exists", "value": "v"}])", "/" + pod + "tolerations/0/value"}};
  for (const auto& [path, value, where] : cases) {
    INFO(path);
    const Admitted it = with(path, value);
    REQUIRE(it.errors.size() == 1);
    CHECK(it.errors.front().where == (where.empty() ? "/" + path : where));
  }
}

// Each case changes a base object, and applies the results in turn. `accepted` is what kubectl 1.34 and its API server said to the
// last of them.
TEST_CASE("admission: objects and their changes are refused as the real API server refused them") {
  std::map<std::string, Value> bases;
  std::size_t cases = 0;
  for (const std::string& line : words_of(text_of(FAULTLINE_SOURCE_DIR "/protocols/parts/admission/tests/recorded.jsonl"), '\n')) {
    const Value row = json(line);
    if (tree::has(row, "base")) {
      bases[tree::text(row, "base/kind")] = tree::at(row, "base");
      continue;
    }
    INFO(line);
    std::vector<Immutable> stored;
    std::string refusal;
    for (const Value& changes : tree::items(row, "applies")) {
      CHECK(refusal.empty());
      Value object = bases.at(tree::text(row, "kind"));
      for (const auto& [path, value] : tree::members(changes)) tree::put(object, path, value);
      const Admitted it = admit(object);
      const auto error = it.errors.empty() ? update(stored, immutable_fields(it.object, object)) : it.errors.front();
      refusal = error ? error->where + ": " + error->what : "";
    }
    INFO(refusal);
    CHECK(refusal.empty() == tree::flag(row, "accepted"));
    ++cases;
  }
  CHECK(cases > 230);
}

TEST_CASE("admission: a field that is not simulated is listed, unless it has its default") {
  CHECK(with("spec/template/spec/schedulerName", R"("default-scheduler")").unsimulated.empty());
  CHECK(not_simulated({with("spec/template/spec/schedulerName", R"("mine")")}) ==
        std::vector<std::string>{"not simulated: schedulerName of Deployment a"});
  const std::string hook = "spec/template/spec/containers/0/lifecycle/preStop/exec/command";
  CHECK(with(hook, R"(["/bin/sleep", "5"])").unsimulated.empty());
  CHECK(with(hook, R"(["nosleep", "5"])").unsimulated.size() == 1);
  CHECK(sleep_of(json(R"({"exec": {"command": ["sh", "-c", "sleep 2.5 && quit; sleep 1m"]}})")) == 63);
}
