// Lists of remarks, of one run or of many. It is all inline, because the tracer links no part of sim/check.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "sim/check/remark.hpp"
#include "sim/core/tree.hpp"

namespace sim::verdicts {

using Remarks = std::vector<Remark>;

inline bool has_remark(std::span<const Remark> all, Remark::Kind kind) { return std::ranges::count(all, kind, &Remark::kind) > 0; }

/// Appends it, unless it is there. A list is bounded: after many of a kind, one last remark says that there are more. Of
/// divergences it has only the first. Returns whether the list has grown.
inline bool add_remark(Remarks& all, Remark remark) {
  constexpr std::ptrdiff_t kMaxUncontrolled = 50;
  constexpr std::ptrdiff_t kMaxOfOtherKind = 10'000;
  if (std::ranges::find(all, remark) != all.end()) return false;
  const std::ptrdiff_t count = std::ranges::count(all, remark.kind, &Remark::kind);
  const std::ptrdiff_t limit = remark.kind == Remark::Kind::uncontrolled ? kMaxUncontrolled : kMaxOfOtherKind;
  if (count > limit || (count > 0 && remark.kind == Remark::Kind::diverged)) return false;
  if (count == limit) remark = {.kind = remark.kind, .text = "more of what the programs did, which is not listed"};
  all.push_back(std::move(remark));
  return true;
}

inline void add_remarks(Remarks& all, std::span<const Remark> more) {
  for (const Remark& remark : more) add_remark(all, remark);
}

/// As plain data for another process, and back.
inline Value remarks_value(std::span<const Remark> all) {
  Value::List out;
  for (const Remark& remark : all) out.emplace_back(Value::List{static_cast<std::int64_t>(remark.kind), remark.node, remark.text});
  return out;
}

inline Remarks remarks_from(const Value& value) {
  Remarks out;
  for (const Value& item : tree::items(value)) {
    const auto kind = static_cast<Remark::Kind>(tree::integer(item, "0"));
    out.push_back({.kind = kind, .node = tree::text(item, "1"), .text = tree::text(item, "2")});
  }
  return out;
}

}  // namespace sim::verdicts
