#include "protocols/eventual/dynamo/row.hpp"

#include <algorithm>
#include <utility>

namespace protocols::dynamo {

namespace {

Clock::const_iterator place_in(const Clock& clock, const Actor& by) {
  return std::lower_bound(clock.begin(), clock.end(), by, [](const Dot& dot, const Actor& name) { return dot.by < name; });
}

bool has(const std::vector<Version>& versions, const Dot& dot) {
  return std::any_of(versions.begin(), versions.end(), [&](const Version& v) { return v.dot == dot; });
}

// Whether merged(a, b) == a, without making that row.
bool knows_siblings(const Row& a, const Row& b) {
  if (!covers(a.seen, b.seen)) return false;
  const auto stays = [&](const Version& v) { return has(b.versions, v.dot) || !covers(b.seen, v.dot); };
  const auto is_known = [&](const Version& v) { return covers(a.seen, v.dot); };
  return std::ranges::all_of(a.versions, stays) && std::ranges::all_of(b.versions, is_known) &&
         std::ranges::is_sorted(a.versions, {}, &Version::dot);
}

}  // namespace

bool covers(const Clock& clock, const Dot& dot) {
  const auto at = place_in(clock, dot.by);
  return at != clock.end() && at->by == dot.by && at->number >= dot.number;
}

bool covers(const Clock& clock, const Clock& other) {
  return std::all_of(other.begin(), other.end(), [&](const Dot& dot) { return covers(clock, dot); });
}

void join(Clock& into, const Clock& other) {
  for (const Dot& dot : other) {
    const auto at = into.begin() + (place_in(into, dot.by) - into.cbegin());
    if (at == into.end() || at->by != dot.by) {
      into.insert(at, dot);
    } else {
      at->number = std::max(at->number, dot.number);
    }
  }
}

bool wins(const Version& a, const Version& b) {
  if (a.at != b.at) return a.at > b.at;
  if (a.deleted != b.deleted) return a.deleted;
  return a.value > b.value;
}

const Version* Row::newest() const {
  const Version* out = nullptr;
  for (const Version& v : versions) {
    if (out == nullptr || wins(v, *out)) out = &v;
  }
  return out;
}

const Version* Row::value() const {
  const Version* out = nullptr;
  for (const Version& v : versions) {
    if (!v.deleted && (out == nullptr || wins(v, *out))) out = &v;
  }
  return out;
}

std::uint64_t Row::bytes() const {
  constexpr std::uint64_t kDot = 16;      // a name and a number
  constexpr std::uint64_t kVersion = 16;  // key, time stamp, length
  std::uint64_t out = kDot * seen.size();
  for (const Version& v : versions) out += kVersion + v.value.size();
  return out;
}

void Row::put(const Clock& context, const Actor& by, Version version) {
  const auto last = place_in(seen, by);
  version.dot = {by, last != seen.end() && last->by == by ? last->number + 1 : 1};
  std::erase_if(versions, [&](const Version& v) { return covers(context, v.dot); });
  join(seen, context);
  join(seen, {version.dot});
  const auto at =
      std::lower_bound(versions.begin(), versions.end(), version.dot, [](const Version& v, const Dot& dot) { return v.dot < dot; });
  versions.insert(at, std::move(version));
}

Row merged(const Row& a, const Row& b, Conflicts conflicts) {
  if (conflicts == Conflicts::last_writer_wins) return knows(a, b, conflicts) ? a : b;
  Row out;
  for (const Version& v : a.versions) {
    if (has(b.versions, v.dot) || !covers(b.seen, v.dot)) out.versions.push_back(v);
  }
  for (const Version& v : b.versions) {
    if (!covers(a.seen, v.dot)) out.versions.push_back(v);
  }
  std::sort(out.versions.begin(), out.versions.end(), [](const Version& x, const Version& y) { return x.dot < y.dot; });
  out.seen = a.seen;
  join(out.seen, b.seen);
  return out;
}

bool knows(const Row& a, const Row& b, Conflicts conflicts) {
  if (conflicts == Conflicts::siblings) return knows_siblings(a, b);
  return b.versions.empty() || (!a.versions.empty() && !wins(b.versions.front(), a.versions.front()));
}

SharedRow merged(const SharedRow& a, const SharedRow& b, Conflicts conflicts) {
  if (&*a == &*b || knows(*a, *b, conflicts)) return a;
  if (knows(*b, *a, conflicts)) return b;
  SharedRow out;
  out.write() = merged(*a, *b, conflicts);
  return out;
}

}  // namespace protocols::dynamo
