#include "tools/parallel/openmp/omp/race_rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "tools/host/os/terminal.hpp"

namespace sim::programs::openmp {

std::string race_key(const Finding& race, const std::string& variable) {
  std::set<std::string> lines;
  for (const Finding::Party& party : race.parties) lines.insert(party.place.path + " " + party.place.text());
  return fmt::format("{}\n{}", variable, fmt::join(lines, "\n"));
}

void DistinctRaces::announce(const Finding& finding) {
  if (finding.kind == "data-race" && !finding.variable.empty()) seen_.insert(race_key(finding, ""));
}

bool DistinctRaces::is_new(const Finding& race) {
  return race.parties.size() == 2 && seen_.insert(race_key(race, race.variable)).second;
}

std::optional<check::Caveat> suppressed(const Finding& finding, const std::string& suppression) {
  const auto is_at = [&](const Finding::Party& party) {
    return party.place.line != 0 && fmt::format("/{}:{}", party.place.path, party.place.line).ends_with("/" + suppression);
  };
  if (finding.kind != "data-race") return std::nullopt;
  if (suppression != finding.variable && std::none_of(finding.parties.begin(), finding.parties.end(), is_at)) return std::nullopt;
  const std::string subject = finding.variable.empty() ? "of two accesses" : "on " + finding.variable;
  const std::string line = std::min(finding.parties[0].place.text(), finding.parties[1].place.text());
  return check::Caveat{.what = fmt::format("the data race {} at {}", subject, line), .why = "--suppress " + suppression};
}

void note_unused_suppressions(const std::vector<std::string>& suppressions, const check::Caveats& caveats) {
  for (const std::string& suppression : suppressions) {
    const std::string option = "--suppress " + suppression;
    const auto uses = [&](const check::Caveat& caveat) { return caveat.why == option; };
    if (std::none_of(caveats.not_checked.begin(), caveats.not_checked.end(), uses))
      cli::complain(option + ": no race has this variable or this line");
  }
}

}  // namespace sim::programs::openmp
