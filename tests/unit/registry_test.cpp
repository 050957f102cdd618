// A registry's checks of the specs that it was given.
#include "sim/scenario/registry.hpp"
#include "sim/check/spec.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/unit/catch.hpp"

namespace {

using namespace sim;  // NOLINT(google-build-using-namespace)

enum class Bug : std::uint8_t { none, answers_early, forgets };
SIM_DESCRIBE_ENUM(Bug, none, answers_early, forgets)

struct Settings {
  std::uint32_t size = 1;
  bool quick = false;
  SIM_DESCRIBE(Settings, size, quick)
};

struct Server {
  Server() = default;
  Server(const Settings& /*settings*/, Bug /*bug*/) {}
  SIM_DESCRIBE(Server)
  using Inbox = Accepts<>;
  void start(Ctx& /*ctx*/) {}
};

template <Node N>
std::vector<std::string> mistakes_of(const check::Spec<N>& spec) {
  Registry registry;
  registry.add(spec);
  return registry.mistakes();
}

check::Spec<Server> right() {
  check::Spec<Server> spec("desk", "a server");
  spec.config<Settings, Bug>({{"size", "how large"}, {"quick", "how fast"}});
  spec.mutant("answers-early", "answers before it has written", "a test");
  spec.history("linearizable-kv").history("bank");
  return spec;
}

/// Needs two nodes, whatever its settings are.
struct Partners {
  std::uint32_t size = 1;
  SIM_DESCRIBE(Partners, size)
  std::string wrong(std::size_t nodes) const { return nodes == 2 ? "" : "a pair needs two nodes"; }
};
struct Partner {
  explicit Partner(const Partners& /*settings*/) {}
  SIM_DESCRIBE(Partner)
  using Inbox = Accepts<>;
  void start(Ctx& /*ctx*/) {}
};

}  // namespace

TEST_CASE("settings are compared with the number of nodes also if the scenario gives none", "[registry]") {
  Registry registry;
  registry.add(check::Spec<Partner>("pair", "two nodes").config<Partners>({{"size", "how large"}}));
  CHECK(registry.system_of(*NodeBox(Partner(Partners{}))) != nullptr);
  const auto errors = [&](const char* nodes) {
    const auto document =
        parse_json(std::string(R"({"name": "x", "systems": [{"protocol": "pair", "nodes": )") + nodes + R"(}], "duration": "1s"})");
    return load_scenario(*document, registry).errors;
  };
  CHECK(errors("2").empty());
  REQUIRE(errors("3").size() == 1);
  CHECK(errors("3").front().what == "a pair needs two nodes");
}

TEST_CASE("a registry finds nothing wrong with a sound spec", "[registry]") { CHECK(mistakes_of(right()).empty()); }

TEST_CASE("a registry names the mistakes of a spec", "[registry]") {
  SECTION("a mutant that its enum does not have would never be planted") {
    CHECK(mistakes_of(right().mutant("answers_early", "", "")) ==
          std::vector<std::string>{"the spec of desk: unknown mutant \"answers_early\", "
                                   "did you mean \"answers-early\"?"});
  }
  SECTION("a mutant without an enum") {
    check::Spec<Server> spec("desk", "a server");
    CHECK(mistakes_of(spec.mutant("forgets", "", "")) ==
          std::vector<std::string>{"the spec of desk: the mutant \"forgets\" needs config() with an enum of mutants"});
  }
  SECTION("a node that nobody can make") {
    const std::vector<std::string> mistakes = mistakes_of(check::Spec<Partner>("pair", "two nodes"));
    CHECK(mistakes ==
          std::vector<std::string>{"the spec of pair: its node has no default constructor, so config() must say how to make one"});
  }
  SECTION("settings and their texts") {
    check::Spec<Server> spec("desk", "a server");
    spec.config<Settings, Bug>({{"size", "how large"}, {"quik", "how fast"}});
    CHECK(mistakes_of(spec) == std::vector<std::string>{"the spec of desk: config() says nothing of the setting \"quick\"",
                                                        "the spec of desk: config() tells of \"quik\", which is no setting"});
  }
  SECTION("a model that there is not") {
    CHECK(mistakes_of(right().history("linearisable-kv")) ==
          std::vector<std::string>{"the spec of desk: unknown model \"linearisable-kv\" in history(), "
                                   "did you mean \"linearizable-kv\"?"});
  }
}
