// What is said of several objects together.
#include <algorithm>
#include <map>
#include <set>

#include "protocols/parts/admission/steps.hpp"

namespace protocols::admission {

namespace {

/// "/spec/template/spec/containers/0/lifecycle/postStart" is "lifecycle.postStart".
std::string field_name(const std::string& pointer) {
  constexpr std::string_view kAnnotations = "/metadata/annotations/";
  if (const std::size_t at = pointer.find(kAnnotations); at != std::string::npos)
    return "the annotation " + pointer.substr(at + kAnnotations.size());
  std::string out;
  for (const std::string& step : words_of(pointer, '/')) {
    if (step == "spec" || step == "containers" || step == "initContainers") {
      out.clear();
    } else if (step.find_first_not_of("0123456789") != std::string::npos) {
      out += (out.empty() ? "" : ".") + step;
    }
  }
  return out;
}

}  // namespace

std::vector<bool> owned(const std::vector<Admitted>& all) {
  const auto key = [](const Value& in, const std::string& kind, const std::string& name) {
    return namespace_of(in) + "/" + kind + "/" + name;
  };
  std::set<std::string> present;
  for (const Admitted& it : all) {
    if (template_of(it.simulated)) present.insert(key(it.object, it.simulated, tree::text(it.object, "metadata/name")));
  }
  std::vector<bool> out;
  for (const Admitted& it : all) {
    const Value::List& owners = tree::items(it.object, "metadata/ownerReferences");
    out.push_back(template_of(it.simulated) && std::any_of(owners.begin(), owners.end(), [&](const Value& owner) {
                    const std::string kind = tree::text(owner, "kind");
                    const std::string name = tree::text(owner, "name");
                    // The owner between them may have been left out. Its name is that of its own owner, and a suffix.
                    const std::string above = kind == "ReplicaSet" ? "Deployment" : kind == "Job" ? "CronJob" : "";
                    return present.contains(key(it.object, kind, name)) ||
                           present.contains(key(it.object, above, name.substr(0, name.rfind('-'))));
                  }));
  }
  return out;
}

std::vector<std::string> not_simulated(const std::vector<Admitted>& all) {
  std::map<std::string, std::size_t> kinds;
  std::map<std::string, std::set<std::string>> fields;
  for (const Admitted& it : all) {
    if (it.simulated.empty()) ++kinds[tree::text(it.object, "kind")];
    for (const std::string& pointer : it.unsimulated)
      fields[field_name(pointer)].insert(it.simulated + " " + tree::text(it.object, "metadata/name"));
  }
  std::vector<std::string> out;
  for (const auto& [kind, count] : kinds)
    (out.empty() ? out.emplace_back("not simulated: ") : out.back() += ", ") += std::to_string(count) + " " + kind;
  for (const auto& [field, objects] : fields) {
    constexpr std::size_t kNamed = 3;
    std::string& line = out.emplace_back("not simulated: " + field + " of ");
    std::size_t n = 0;
    for (auto at = objects.begin(); at != objects.end() && n < kNamed; ++at) line += (n++ == 0 ? "" : ", ") + *at;
    if (objects.size() > kNamed) line += " and " + std::to_string(objects.size() - kNamed) + " more";
  }
  return out;
}

}  // namespace protocols::admission
