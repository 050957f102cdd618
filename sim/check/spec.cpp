#include "sim/check/spec.hpp"

#include <algorithm>

#include "sim/core/names.hpp"

namespace sim::check {

SystemInfo::SystemInfo() = default;
SIM_DEFINE_COPIES(SystemInfo)

}  // namespace sim::check

namespace sim::check::detail {

SpecBase::SpecBase(std::string_view name, std::string_view summary) {
  info_.name = name;
  info_.summary = summary;
}

void SpecBase::add_claim(std::string_view name, ClaimKind kind, std::string_view doc, Duration within, AnyClaim* claim,
                         const Occasion& when) {
  info_.claims.push_back({std::string(name), kind, std::string(doc), within, {}, std::shared_ptr<const AnyClaim>(claim), when});
}

void SpecBase::add_mark(std::string_view name, std::string_view doc) {
  info_.claims.push_back({std::string(name), ClaimKind::sometimes, std::string(doc), {}, std::string(name), nullptr});
}

void SpecBase::add_history(std::string_view model, std::string_view workload) {
  info_.histories.push_back({std::string(model), std::string(workload)});
}

void SpecBase::add_mutant(std::string_view name, std::string_view doc, std::string_view source) {
  info_.mutants.push_back({std::string(name), std::string(doc), std::string(source)});
}

void SpecBase::add_bug(const Bug& bug) {
  add_mutant(bug.name, bug.doc, bug.source);
  MutantInfo& added = info_.mutants.back();
  std::replace(added.name.begin(), added.name.end(), '_', '-');
  added.origin = bug.origin;
}

void SpecBase::add_workload(std::string_view name, std::string_view doc, WorkloadKind kind, NodeBox (*make)(const Workload&)) {
  info_.workloads.push_back({std::string(name), std::string(doc), kind, make});
}

void SpecBase::add_measure(std::string_view name, std::string_view doc, AnyObserver* observer, bool looks, bool hears_all) {
  info_.measures.push_back({std::string(name), std::string(doc), std::shared_ptr<const AnyObserver>(observer), looks, hears_all});
}

void SpecBase::set_settings(std::string_view names, std::span<const Setting> defaults, const std::vector<FieldDoc>& docs,
                            std::string_view mutant_names) {
  info_.config = describe_settings(names, defaults, docs);
  if (!mutant_names.empty()) info_.mutant_names = sim::detail::enum_names(mutant_names);
}

void SpecBase::add_show(std::string_view name, std::string_view doc, AnyObserver* observer) {
  info_.shows.push_back({std::string(name), std::string(doc), std::shared_ptr<const AnyObserver>(observer), false});
}

void SpecBase::set_roles(std::initializer_list<std::string_view> names) { info_.roles.assign(names.begin(), names.end()); }

bool SpecBase::has_no_settings(const Value& config, const std::string& path, std::vector<Error>& errors) {
  if (config.map() == nullptr || config.map()->empty()) return true;
  errors.push_back({path, "found settings, but this system has none"});
  return false;
}

bool SpecBase::read_fields(std::string_view names, std::span<const Setting> fields, const Value& value, const std::string& path,
                           std::vector<Error>& errors) {
  const std::vector<Error> found = read_settings(names, fields, value, path);
  errors.insert(errors.end(), found.begin(), found.end());
  return found.empty();
}

bool SpecBase::none_of(std::string wrong, const std::string& path, std::vector<Error>& errors) {
  if (wrong.empty()) return true;
  errors.push_back({path, std::move(wrong)});
  return false;
}

std::size_t SpecBase::mutant_number(std::string_view enum_names, const std::string& mutant) {
  if (mutant.empty()) return 0;
  std::string in_code = mutant;
  std::replace(in_code.begin(), in_code.end(), '-', '_');
  const std::vector<std::string_view> names = split_names(enum_names);
  const auto at = std::find(names.begin(), names.end(), in_code);
  return at == names.end() ? 0 : static_cast<std::size_t>(at - names.begin());
}

}  // namespace sim::check::detail
