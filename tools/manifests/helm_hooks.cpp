#include "tools/manifests/helm_hooks.hpp"

#include "protocols/parts/admission/redacted.hpp"
#include "tools/manifests/app.hpp"

namespace sim::manifests {

using admission::annotation_of;

void leave_out_idle_hooks(Objects& objects) {
  std::vector<std::string> names;
  std::erase_if(objects.kept, [&](const yaml::Document& it) {
    const std::string events = annotation_of(it.value, "helm.sh/hook");
    if (events.empty() || events.find("-install") != std::string::npos || events.find("-upgrade") != std::string::npos)
      return false;
    names.push_back(tree::text(it.value, "kind") + " " + tree::text(it.value, "metadata/name"));
    return true;
  });
  if (!names.empty())
    objects.not_simulated.push_back("Helm's hooks for a test, a rollback or a deletion are left out: " + listed(names));
}

bool is_deleted_after_success(const Value& object) {
  return tree::text(object, "kind") == "Job" && !annotation_of(object, "helm.sh/hook").empty() &&
         annotation_of(object, "helm.sh/hook-delete-policy").find("hook-succeeded") != std::string::npos;
}

}  // namespace sim::manifests
