#include "tools/traces/variants.hpp"

#include <algorithm>
#include <bit>
#include <cassert>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "tools/traces/requests.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kMostKnots = 16;
constexpr std::size_t kMostShapes = 16;

using Requests = std::vector<const SeenRequest*>;
/// The lines that a request calls, each with the number of its calls or with a class of that number.
using Shape = std::map<LineKey, std::uint32_t>;

/// The requests of one variant.
struct Group {
  Shape shape{};
  Requests good{};
  Requests failed{};  ///< by themselves
  Requests cut{};     ///< by a failed call. They lack their later calls and work, which the model leaves out by itself

  std::size_t size() const { return good.size() + failed.size() + cut.size(); }
};

OwnTime own_time_of(const SeenRequest& request) {
  OwnTime own(request.begin, request.end);
  for (const SeenCall& call : request.calls) {
    if (call.line.second) own.add_call(call.begin, call.end);
  }
  return own;
}

std::vector<Duration> own_times(const Requests& requests) {
  std::vector<Duration> out;
  out.reserve(requests.size());
  for (const SeenRequest* request : requests) out.push_back(own_time_of(*request).total());
  std::sort(out.begin(), out.end());
  return out;
}

// ---- which requests are alike ---------------------------------------------------------------------------------------

enum class Grain : std::uint8_t { exact, doubling, presence };

Shape counts_of(const SeenRequest& request) {
  Shape counts;
  for (const SeenCall& call : request.calls) ++counts[call.line];
  return counts;
}

/// The lines whose number of calls varies by more than `times` can say, which is by one.
std::set<LineKey> wide_lines(const Requests& requests) {
  std::map<LineKey, std::pair<std::uint32_t, std::uint32_t>> ranges;
  std::set<LineKey> out;
  for (const SeenRequest* request : requests) {
    for (const auto& [line, count] : counts_of(*request)) {
      auto& [least, most] = ranges.try_emplace(line, count, count).first->second;
      least = std::min(least, count);
      most = std::max(most, count);
      if (most - least > 1) out.insert(line);
    }
  }
  return out;
}

/// The largest first.
std::vector<Group> groups_by(Grain grain, const Requests& requests, const std::set<LineKey>& wide) {
  std::map<Shape, Group> groups;
  for (const SeenRequest* request : requests) {
    Shape shape = counts_of(*request);
    for (auto& [line, count] : shape) {
      if (grain == Grain::doubling) count = std::bit_floor(count);
      if (grain == Grain::presence || !wide.contains(line)) count = 1;
    }
    Group& group = groups[shape];
    (request->error ? group.failed : group.good).push_back(request);
  }
  std::vector<Group> out;
  for (auto& [shape, group] : groups) {
    group.shape = shape;
    out.push_back(std::move(group));
  }
  std::stable_sort(out.begin(), out.end(), [](const Group& a, const Group& b) { return a.size() > b.size(); });
  return out;
}

/// With the finest grain that leaves at most a hundredth of the requests over. The last group gets those.
std::vector<Group> groups_of(const Requests& requests, bool& blurred) {
  const std::set<LineKey> wide = wide_lines(requests);
  std::vector<Group> groups;
  for (const Grain grain : {Grain::exact, Grain::doubling, Grain::presence}) {
    groups = groups_by(grain, requests, wide);
    std::size_t left_over = 0;
    for (std::size_t i = kMostShapes; i < groups.size(); ++i) left_over += groups[i].size();
    if (left_over <= requests.size() / 100) break;
    blurred = true;
  }
  for (; groups.size() > kMostShapes; groups.pop_back()) {
    Group& rest = groups[kMostShapes - 1];
    rest.shape.merge(groups.back().shape);
    rest.good.insert(rest.good.end(), groups.back().good.begin(), groups.back().good.end());
    rest.failed.insert(rest.failed.end(), groups.back().failed.begin(), groups.back().failed.end());
    blurred = true;
  }
  return groups;
}

/// A request that was cut short may have been of any group that has its calls. They share such requests by their sizes.
void add_cut(const SeenRequest& request, std::vector<Group>& groups, bool& blurred) {
  const Shape shape = counts_of(request);
  const auto load = [](const Group& group) {
    return (static_cast<double>(group.cut.size()) + 0.5) / (static_cast<double>(group.good.size()) + 1e-6);
  };
  Group* best = nullptr;
  for (Group& group : groups) {
    const bool fits = std::all_of(shape.begin(), shape.end(), [&](const auto& line) { return group.shape.contains(line.first); });
    const bool of_cut_only = group.good.empty() && group.failed.empty() && group.shape.size() == shape.size();
    if (fits && (!group.good.empty() || of_cut_only) && (best == nullptr || load(group) < load(*best))) best = &group;
  }
  if (best == nullptr && groups.size() < 2 * kMostShapes) best = &groups.emplace_back(Group{.shape = shape});
  if (best == nullptr) {
    best = &groups.back();
    blurred = true;
  }
  best->cut.push_back(&request);
}

/// Failures are often much quicker than successes, or much slower.
bool take_as_long(const Requests& failed, const Requests& good) {
  const std::vector<Duration> times = own_times(good);
  const Duration usual = times[times.size() / 2];
  const Duration median = own_times(failed)[failed.size() / 2];
  const bool by_chance = failed.size() < 10 && median >= times.front() && median <= times.back();
  return by_chance || (median / 2 <= usual && usual / 2 <= median);
}

/// Failures are a share of a variant if they take as long as its successes, and otherwise a variant of their own.
void place_failures(std::vector<Group>& groups) {
  for (std::size_t i = 0, count = groups.size(); i < count; ++i) {
    if (groups[i].failed.empty()) continue;
    const bool before_any_call = groups[i].good.empty() && groups[i].shape.empty();
    Group& host = before_any_call ? groups.front() : groups[i];
    if (host.good.empty()) continue;
    const Requests failed = std::exchange(groups[i].failed, {});
    if (take_as_long(failed, host.good)) {
      host.failed.insert(host.failed.end(), failed.begin(), failed.end());
    } else {
      groups.push_back({.failed = failed});
    }
  }
  std::erase_if(groups, [](const Group& group) { return group.size() == 0; });
  std::stable_sort(groups.begin(), groups.end(), [](const Group& a, const Group& b) { return a.size() > b.size(); });
}

// ---- one variant ----------------------------------------------------------------------------------------------------

/// A few points of sorted samples. It adds the sample that the lines between them miss most, until they miss none by 3 %.
void fit_time(const std::vector<Duration>& samples, VariantModel& variant) {
  const std::size_t last = samples.size() - 1;
  variant.time = samples[samples.size() / 2];
  if (seconds_of(samples[last]) <= 1.02 * seconds_of(samples[0])) return;
  variant.time = std::max({variant.time, samples[last] / 100'000, Duration{1}});
  const auto factor = [&](std::size_t i) { return seconds_of(samples[i]) / seconds_of(variant.time); };
  std::set<std::size_t> knots{0, samples.size() / 2, last};
  while (knots.size() < kMostKnots) {
    std::pair<double, std::size_t> worst(0.03, 0);
    for (auto low = knots.begin(), high = std::next(low); high != knots.end(); ++low, ++high) {
      const double slope = (factor(*high) - factor(*low)) / static_cast<double>(*high - *low);
      for (std::size_t i = *low + 1; i < *high; ++i) {
        const double miss = std::abs(factor(*low) + slope * static_cast<double>(i - *low) - factor(i));
        worst = std::max(worst, {miss / std::max(factor(i), 1.0), i});
      }
    }
    if (!knots.insert(worst.second).second) break;
  }
  for (const std::size_t i : knots) variant.spread.emplace_back(static_cast<double>(i) / static_cast<double>(last), factor(i));
}

/// All calls of one variant to one endpoint.
struct Line {
  double calls = 0;
  double rounds = 0;                // the sum of the numbers of their rounds. The calls of a round overlap
  double repeats = 0;               // calls after the first of a request
  double in_turn = 0;               // those that began after the one before had ended
  std::map<LineKey, double> mates;  // how often it overlapped with the first of these lines in its round
};

void add_lines(const SeenRequest& request, std::map<LineKey, Line>& lines) {
  Time reached = request.begin;
  std::vector<std::vector<LineKey>> rounds;
  std::map<LineKey, Time> ends;
  for (const SeenCall& call : request.calls) {
    // Clocks are coarse: Node's SDK begins its spans at whole milliseconds, so calls in turn may seem to overlap by one.
    const Duration coarse = std::max((request.end - request.begin) / 100, 1_ms);
    const Duration slack = std::min(coarse, (call.end - call.begin) / 4);
    if (rounds.empty() || call.begin + slack >= reached) rounds.emplace_back();
    rounds.back().push_back(call.line);
    Line& line = lines[call.line];
    ++line.calls;
    line.rounds += static_cast<double>(rounds.size());
    if (!call.line.second) continue;
    if (const auto before = ends.find(call.line); before != ends.end()) {
      ++line.repeats;
      line.in_turn += call.begin + slack >= before->second ? 1 : 0;
    }
    ends[call.line] = call.end;
    reached = std::max(reached, call.end);
  }
  for (const std::vector<LineKey>& round : rounds) {
    const LineKey first = *std::min_element(round.begin(), round.end());
    for (const LineKey& key : round) {
      if (key != first) ++lines[key].mates[first];
    }
  }
}

/// Lines that mostly overlap are one step. Steps are in the order of their mean round.
std::vector<CallModel> fit_calls(const Requests& requests, const std::set<LineKey>& fallbacks) {
  std::map<LineKey, Line> lines;
  for (const SeenRequest* request : requests) add_lines(*request, lines);
  std::map<LineKey, LineKey> leaders;
  std::vector<std::tuple<double, LineKey, LineKey>> order;
  for (const auto& [key, line] : lines) {  // a mate is a smaller key, so it has its leader already
    const auto mate = std::max_element(line.mates.begin(), line.mates.end(), [](auto& a, auto& b) { return a.second < b.second; });
    const LineKey leader = mate != line.mates.end() && 2 * mate->second > line.calls ? leaders.at(mate->first) : key;
    leaders[key] = leader;
    order.emplace_back(lines.at(leader).rounds / lines.at(leader).calls, leader, key);
  }
  std::sort(order.begin(), order.end());
  std::vector<CallModel> out;
  std::uint32_t step = 0;
  for (std::size_t i = 0; i < order.size(); ++i) {
    const auto& [round, leader, key] = order[i];
    const Line& line = lines.at(key);
    step += i > 0 && std::get<1>(order[i - 1]) != leader ? 1 : 0;
    const double times = line.calls / static_cast<double>(requests.size());
    out.push_back({.service = key.first.first,
                   .endpoint = key.first.second,
                   .times = times,
                   .step = step,
                   .in_turn = key.second && times > 1 && 2 * line.in_turn > line.repeats,
                   .fallback = fallbacks.contains(key),
                   .wait = key.second});
  }
  return out;
}

/// The share of their own time that follows their last call.
double share_after(const Requests& requests) {
  double own = 0;
  double after = 0;
  for (const SeenRequest* request : requests) {
    const OwnTime time = own_time_of(*request);
    own += seconds_of(time.total());
    if (time.reached() > request->begin) after += seconds_of(std::max(request->end - time.reached(), Duration{}));
  }
  return after > own / 20 ? after / own : 0;
}

VariantModel fit_variant(const Group& group, const std::set<LineKey>& fallbacks) {
  const auto share = [](std::size_t part, std::size_t all) {
    return part == 0 ? 0 : static_cast<double>(part) / static_cast<double>(all);
  };
  Requests calling = group.good;  // they made all their calls
  std::copy_if(group.failed.begin(), group.failed.end(), std::back_inserter(calling), [](auto* r) { return !r->calls.empty(); });
  const std::size_t failed_after = calling.size() - group.good.size();
  VariantModel variant;
  variant.failures = share(group.failed.size() - failed_after, group.size());
  variant.failures_after = share(failed_after, calling.size());
  if (calling.empty()) calling = group.cut;
  variant.calls = fit_calls(calling, fallbacks);
  variant.after = share_after(calling);
  Requests timed = group.failed;
  std::copy_if(group.good.begin(), group.good.end(), std::back_inserter(timed), [](auto* r) { return !r->open; });
  fit_time(own_times(timed.empty() ? calling : timed), variant);
  return variant;
}

/// The lines whose errors mostly leave their request successful.
std::set<LineKey> fallbacks_of(const std::vector<SeenRequest>& requests, bool& mixed) {
  std::map<LineKey, std::pair<std::size_t, std::size_t>> errors;  // in requests that succeeded, and in those that failed
  for (const SeenRequest& request : requests) {
    for (const SeenCall& call : request.calls) {
      if (call.error && call.line.second) ++(request.error ? errors[call.line].second : errors[call.line].first);
    }
  }
  std::set<LineKey> out;
  for (const auto& [line, counts] : errors) {
    const auto [survived, fatal] = counts;
    if (survived > fatal) out.insert(line);
    mixed = mixed || (survived > 0 && survived <= fatal);
  }
  return out;
}

}  // namespace

FittedEndpoint fit_endpoint(const std::vector<SeenRequest>& requests) {
  assert(!requests.empty());
  FittedEndpoint out;
  const std::set<LineKey> fallbacks = fallbacks_of(requests, out.mixed_fallback);
  const auto fatal = [&](const SeenCall& call) { return call.error && call.line.second && !fallbacks.contains(call.line); };
  Requests whole;
  Requests cut;
  for (const SeenRequest& request : requests)
    (request.error && std::any_of(request.calls.begin(), request.calls.end(), fatal) ? cut : whole).push_back(&request);
  std::vector<Group> groups = groups_of(whole, out.blurred);
  for (const SeenRequest* request : cut) add_cut(*request, groups, out.blurred);
  place_failures(groups);
  for (const Group& group : groups) {
    out.variants.push_back(fit_variant(group, fallbacks));
    out.variants.back().share = static_cast<double>(group.size()) / static_cast<double>(requests.size());
  }
  return out;
}

}  // namespace sim::imports
