#include "protocols/parts/admission/admission.hpp"
#include "sim/core/tree.hpp"
#include "sim/manifests/convert.hpp"

namespace sim::manifests {

Output from_kubernetes(const Input& input) {
  Output out;
  Value::List objects;
  for (const yaml::Document& document : input.documents) {
    const protocols::admission::Admitted admitted = protocols::admission::admit(document.value);
    for (const Error& error : admitted.errors) out.errors.push_back(document.mistake(error.where, error.what));
    if (!admitted.simulated.empty()) objects.push_back(document.value);
  }
  const Value control =
      Value::Map{{"protocol", "kubernetes"}, {"nodes", std::int64_t{3}}, {"config", Value::Map{{"objects", objects}}}};
  out.scenario = Value::Map{{"name", input.name}, {"systems", Value::List{control}}, {"duration", "60s"}};
  return out;
}

}  // namespace sim::manifests
