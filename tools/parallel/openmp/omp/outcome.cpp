#include "tools/parallel/openmp/omp/outcome.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "sim/core/tree.hpp"
#include "tools/parallel/openmp/omp/execution.hpp"
#include "tools/parallel/openmp/omp/log_reader.hpp"
#include "tools/sweep/letters.hpp"

namespace sim::programs::openmp {

namespace {

/// One race for each pair of lines and each variable. One without a name is left out if its lines also race on a variable, as
/// those do that append to a string: its characters are on the heap.
std::vector<Finding> distinct(std::vector<Finding> all) {
  using Lines = std::set<std::pair<std::string, std::string>>;
  const auto lines_of = [](const Finding& race) {
    Lines out;
    for (const Finding::Party& it : race.parties) out.emplace(it.place.path, it.place.text());
    return out;
  };
  std::set<std::pair<Lines, std::string>> seen;
  for (const Finding& it : all) {
    if (it.kind == "data-race" && !it.variable.empty()) seen.emplace(lines_of(it), "");
  }
  std::vector<Finding> out;
  for (Finding& it : all) {
    if (it.kind != "data-race" || (it.parties.size() == 2 && seen.emplace(lines_of(it), it.variable).second))
      out.push_back(std::move(it));
  }
  return out;
}

bool suppresses(const std::string& suppression, const Finding& finding) {
  const auto is_at = [&](const Finding::Party& it) {
    return it.place.line != 0 && fmt::format("/{}:{}", it.place.path, it.place.line).ends_with("/" + suppression);
  };
  return finding.kind == "data-race" &&
         (suppression == finding.variable || std::any_of(finding.parties.begin(), finding.parties.end(), is_at));
}

void add_unless_suppressed(Finding finding, const Setup& setup, Outcome& out) {
  bool hidden = false;
  for (const std::string& it : setup.suppressions) {
    if (!suppresses(it, finding)) continue;
    hidden = true;
    out.suppressions.insert(it);
    out.caveats.add_not_checked(
        {.what = fmt::format("the data race {} at {}", finding.variable.empty() ? "of two accesses" : "on " + finding.variable,
                             std::min(finding.parties[0].place.text(), finding.parties[1].place.text())),
         .why = "--suppress " + it});
  }
  if (!hidden) out.add(std::move(finding));
}

}  // namespace

void Outcome::add(Finding found) {
  if (!finding) finding = found;
  findings.push_back(std::move(found));
}

bool Outcome::has(std::string_view kind) const {
  return std::any_of(findings.begin(), findings.end(), [&](const Finding& it) { return it.kind == kind; });
}

Outcome::Thread Outcome::all() const {
  Thread sum;
  for (const Thread& it : threads)
    sum = {sum.work + it.work, sum.busy + it.busy, sum.overhead + it.overhead, sum.waited + it.waited, sum.chunks + it.chunks};
  return sum;
}

Result<Outcome> outcome_of_record(Binary& binary, const Setup& setup, const Value& record) {
  if (tree::has(record, "error")) return Error{"", tree::text(record, "error")};
  Outcome out;
  out.seed = cli::number_at(record, "seed");
  out.team = static_cast<std::uint32_t>(tree::integer(record, "team"));
  std::istringstream log(tree::text(record, "log"));
  std::vector<Finding> found = distinct(read_log(log, binary, setup, out));
  const bool stopped = !found.empty() && (found.back().kind != "data-race" || setup.first_race);
  for (Finding& it : found) add_unless_suppressed(std::move(it), setup, out);
  if (!stopped && tree::has(record, "failure"))
    out.add({.kind = tree::text(record, "failure/kind"), .text = tree::text(record, "failure/text")});
  out.output = tree::text(record, "output");
  out.errors = tree::text(record, "errors");
  return out;
}

Result<Outcome> run(Binary& binary, const Setup& setup, std::uint64_t seed) {
  const Value order = execution_order(binary.path(), setup, seed);
  return outcome_of_record(binary, setup, execution_task(order).run({.number = 0}));
}

}  // namespace sim::programs::openmp
