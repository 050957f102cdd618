#include "tools/lab/changes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/scenario/lenient_json.hpp"

namespace sim::cli::lab {

namespace {

/// The paths at which two documents differ.
void find_changes(const Value& before, const Value& after, const std::string& path, std::vector<std::string>& out) {
  if (before == after) return;
  const auto inner = [&](const std::string& key) { return path.empty() ? key : path + "." + key; };
  const Value nothing;
  const Value empty{Value::Map()};
  // A new object is compared part by part, because only some parts of it may be allowed.
  const Value& old = before.is_nil() && after.map() != nullptr ? empty : before;
  if (old.map() != nullptr && after.map() != nullptr) {
    for (const auto& [key, member] : *old.map()) {
      const Value* now = after.find(key);
      find_changes(member, now == nullptr ? nothing : *now, inner(key), out);
    }
    for (const auto& [key, member] : *after.map()) {
      if (old.find(key) == nullptr) find_changes(nothing, member, inner(key), out);
    }
  } else if (old.list() != nullptr && after.list() != nullptr && old.list()->size() == after.list()->size()) {
    for (std::size_t i = 0; i < old.list()->size(); ++i)
      find_changes((*old.list())[i], (*after.list())[i], inner(std::to_string(i)), out);
  } else {
    out.push_back(path);
  }
}

}  // namespace

Result<Value> document_of(const Result<std::string>& text) {
  if (!text) return text.error();
  return parse_lenient_json(hide_mutants(*text));
}

const std::vector<std::string>& changeable_paths(const Lab& lab, const Stage& stage) {
  return stage.may_change.empty() ? lab.may_change : stage.may_change;
}

std::string forbidden_change(const Value& before, const Value& after, const std::vector<std::string>& may_change,
                             std::uint64_t most) {
  std::vector<std::string> changes;
  find_changes(before, after, "", changes);
  for (const std::string& path : changes) {
    const auto covers = [&](const std::string& prefix) { return path == prefix || path.starts_with(prefix + "."); };
    if (std::none_of(may_change.begin(), may_change.end(), covers)) return path + " has changed too";
  }
  return most == 0 || changes.size() <= most ? "" : fmt::format("{} settings have changed", changes.size());
}

}  // namespace sim::cli::lab
