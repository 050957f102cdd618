#include "tools/drill/acceptance.hpp"

#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/drill/written.hpp"

namespace sim::drill {

void Acceptances::add_baseline(const std::vector<BaselineEntry>& entries) {
  for (const BaselineEntry& it : entries) {
    const Key key{.rule = std::string(info_of(it.rule).id), .object = it.object, .by = AcceptedBy::baseline};
    Entry& entry = entries_.try_emplace(key, Entry{.only_warning = true}).first->second;
    entry.only_warning = entry.only_warning && it.only_warning;
    if (entry.reason.empty()) entry.reason = it.reason;
  }
}

void Acceptances::add_rules(const Value& listed, const std::string& object) {
  constexpr std::string_view kBetween = ", \t\r\n";
  const std::string text = tree::text(listed, "", listed.to_json());
  std::size_t begin = text.find_first_not_of(kBetween);
  // An empty list names no rule, and is reported as such.
  if (begin == std::string::npos) entries_.try_emplace({.rule = "", .object = object, .by = AcceptedBy::annotation});
  while (begin != std::string::npos) {
    const std::size_t end = std::min(text.find_first_of(kBetween, begin), text.size());
    entries_.try_emplace({.rule = text.substr(begin, end - begin), .object = object, .by = AcceptedBy::annotation});
    begin = text.find_first_not_of(kBetween, end);
  }
}

void Acceptances::add_annotations(const Value& manifest) {
  for (const std::string owner : {"", "spec/template/", "spec/jobTemplate/spec/template/"}) {
    if (const Value* listed = tree::at(manifest, owner + "metadata/annotations").find(kAcceptAnnotation))
      add_rules(*listed, object_name(manifest));
  }
}

void Acceptances::add_annotations(const DrilledObject& object) {
  if (!is_compose_service(object)) return add_annotations(object.written);
  const Value& labels = tree::at(object.written, "labels");
  if (const Value* listed = labels.find(kAcceptAnnotation)) add_rules(*listed, object_name(object));
  const std::string prefix = std::string(kAcceptAnnotation) + "=";
  for (const Value& label : tree::items(labels)) {
    const std::string text = tree::text(label, "");
    if (text.starts_with(prefix)) add_rules(text.substr(prefix.size()), object_name(object));
  }
}

bool Acceptances::covers(Rule rule, const DrilledObject& object) const {
  Acceptances own;
  own.add_annotations(object);
  const Key annotated{.rule = std::string(info_of(rule).id), .object = object_name(object), .by = AcceptedBy::annotation};
  const Key listed{.rule = annotated.rule, .object = annotated.object, .by = AcceptedBy::baseline};
  return own.entries_.contains(annotated) || entries_.contains(annotated) || entries_.contains(listed);
}

const std::pair<const Acceptances::Key, Acceptances::Entry>* Acceptances::use(Rule rule, const Occurrence& occurrence,
                                                                              const DrillResult& result) {
  std::vector<std::size_t> objects{occurrence.object};
  if (occurrence.workload != kNoWorkload) objects.push_back(result.workloads[occurrence.workload].object);
  const std::pair<const Key, Entry>* first = nullptr;
  for (const AcceptedBy by : {AcceptedBy::annotation, AcceptedBy::baseline}) {
    for (const std::size_t object : objects) {
      const Key key{.rule = std::string(info_of(rule).id), .object = object_name(result.objects[object]), .by = by};
      const auto found = entries_.find(key);
      if (found == entries_.end()) continue;
      found->second.used = true;
      const bool has_grown = found->second.only_warning && occurrence.is_error();
      if (first == nullptr && !has_grown) first = &*found;
    }
  }
  return first;
}

std::vector<AcceptedFinding> Acceptances::take_from(DrillResult& result) {
  for (const DrilledObject& object : result.objects) add_annotations(object);
  std::vector<AcceptedFinding> out;
  for (Finding& finding : result.findings) {
    std::vector<Occurrence> open;
    for (Occurrence& it : finding.occurrences) {
      if (const auto* entry = use(finding.rule, it, result)) {
        out.push_back({finding.rule, finding.what, std::move(it), entry->first.by, entry->second.reason});
      } else {
        open.push_back(std::move(it));
      }
    }
    finding.occurrences = std::move(open);
  }
  std::erase_if(result.findings, [](const Finding& it) { return it.occurrences.empty(); });
  result.sort_by_harm();
  return out;
}

std::vector<UnusedAcceptance> Acceptances::unused() const {
  std::vector<UnusedAcceptance> out;
  for (const auto& [key, entry] : entries_) {
    if (!entry.used) out.push_back({.rule = key.rule, .object = key.object, .by = key.by});
  }
  return out;
}

}  // namespace sim::drill
