#include "tools/drill/runs.hpp"

#include <algorithm>
#include <atomic>

#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "tools/manifests/trials.hpp"
#include "tools/sweep/crew.hpp"

namespace sim::drill {

namespace {

/// Of a large cluster, only so many machines are lost. The loss of each zone covers the others.
constexpr std::size_t kMostVariants = 12;

std::vector<std::string> sampled(const std::vector<std::string>& all) {
  std::vector<std::string> out(std::min(all.size(), kMostVariants));
  for (std::size_t i = 0; i < out.size(); ++i) out[i] = all[i * all.size() / out.size()];
  return out;
}

/// Each thread loads its own scenario: the objects of a cluster are shared without locks.
std::optional<Error> observe(const Value& document, const Registry& registry, Outcome& out) {
  const Loaded loaded = load_scenario(document, registry);
  if (!loaded.scenario) return loaded.errors.front();
  const Value& control = tree::at(document, manifests::control_path(document));
  const Value::List& images = tree::items(control, "config/images");
  const bool claims = std::any_of(images.begin(), images.end(), [](const Value& it) { return tree::has(it, "protocol"); });
  Run run(*loaded.scenario, out.seed, {.claims = claims, .history = claims, .measures = true});
  run.finish();
  for (MeasureReport& measure : run.measures()) {
    if (measure.name.ends_with(".workloads")) out.workloads = std::move(measure.value);
    if (measure.name.ends_with(".drains")) out.drained = tree::items(measure.value, "unfinished").empty();
  }
  out.promises = run.promises();
  if (!claims) return std::nullopt;
  const Report report = run.report();
  if (const ClaimReport* broken = report.violation(); broken != nullptr && broken->kind != "promise")
    out.violation = broken->name + ": " + broken->message;
  return std::nullopt;
}

}  // namespace

const Value& Outcome::of(const std::string& workload) const {
  static const Value nil;
  const Value* found = workloads.find(workload);
  return found == nullptr ? nil : *found;
}

Result<std::vector<Outcome>> Runner::run(const Value& scenario, std::string_view trial) const {
  const std::vector<std::string> variants = sampled(manifests::variants_of(scenario, trial));
  std::vector<Value> documents;
  for (const std::string& variant : variants) {
    auto document = manifests::with_trial(scenario, variant);
    if (!document) return document.error();
    documents.push_back(*std::move(document));
  }
  std::vector<Outcome> out;
  for (std::uint64_t seed = 1; out.size() < runs && !variants.empty(); ++seed) {
    for (const std::string& variant : variants) out.push_back({variant, seed});
  }
  std::vector<std::optional<Error>> errors(out.size());
  std::atomic<std::size_t> next{0};
  std::atomic<std::size_t> done{0};
  cli::run_crew(jobs, [&](bool main) {
    for (std::size_t i = next++; i < out.size(); i = next++) {
      errors[i] = observe(documents[i % documents.size()], registry, out[i]);
      ++done;
      if (main) progress(done, out.size());
    }
  });
  for (const std::optional<Error>& error : errors) {
    if (error) return *error;
  }
  return out;
}

}  // namespace sim::drill
