// `simulate explore` on the election model of three servers and three terms, with one worker: processor time, and bytes for each
// state.
#include <fmt/format.h>
#include <sys/resource.h>

#include <ctime>
#include <string_view>

#include "sim/core/parse_json.hpp"
#include "tests/support/models.hpp"
#include "tools/explore/search.hpp"

int main(int argc, char** argv) {
  const bool smoke = argc > 1 && std::string_view(argv[1]) == "--smoke";
  sim::Registry registry;
  registry.add(models::Election::spec());
  const auto document = sim::parse_json(R"({"name": "elect", "duration": "1s", "systems": [{"protocol": "elect", "nodes": 3}]})");
  const sim::Loaded loaded = sim::load_scenario(*document, registry);
  const auto searched = search_all(loaded.scenario.value(), 1,
                                   sim::states::Bounds{.duplicates = sim::states::kAny, .depth = smoke ? 5 : sim::states::kAny});
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto states = static_cast<double>(searched->tally.states);
  fmt::print("{} states, {} steps, {:.2f} s of processor time, {:.0f} bytes for each state\n", searched->tally.states,
             searched->tally.steps, static_cast<double>(std::clock()) / CLOCKS_PER_SEC,
             static_cast<double>(usage.ru_maxrss) * 1024 / states);
  return searched->end == sim::states::Searched::End::violation ? 1 : 0;
}
