// Autoscalers that can never act. The objects alone decide that.
#include <fmt/format.h>

#include <algorithm>

#include "protocols/parts/admission/redacted.hpp"
#include "protocols/platform/kubernetes/autoscaling.hpp"
#include "tools/drill/causes.hpp"
#include "tools/drill/remedies.hpp"

namespace sim::drill {

namespace {

using manifests::Workload;

std::optional<Cause> autoscaler_without_request(const Examination& exam, std::size_t workload) {
  const Workload& it = exam.app.workloads[workload];
  if (!it.autoscaler) return std::nullopt;
  const kubernetes::Autoscaler& autoscaler = *exam.app.as<kubernetes::Autoscaler>(*it.autoscaler);
  kubernetes::ScalingReach reach = kubernetes::reach_of(autoscaler, it.pod_spec());
  const Value& annotations = tree::at(exam.app.objects[*it.autoscaler].object, "metadata/annotations");
  if (const Value* others = annotations.find(manifests::admission::kOtherRequestsAnnotation)) {
    std::erase_if(reach.missing, [&](const kubernetes::MissingRequest& request) {
      return tree::text(*others, "").find(request.memory ? "memory" : "cpu") != std::string::npos;
    });
  }
  if (reach.missing.empty() || autoscaler.min_replicas == autoscaler.max_replicas) return std::nullopt;
  const kubernetes::MissingRequest& missing = reach.missing.front();
  const std::vector<kubernetes::ContainerPlace> places = container_places(it);
  const auto named =
      std::find_if(places.begin(), places.end(), [&](auto place) { return it.pod_spec().at(place).name == missing.container; });
  const char* resource = missing.memory ? "memory" : "cpu";
  const std::string container = container_pointer(it, named == places.end() ? places.front() : *named);
  Cause out = cause_in(exam, workload, Rule::autoscaler_cannot_act, fmt::format("{}/resources/requests/{}", container, resource));
  // With one metric unknown, the others can still add pods.
  if (reach.up || *autoscaler.has_other_metric) out.what = "A HorizontalPodAutoscaler can never scale its target down.";
  out.detail = fmt::format("the autoscaler {} wants a share of the {} request, and the container {} has none", autoscaler.meta.name,
                           resource, missing.container);
  out.question =
      fmt::format("How much {} does the container need? Its request is what the autoscaler's target is a share of.", resource);
  return out;
}

std::optional<Cause> autoscaler_without_target(const Examination& exam, std::size_t object) {
  // One for a kind without a scale is not simulated, so it has no typed object.
  const Value& autoscaler = exam.app.objects[object].object;
  if (tree::text(autoscaler, "kind") != "HorizontalPodAutoscaler") return std::nullopt;
  const std::vector<Workload>& all = exam.app.workloads;
  const Value& target = tree::at(autoscaler, "spec/scaleTargetRef");
  const std::string name = tree::text(target, "name");
  const std::string space = manifests::admission::namespace_of(autoscaler);
  const std::string kind = tree::text(target, "kind");
  // A custom resource may well have a scale.
  if (!manifests::admission::template_of(kind)) return std::nullopt;
  const auto is_namesake = [&](const Workload& it) { return it.space == space && it.name == name; };
  const auto is_target = [&](const Workload& it) { return is_namesake(it) && it.kind == kind; };
  const auto found = std::find_if(all.begin(), all.end(), is_target);
  if (found != all.end() && kubernetes::replicas_of(*found->typed)) return std::nullopt;
  Cause out{.rule = Rule::autoscaler_cannot_act, .object = object, .pointer = "/spec/scaleTargetRef"};
  out.question = "Which workload is it meant to scale?";
  if (found != all.end()) {
    out.detail = fmt::format("a {} has no scale", kind);
    return out;
  }
  out.detail = fmt::format("there is no {} {}", kind, name);
  const bool has_wrong_kind = std::any_of(all.begin(), all.end(), is_namesake);
  if (!has_wrong_kind) out.rests_on.emplace_back("a cluster that has only the workloads of the files");
  return out;
}

/// The controller computes no metric for pods that two autoscalers select (AmbiguousSelector).
std::optional<Cause> second_autoscaler(const Examination& exam, std::size_t object) {
  const auto* autoscaler = exam.app.as<kubernetes::Autoscaler>(object);
  for (std::size_t i = 0; autoscaler != nullptr && i < object; ++i) {
    const auto* first = exam.app.as<kubernetes::Autoscaler>(i);
    if (first == nullptr || first->meta.space != autoscaler->meta.space) continue;
    if (first->target_kind != autoscaler->target_kind || first->target != autoscaler->target) continue;
    Cause out{.rule = Rule::autoscaler_cannot_act, .object = object, .pointer = "/spec/scaleTargetRef"};
    out.detail = fmt::format("the autoscaler {} has the same target, so neither computes a metric", first->meta.name);
    out.question = "Can one autoscaler have the metrics of both?";
    return out;
  }
  return std::nullopt;
}

}  // namespace

std::vector<Cause> autoscaler_causes(const Examination& exam) {
  std::vector<Cause> out;
  const auto add = [&](std::optional<Cause> cause) {
    if (cause) out.push_back(*std::move(cause));
  };
  for (std::size_t workload = 0; workload < exam.app.workloads.size(); ++workload) add(autoscaler_without_request(exam, workload));
  for (std::size_t object = 0; object < exam.app.objects.size(); ++object) {
    add(autoscaler_without_target(exam, object));
    add(second_autoscaler(exam, object));
  }
  return out;
}

}  // namespace sim::drill
