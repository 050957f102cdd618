#include "protocols/platform/kubernetes/images.hpp"

#include <type_traits>

#include "protocols/parts/admission/image_names.hpp"

namespace protocols::kubernetes {

namespace {

/// Copies the fields of these names.
template <class T>
void overlay(T& into, const T& from, const std::set<std::string>& names) {
  if (names.empty()) return;
  std::vector<const void*> sources;
  from.fields([&](const auto&... field) { sources = {&field...}; });
  std::size_t n = 0;
  const auto copy = [&](auto& field) {
    if (names.contains(std::string(sim::nth_name(T::field_list(), n))))
      field = *static_cast<const std::remove_cvref_t<decltype(field)>*>(sources[n]);
    ++n;
  };
  into.fields([&](auto&... field) { (copy(field), ...); });
}

template <class T>
std::string read_given(T& into, std::set<std::string>& given, const sim::Value::Map& members, const std::string& path) {
  for (const auto& [name, value] : members) given.insert(name);
  const std::vector<sim::Error> errors = sim::check::read_config(into, sim::Value(members), path);
  return errors.empty() ? "" : errors.front().where + ": " + errors.front().what;
}

std::string wrong_image(const ImageRule& rule) {
  if (rule.values.workers == 0) return "\"workers\" must be at least 1";
  if (rule.values.protocol.empty() && !(rule.values.mutant.empty() && rule.values.system.empty()))
    return R"("mutant" and "system" need "protocol" in the same entry)";
  if (rule.image == kSidecar && rule.values.protocol != "mesh") return "the image istio-proxy has the protocol mesh";
  if (!rule.service.registry.empty()) return "a pod finds others by their Services, and has no \"registry\"";
  if (!rule.values.calls.empty() && !rule.service.endpoints.empty()) return R"(each of the "endpoints" has its own "calls")";
  for (const char* name : {"cost", "workers", "queue", "calls", "keep_alive", "on_term", "crash_after", "run_for", "exit_code",
                           "memory", "memory_per_request"}) {
    if (!rule.values.protocol.empty() && rule.given.contains(name))
      return std::string("\"").append(name).append(R"(" is for a stand-in, and this entry has "protocol")");
  }
  return rule.service.wrong();
}

}  // namespace

std::string_view without_tag(std::string_view image) { return admission::without_tag(image); }

bool ImageRule::matches_image(std::string_view name) const { return admission::matches_image(image, name); }

bool ImageRule::applies_to(std::string_view container_image, const std::string& of_workload, bool serves) const {
  const bool meant = workload.empty() || (workload == of_workload && (serves || !image.empty()));
  return meant && matches_image(container_image);
}

std::vector<std::string> ImageRule::callees() const {
  std::vector<std::string> out = service.callees();
  out.insert(out.end(), values.calls.begin(), values.calls.end());
  for (const auto* needs : {&*liveness_needs, &*readiness_needs}) {
    if (*needs) out.insert(out.end(), (*needs)->begin(), (*needs)->end());
  }
  return out;
}

Behaviour behaviour_of(const std::vector<ImageRule>& rules, const std::string& image, const std::string& workload, bool serves) {
  std::vector<const ImageRule*> matching;
  for (const ImageRule& rule : rules) {
    if (rule.applies_to(image, workload, serves)) matching.push_back(&rule);
  }
  Behaviour out;
  for (const ImageRule* rule : matching) overlay(out.image, rule->values, rule->given);
  for (const ImageRule* rule : matching) {
    if (!serves && rule->image.empty()) continue;
    if (*rule->liveness_needs) *out.liveness_needs = **rule->liveness_needs;
    if (*rule->readiness_needs) *out.readiness_needs = **rule->readiness_needs;
  }
  services::Config& service = out.service;
  service.workers = out.image.workers;
  service.queue = out.image.queue;
  service.service_time = out.image.cost;
  service.timeout = 10_s;
  service.memory_base = out.image.memory;
  service.memory_per_job = out.image.memory_per_request;
  for (const std::string& callee : out.image.calls) service.calls += callee + ",";
  for (const ImageRule* rule : matching) overlay(service, rule->service, rule->service_given);
  if (!serves) {
    service.calls.clear();
    service.endpoints.clear();
  }
  return out;
}

// Every machine has pulled it before.
Behaviour sidecar_behaviour(const std::vector<ImageRule>& rules, const std::string& workload) {
  Behaviour out;
  out.image.pull = {};
  out.image.start = 500_ms;
  out.image.protocol = "mesh";
  for (const ImageRule& rule : rules) {
    if (rule.image == kSidecar && (rule.workload.empty() || rule.workload == workload)) overlay(out.image, rule.values, rule.given);
  }
  return out;
}

sim::Launch::Program sidecar_program(const Image& image, const std::string& identity, const Labels& labels) {
  sim::Value::List pairs;
  for (const auto& [key, value] : labels) pairs.emplace_back(std::string(key).append("=").append(value));
  sim::Launch::Program out = image.program();
  out.settings = sim::Value(sim::Value::Map{{"identity", identity}, {"labels", std::move(pairs)}}).to_json();
  if (image.settings.size() > 2) out.settings.replace(out.settings.size() - 1, 1, "," + image.settings.substr(1));
  return out;
}

std::string read_image_rule(ImageRule& into, const sim::Value& from, const std::string& path) {
  if (from.map() == nullptr)
    return path + ": found " + from.to_json() + R"(, expected an object such as {"image": "web", "start": "5s"})";
  sim::Value::Map own;
  const sim::Value* settings = from.find("settings");
  for (const auto& [name, value] : *from.map()) {
    if (name == "image" || name == "workload") {
      const std::string wrong = sim::check::detail::read(name == "image" ? into.image : into.workload, value);
      if (!wrong.empty()) return std::string(path).append("/").append(name).append(": ").append(wrong);
    } else if (name == "liveness_needs" || name == "readiness_needs") {
      auto& needs = name == "liveness_needs" ? into.liveness_needs : into.readiness_needs;
      const std::string wrong = sim::check::detail::read(needs->emplace(), value);
      if (!wrong.empty()) return std::string(path).append("/").append(name).append(": ").append(wrong);
    } else if (name != "settings") {
      own.emplace_back(name, value);
    }
  }
  if (std::string wrong = read_given(into.values, into.given, own, path); !wrong.empty()) return wrong;
  if (into.values.protocol == "service" && into.values.mutant.empty()) into.values.protocol.clear();  // a stand-in is one
  if (into.image == kSidecar && into.values.protocol.empty()) into.values.protocol = "mesh";
  if (into.given.contains("protocol") || into.image == kSidecar) into.given.insert({"settings", "mutant"});
  if (settings != nullptr && settings->map() == nullptr)
    return path + "/settings: found " + settings->to_json() + ", expected an object";
  if (settings != nullptr && !into.values.protocol.empty()) {
    into.values.settings = settings->to_json();
  } else if (settings != nullptr) {
    if (std::string wrong = read_given(into.service, into.service_given, *settings->map(), path + "/settings"); !wrong.empty())
      return wrong;
  }
  const std::string wrong = wrong_image(into);
  return wrong.empty() ? "" : path + ": " + wrong;
}

}  // namespace protocols::kubernetes
