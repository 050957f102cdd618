#include "tools/manifests/redact.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cassert>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "protocols/parts/admission/admission.hpp"
#include "protocols/parts/admission/redacted.hpp"
#include "sim/core/tree.hpp"
#include "tools/manifests/objects.hpp"
#include "tools/manifests/simulated_fields.hpp"

namespace sim::manifests {

namespace {

namespace admission = protocols::admission;

void annotate(Value& object, std::string_view key, std::string text) {
  tree::slot(tree::reach(object, "metadata/annotations"), key) = std::move(text);
}

/// The digest of a template names its pods, and a change of it starts a rollout. `path` leads to the template.
void restore_digest(Value& object, const std::string& path, std::uint64_t wanted) {
  const auto digest = [&] { return admission::template_digest(tree::at(admission::admit(object).object, path)); };
  if (digest() == wanted) return;
  annotate(tree::reach(object, path), admission::kDigestAnnotation, "0");
  const std::uint64_t difference = digest() ^ wanted;
  annotate(tree::reach(object, path), admission::kDigestAnnotation, fmt::format("{:016x}", difference));
}

void redact_object(Value& object) {
  const admission::Admitted whole = admission::admit(object);
  if (!whole.errors.empty() || whole.simulated.empty()) return;
  const Value written = std::exchange(object, simulated_fields(object, whole.simulated));
  keep_immutable_fields(object, written);
  const std::set<std::string> reported(whole.unsimulated.begin(), whole.unsimulated.end());
  if (!reported.empty()) annotate(object, admission::kNotSimulatedAnnotation, fmt::format("{}", fmt::join(reported, " ")));
  if (const auto pointer = admission::template_of(whole.simulated)) {
    const std::string path = pointer->empty() ? "" : pointer->substr(1);
    restore_digest(object, path, admission::template_digest(tree::at(whole.object, path)));
  }
  assert(admission::admit(object).errors.empty());
}

void redact_objects(Value& in, std::string_view path) {
  if (tree::at(in, path).list() == nullptr) return;
  for (Value& object : tree::list_at(in, path)) redact_object(object);
}

}  // namespace

void redact(Value& scenario) {
  if (tree::at(scenario, "systems").list() == nullptr) return;
  for (Value& system : tree::list_at(scenario, "systems")) {
    if (tree::text(system, "protocol") != "kubernetes") continue;
    redact_objects(system, "config/objects");
    if (tree::at(system, "config/actions").list() == nullptr) continue;
    for (Value& action : tree::list_at(system, "config/actions")) redact_objects(action, "apply");
  }
}

}  // namespace sim::manifests
