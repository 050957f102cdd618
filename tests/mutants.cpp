// Every planted bug is found by the claim that names it, and nothing is found without the bug.
//
//   mutants NAME...       each names scenarios/mutants/NAME.json
//
// A sweep looks for the bug until it has found it a few times. Then it runs the same scenario without the bug. FAULTLINE_SEEDS is
// the number of these last runs (default: 6). More than 100 also mean more searches.
#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "protocols/catalog.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/scenario/run.hpp"
#include "tests/violated.hpp"

namespace {

constexpr std::uint64_t kBound = 500;  // seeds without a find, before the bug counts as not found

const sim::Registry& registry() {
  static const sim::Registry all = [] {
    sim::Registry r;
    protocols::add_all(r);
    return r;
  }();
  return all;
}

std::optional<sim::Value> document(const std::string& name) {
  std::ifstream file(std::string(FAULTLINE_SOURCE_DIR) + "/scenarios/mutants/" + name + ".json");
  auto parsed = sim::parse_json(std::string{std::istreambuf_iterator<char>(file), {}});
  if (!file || !parsed) return std::nullopt;
  return *std::move(parsed);
}

std::optional<sim::Scenario> scenario(const sim::Value& document) {
  sim::Loaded loaded = sim::load_scenario(document, registry());
  for (const sim::Error& e : loaded.errors) std::printf("%s: %s\n", e.where.c_str(), e.what.c_str());
  return std::move(loaded.scenario);
}

using tests::violated;

/// The number of seeds that each of some searches needed; fewer of them if a search found nothing.
std::vector<std::uint64_t> hunt(const sim::Scenario& scenario, std::size_t searches) {
  std::vector<std::uint64_t> took;
  std::uint64_t last = 0;
  for (std::uint64_t seed = 1; took.size() < searches && seed - last <= kBound; ++seed) {
    if (violated(scenario, seed) != *scenario.expect) continue;
    took.push_back(seed - last);
    last = seed;
  }
  std::sort(took.begin(), took.end());
  return took;
}

bool holds_without(sim::Value document, std::size_t systems, std::uint64_t seeds) {
  if (sim::set_member(document, "expect=no violation")) return false;
  for (std::size_t i = 0; i < systems; ++i) {
    if (sim::set_member(document, "systems." + std::to_string(i) + ".mutant=")) return false;
  }
  const std::optional<sim::Scenario> correct = scenario(document);
  if (!correct) return false;
  bool holds = true;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const std::string claim = violated(*correct, seed);
    if (claim.empty()) continue;
    std::printf("seed %llu violates %s without the bug\n", static_cast<unsigned long long>(seed), claim.c_str());
    holds = false;
  }
  return holds;
}

bool check(const std::string& name, std::uint64_t seeds) {
  const auto planted = document(name);
  if (!planted) return std::printf("%s: no such scenario in scenarios/mutants\n", name.c_str()), false;
  const std::optional<sim::Scenario> with_bug = scenario(*planted);
  if (!with_bug) return false;
  if (!with_bug->expect) return std::printf("%s: \"expect\" names no claim\n", name.c_str()), false;
  const std::size_t searches = seeds > 100 ? 21 : 3;
  const std::vector<std::uint64_t> took = hunt(*with_bug, searches);
  if (took.size() < searches) {
    std::printf("%s: %s found the bug in %zu of %zu searches of %llu seeds\n", name.c_str(), with_bug->expect->c_str(), took.size(),
                searches, static_cast<unsigned long long>(kBound));
    return false;
  }
  std::printf("%s: found by %s in %llu seeds (median)\n", name.c_str(), with_bug->expect->c_str(),
              static_cast<unsigned long long>(took[took.size() / 2]));
  return holds_without(*planted, with_bug->systems.size(), seeds);
}

}  // namespace

int main(int argc, char** argv) {
  const char* asked = std::getenv("FAULTLINE_SEEDS");
  const std::uint64_t seeds = asked == nullptr ? 6 : std::strtoull(asked, nullptr, 10);
  bool good = argc > 1;
  for (int i = 1; i < argc; ++i) good = check(argv[i], seeds) && good;
  return good ? 0 : 1;
}
