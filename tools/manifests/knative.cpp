#include "tools/manifests/knative.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "protocols/parts/admission/admission.hpp"
#include "sim/core/ratio.hpp"
#include "sim/core/time.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/words.hpp"
#include "tools/manifests/knative_trials.hpp"

namespace sim::manifests {

namespace knative {
namespace {

namespace admission = protocols::admission;
using yaml::Document;
/// Settings of a function, as its line in `functions` has them.
using Settings = std::map<std::string, std::string>;

constexpr std::string_view kAutoscaling = "autoscaling.knative.dev/";

enum class Form : std::uint8_t { count, number, percent, duration, flag, word };
struct Knob {
  std::string_view annotation;  ///< after the prefix; empty: there is none
  std::string_view key;         ///< of a ConfigMap; empty: there is none
  std::string_view setting;     ///< empty: it is not simulated. With a '-': it only gives another setting its default
  Form form;
};
constexpr std::array kKnobs{
    Knob{"class", "pod-autoscaler-class", "-class", Form::word},
    Knob{"metric", "", "metric", Form::word},
    Knob{"target", "", "target", Form::number},
    Knob{"", "container-concurrency-target-default", "-concurrency", Form::number},
    Knob{"", "requests-per-second-target-default", "-rps", Form::number},
    Knob{"target-utilization-percentage", "", "target_utilization", Form::percent},
    Knob{"", "container-concurrency-target-percentage", "-utilization", Form::percent},
    Knob{"target-burst-capacity", "target-burst-capacity", "target_burst_capacity", Form::count},
    Knob{"window", "stable-window", "stable_window", Form::duration},
    Knob{"panic-window-percentage", "panic-window-percentage", "panic_window", Form::percent},
    Knob{"panic-threshold-percentage", "panic-threshold-percentage", "panic_threshold", Form::percent},
    Knob{"", "max-scale-up-rate", "max_scale_up_rate", Form::number},
    Knob{"", "max-scale-down-rate", "max_scale_down_rate", Form::number},
    Knob{"min-scale", "min-scale", "min_scale", Form::count},
    Knob{"max-scale", "max-scale", "max_scale", Form::count},
    Knob{"initial-scale", "initial-scale", "initial_scale", Form::count},
    Knob{"activation-scale", "", "activation_scale", Form::count},
    Knob{"scale-down-delay", "scale-down-delay", "scale_down_delay", Form::duration},
    Knob{"", "enable-scale-to-zero", "enable_scale_to_zero", Form::flag},
    Knob{"", "scale-to-zero-grace-period", "scale_to_zero_grace_period", Form::duration},
    Knob{"scale-to-zero-pod-retention-period", "scale-to-zero-pod-retention-period", "scale_to_zero_pod_retention_period",
         Form::duration},
    Knob{"", "container-concurrency", "container_concurrency", Form::count},
    Knob{"", "revision-timeout-seconds", "-timeout", Form::count},
};

bool is_serving(const Document& d) { return tree::text(d.value, "apiVersion").starts_with("serving.knative.dev/"); }
bool is_settings(const Document& d) {
  const std::string name = tree::text(d.value, "metadata/name");
  const bool there = tree::text(d.value, "metadata/namespace") == "knative-serving";
  return tree::text(d.value, "kind") == "ConfigMap" && (name == "config-autoscaler" || (name == "config-defaults" && there));
}

/// Knative takes both min-scale and minScale.
std::string spelling_of(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (c != '-') out += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return out;
}

/// The text as a setting takes it.
Result<std::string> setting_text(Form form, const std::string& text) {
  const bool negative = text.starts_with('-');
  const auto number =
      text.find_first_not_of("-.0123456789") == std::string::npos ? parse_ratio(text.substr(negative ? 1 : 0)) : Error{};
  if (form == Form::count && number && number->billionths % Ratio::kOne == 0)
    return fmt::format("{}{}", negative ? "-" : "", number->billionths / Ratio::kOne);
  if (form == Form::count) return Error{"", "expected an integer"};
  if (form == Form::number || form == Form::percent) {
    if (!number || negative || *number == Ratio{}) return Error{"", "expected a number above 0"};
    return form == Form::percent ? text + "%" : text;
  }
  if (form == Form::duration) {
    const auto ns = admission::nanoseconds(text);
    if (!ns || *ns < 0) return Error{"", "expected a duration such as 30s or 1m30s"};
    return to_text(Duration{*ns});
  }
  if (form == Form::flag && spelling_of(text) != "true" && spelling_of(text) != "false") return Error{"", "expected true or false"};
  return form == Form::flag ? spelling_of(text) : text;
}

struct Revision {
  std::string name;
  Value pattern;  ///< its template
  Settings settings;
  const Document* document = nullptr;
};
/// A Service, or a Configuration and a Route. An object that comes again is applied again.
struct Service {
  std::vector<Revision> revisions;
  const Document* route = nullptr;
};

class Converter {
 public:
  Output convert(const Input& input) {
    for (const Document& d : input.documents) {
      if (is_settings(d)) read_settings(d);
    }
    std::set<std::string> others;
    for (const Document& d : input.documents) {
      const std::string kind = tree::text(d.value, "kind");
      if (is_serving(d) && (kind == "Service" || kind == "Configuration" || kind == "Route")) {
        read_object(d, kind);
      } else if (!is_settings(d)) {
        others.insert(kind.empty() ? "a document without a kind" : kind);
      }
    }
    if (!others.empty()) leave_out(fmt::format("Not simulated: {}.", fmt::join(others, ", ")));
    if (services_.empty()) {
      remark("The files have no Service, so an example runs with their settings.");
      services_["example"].revisions.push_back({"example-00001", {}, resolved(defaults_, "example"), &input.documents.front()});
    }
    const bool routes = std::any_of(services_.begin(), services_.end(), [](const auto& s) { return s.second.route != nullptr; });
    for (const auto& [name, service] : services_) {
      if (errors_.empty() && (service.route != nullptr || !routes)) add_functions(name, service);
    }
    const auto place_of = [documents = std::move(documents_)](std::size_t function, std::string_view pointer) {
      return function < documents.size() ? documents[function].place_of(pointer) : std::string();
    };
    return {scenario(input), errors_, place_of};
  }

 private:
  static void add_once(Value::List& texts, const std::string& text) {
    if (std::find(texts.begin(), texts.end(), Value(text)) == texts.end()) texts.emplace_back(text);
  }
  void remark(const std::string& text) { add_once(remarks_, text); }
  void leave_out(const std::string& text) { add_once(not_simulated_, text); }

  void read_knob(const Document& d, const std::string& pointer, const Knob& knob, const Value& value, Settings& into) {
    if (value.text() == nullptr)
      return errors_.push_back(d.mistake(pointer, "expected a string: put the value in quotation marks"));
    const auto text = setting_text(knob.form, *value.text());
    if (!text) return errors_.push_back(d.mistake(pointer, fmt::format("found {}, {}", value.to_json(), text.error().what)));
    into[std::string(knob.setting)] = *text;
  }

  void read_settings(const Document& d) {
    const std::string name = tree::text(d.value, "metadata/name");
    for (const auto& [key, value] : tree::members(d.value, "data")) {
      const auto* knob = std::find_if(kKnobs.begin(), kKnobs.end(), [&wanted = key](const Knob& k) { return k.key == wanted; });
      if (key == "_example") {
        remark(name + ": what stands under _example sets nothing.");
      } else if (knob == kKnobs.end() || key.empty()) {
        leave_out(fmt::format("{}: {} is not simulated.", name, key));
      } else {
        read_knob(d, path_to("/data", key), *knob, value, defaults_);
      }
    }
  }

  void refuse_unknown(const Document& d, const std::string& pointer, const std::vector<std::string>& known) {
    for (const auto& [key, value] : tree::members(d.value, pointer.substr(1))) {
      if (std::find(known.begin(), known.end(), key) == known.end())
        errors_.push_back(d.mistake(path_to(pointer, key), "unknown field, " + expected_one_of(key, known)));
    }
  }

  static std::string qualified(const Document& d, const std::string& name) {
    const std::string space = admission::namespace_of(d.value);
    return space == "default" ? name : space + "/" + name;
  }

  void read_object(const Document& d, const std::string& kind) {
    if (tree::text(d.value, "apiVersion") != "serving.knative.dev/v1")
      return errors_.push_back(d.mistake("/apiVersion", "this version is no longer served, expected serving.knative.dev/v1"));
    const std::string name = tree::text(d.value, "metadata/name", tree::text(d.value, "metadata/generateName"));
    if (name.empty()) return errors_.push_back(d.mistake("/metadata", "it needs a name"));
    for (const auto& [key, value] : tree::members(d.value, "metadata/annotations")) {
      if (key.starts_with(kAutoscaling))
        errors_.push_back(
            d.mistake(path_to("/metadata/annotations", key), "it works only under spec.template.metadata.annotations"));
    }
    refuse_unknown(d, "/spec", {"template", "traffic"});
    Service& service = services_[qualified(d, name)];
    if (kind != "Configuration") service.route = &d;
    if (kind == "Route") return;
    const Value& pattern = tree::at(d.value, "spec/template");
    if (!service.revisions.empty() && service.revisions.back().pattern == pattern) return;
    const std::string revision =
        qualified(d, tree::text(pattern, "metadata/name", fmt::format("{}-{:05}", name, service.revisions.size() + 1)));
    Settings settings = defaults_;
    read_annotations(d, revision, settings);
    read_pod(d, revision, settings);
    service.revisions.push_back({revision, pattern, resolved(std::move(settings), revision), &d});
  }

  void read_annotations(const Document& d, const std::string& revision, Settings& into) {
    const std::string place = "/spec/template/metadata/annotations";
    for (const auto& [key, value] : tree::members(d.value, place.substr(1))) {
      if (key.find("knative.dev/") == std::string::npos) continue;
      const std::string name = key.starts_with(kAutoscaling) ? spelling_of(key.substr(kAutoscaling.size())) : "";
      const auto* knob =
          std::find_if(kKnobs.begin(), kKnobs.end(), [&](const Knob& k) { return spelling_of(k.annotation) == name; });
      if (name.empty() || knob == kKnobs.end()) {
        leave_out(fmt::format("{}: the annotation {} is not simulated.", revision, key));
      } else {
        read_knob(d, path_to(place, key), *knob, value, into);
      }
    }
  }

  void read_pod(const Document& d, const std::string& revision, Settings& into) {
    const std::string place = "/spec/template/spec";
    const Value& pod = tree::at(d.value, place.substr(1));
    refuse_unknown(d, "/spec/template", {"metadata", "spec"});
    refuse_unknown(d, place,
                   {"containers",
                    "containerConcurrency",
                    "timeoutSeconds",
                    "responseStartTimeoutSeconds",
                    "idleTimeoutSeconds",
                    "affinity",
                    "automountServiceAccountToken",
                    "dnsConfig",
                    "dnsPolicy",
                    "enableServiceLinks",
                    "hostAliases",
                    "hostIPC",
                    "hostNetwork",
                    "hostPID",
                    "imagePullSecrets",
                    "initContainers",
                    "nodeSelector",
                    "priorityClassName",
                    "runtimeClassName",
                    "schedulerName",
                    "securityContext",
                    "serviceAccountName",
                    "shareProcessNamespace",
                    "tolerations",
                    "topologySpreadConstraints",
                    "volumes"});
    if (tree::items(pod, "containers").empty()) errors_.push_back(d.mistake(place, "it needs a list of containers"));
    for (const auto& [field, setting] :
         {std::pair{"containerConcurrency", "container_concurrency"}, {"timeoutSeconds", "-timeout"}}) {
      if (tree::at(pod, field).is_nil()) continue;
      if (tree::integer(pod, field, -1) < 0) errors_.push_back(d.mistake(path_to(place, field), "expected an integer from 0"));
      into[setting] = std::to_string(tree::integer(pod, field));
    }
    for (const char* field : {"responseStartTimeoutSeconds", "idleTimeoutSeconds", "affinity", "initContainers", "nodeSelector",
                              "topologySpreadConstraints"}) {
      if (tree::has(pod, field)) leave_out(fmt::format("{}: {} is not simulated.", revision, field));
    }
    read_containers(d, revision, into);
  }

  void read_containers(const Document& d, const std::string& revision, Settings& into) {
    const Value::List& containers = tree::items(d.value, "spec/template/spec/containers");
    std::int64_t delay = 0;
    std::map<std::string, std::int64_t> requests;
    for (std::size_t i = 0; i < containers.size(); ++i) {
      for (const std::string resource : {"cpu", "memory"}) {
        const std::string request = "resources/requests/" + resource;
        const std::string path = tree::has(containers[i], request) ? request : "resources/limits/" + resource;
        if (!tree::has(containers[i], path)) continue;
        const auto amount = (resource == "cpu" ? admission::milli : admission::units)(tree::at(containers[i], path));
        if (!amount)
          errors_.push_back(
              d.mistake(fmt::format("/spec/template/spec/containers/{}/{}", i, path), "expected a quantity such as 500m or 128Mi"));
        requests[resource] = std::min(requests[resource] + amount.value_or(0), std::int64_t{1} << 50U);
      }
      delay = std::max({delay, tree::integer(containers[i], "readinessProbe/initialDelaySeconds"),
                        tree::integer(containers[i], "startupProbe/initialDelaySeconds")});
      if (tree::has(containers[i], "livenessProbe") || tree::has(containers[i], "readinessProbe"))
        leave_out(revision + ": its probes always succeed; only their initial delay counts.");
    }
    if (delay > 0) into["init"] = fmt::format("{}s", delay);
    if (requests["cpu"] > 0) into["millicores"] = std::to_string(requests["cpu"]);
    if (requests["memory"] > 0) into["memory"] = std::to_string((requests["memory"] + 0xFFFFF) >> 20U);
    if (requests["cpu"] <= 0 || requests["memory"] <= 0)
      remark("Assumed for the bill: a pod without requests has 1 core and 128 MiB.");
  }

  /// Applies the settings with a '-'.
  Settings resolved(Settings s, const std::string& revision) {
    const auto value = [&](const std::string& key) { return s.contains(key) ? s[key] : ""; };
    if (!value("-class").empty() && !value("-class").starts_with("kpa")) {
      leave_out(fmt::format("{}: the autoscaler {} is not simulated; it is scaled by concurrency, and not to zero.", revision,
                            value("-class")));
      s.erase("metric");
      s.erase("target");
      s["enable_scale_to_zero"] = "false";
    }
    const bool rps = value("metric") == "rps";
    const bool limited = !rps && !value("container_concurrency").empty() && value("container_concurrency") != "0";
    if (const std::string target = value(rps ? "-rps" : "-concurrency"); !target.empty() && !limited) s.emplace("target", target);
    if (const std::string share = value("-utilization"); !share.empty() && !rps) {
      const auto number = parse_ratio(share.substr(0, share.size() - 1));
      s.emplace("target_utilization", *number <= Ratio::one() ? to_text(*number) : share);  // Knative also takes 0.7
    }
    if (!value("-timeout").empty()) s["timeout"] = value("-timeout") + "s";
    std::erase_if(s, [](const auto& entry) { return entry.first.starts_with('-'); });
    return s;
  }

  /// The revision that an entry of `traffic` means. Null: there is none.
  const Revision* revision_of(const Service& service, const Document& d, const Value& target) const {
    const auto other = services_.find(qualified(d, tree::text(target, "configurationName")));
    const Service& owner = other == services_.end() ? service : other->second;
    const std::string wanted = qualified(d, tree::text(target, "revisionName"));
    for (const auto& [name, any] : services_) {
      for (const Revision& revision : any.revisions) {
        if (revision.name == wanted) return &revision;
      }
    }
    return owner.revisions.empty() ? nullptr : &owner.revisions.back();
  }

  // A revision that no route names is unreachable, and has no pods.
  void add_functions(const std::string& name, const Service& service) {
    const Value::List none;
    const Value::List& traffic = service.route == nullptr ? none : tree::items(service.route->value, "spec/traffic");
    std::map<std::string, std::pair<const Revision*, std::int64_t>> shares;
    if (traffic.empty() && !service.revisions.empty()) shares[service.revisions.back().name] = {&service.revisions.back(), 100};
    std::int64_t sum = traffic.empty() && !shares.empty() ? 100 : 0;
    for (std::size_t i = 0; i < traffic.size(); ++i) {
      const Document& d = *service.route;
      const std::string place = "/spec/traffic/" + std::to_string(i);
      refuse_unknown(d, place, {"revisionName", "configurationName", "latestRevision", "percent", "tag", "url"});
      const Revision* revision = revision_of(service, d, traffic[i]);
      if (revision == nullptr) return errors_.push_back(d.mistake(place, "the files have no such Configuration or revision"));
      const std::string wanted =
          tree::has(traffic[i], "revisionName") ? qualified(d, tree::text(traffic[i], "revisionName")) : revision->name;
      if (wanted != revision->name)
        remark(fmt::format("Assumed: {}, which is not in the files, is like {}.", wanted, revision->name));
      if (tree::has(traffic[i], "tag")) leave_out(name + ": no request uses a tag.");
      const std::int64_t percent = std::clamp<std::int64_t>(tree::integer(traffic[i], "percent"), -1, 101);
      shares[wanted] = {revision, shares[wanted].second + percent};
      sum += percent;
    }
    if (sum != 100)
      return errors_.push_back(
          service.route->mistake("/spec/traffic", fmt::format("the percents add up to {}, expected 100", sum)));
    for (const auto& [revision, share] : shares) {
      std::string line = fmt::format("{} route={} percent={}", revision, name, share.second);
      for (const auto& [key, value] : share.first->settings) line += fmt::format(" {}={}", key, value);
      functions_.emplace_back(std::move(line));
      documents_.push_back(*share.first->document);
    }
    ++routes_;
  }

  Value scenario(const Input& input) {
    remark("Assumed, unless a scenario sets cold_start and duration: a pod is ready after 2.3 s, and a request takes 100 ms.");
    if (!tree::has(input.given, "clients")) remark(std::string(kDefaultLoad));
    // The files promise nothing about the number of pods, so an overshoot is a measure, and does not end the run.
    const Value config =
        Value::Map{{"platform", "knative"}, {"cold_start", "2s"}, {"overshoot_limit", std::int64_t{0}}, {"functions", functions_}};
    const Value system =
        Value::Map{{"name", "knative"}, {"protocol", "serverless"}, {"nodes", std::int64_t{4}}, {"config", config}};
    const Value clients = Value::Map{{"keys", std::max<std::int64_t>(routes_, 1)},
                                     {"interval", "100ms"},
                                     {"from", "120s"},
                                     {"until", "180s"},
                                     {"rate", Value::Map{{"150s", std::int64_t{50}}}},
                                     {"in_flight", std::int64_t{20'000}},
                                     {"give_up_after", "300s"}};
    Value out = Value::Map{{"name", input.name}, {"remarks", remarks_}};
    if (!not_simulated_.empty()) tree::put(out, "not_simulated", not_simulated_);
    tree::merge(out, Value::Map{{"systems", Value::List{system}}, {"clients", Value::List{clients}}, {"duration", "360s"}});
    return out;
  }

  Settings defaults_;
  std::map<std::string, Service> services_;
  Value::List functions_;
  std::vector<Document> documents_;  // by function
  std::int64_t routes_ = 0;
  Value::List remarks_;
  Value::List not_simulated_;
  std::vector<Error> errors_;
};

}  // namespace
}  // namespace knative

bool is_knative(const Input& input) {
  const auto count = [&](auto is) { return std::count_if(input.documents.begin(), input.documents.end(), is); };
  const auto workloads =
      count([](const yaml::Document& d) { return protocols::admission::template_of(tree::text(d.value, "kind")).has_value(); });
  const auto serving = count(knative::is_serving);
  return serving >= workloads && serving + count(knative::is_settings) > 0;
}

Output from_knative(const Input& input) { return knative::Converter().convert(input); }

}  // namespace sim::manifests
