// Objects: which documents go into a scenario, and what of them. A Secret never does.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/manifests/convert.hpp"

namespace sim::manifests {

/// The label, or the annotation, by which a pod asks for Istio's sidecar or refuses it.
inline constexpr std::string_view kInject = "sidecar.istio.io/inject";

struct Objects {
  std::vector<yaml::Document> kept;          ///< those that are simulated, and that no other one owns or replaces
  std::map<std::string, Value> config_maps;  ///< their data, by "NAMESPACE/NAME"
  std::set<std::string> injected;            ///< the namespaces that ask for Istio's sidecars
  std::string census;                        ///< "12 Deployment, 12 Service"
  std::vector<std::string> remarks;
  std::vector<std::string> not_simulated;  ///< the remarks on the other kinds
  std::vector<Error> errors;
};

/// Admits each document as the API server would.
Objects sorted_out(const std::vector<yaml::Document>& documents, const Registry& registry);

/// The object without what only its programs or its tools read: variables, arguments, annotations of others, and status. A template
/// gets a digest of itself, so that a change in them still rolls out. The result decides the names of pods, and so the digest of a
/// run: what else must not be stored is removed by redact(), which changes no run.
Value stripped(const Value& object);

/// Notes in `reduced`, which is `whole` without some fields, what an apply must know of them: whether it changes an immutable one.
void keep_immutable_fields(Value& reduced, const Value& whole);

/// Kind, namespace and name.
std::string identity_of(const Value& object);

}  // namespace sim::manifests
