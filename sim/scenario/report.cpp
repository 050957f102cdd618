#include "sim/scenario/report.hpp"

#include <algorithm>
#include <map>

#include "sim/core/percentile.hpp"
#include "sim/scenario/client_end.hpp"

namespace sim {

namespace {

ClientReport client_figures_of(const World& world) {
  ClientReport out;
  std::vector<Duration> latencies;
  std::map<std::uint64_t, Time> begun;
  out.over_time.resize(ClientReport::kParts);
  const auto part_of = [length = world.now().ns](Time at) {
    return std::min(ClientReport::kParts - 1,
                    static_cast<std::size_t>(at.ns / (length / static_cast<std::int64_t>(ClientReport::kParts) + 1)));
  };
  const CowLog<Observation>& seen = world.observations();
  for (std::uint64_t i = seen.first(); i <= seen.last(); ++i) {
    const Observation& o = seen.at(i);
    const std::optional<End> end = end_of(o.what);
    if (!end) continue;
    if (end->begins) {
      ++out.invoked;
      begun[end->process] = o.at;
    } else if (end->outcome == check::Outcome::ok) {
      ++out.ok;
      ++out.over_time[part_of(o.at)];
      latencies.push_back(o.at - begun[end->process]);
    } else {
      out.failed += end->outcome == check::Outcome::fail ? 1 : 0;
    }
  }
  out.unknown = out.invoked - out.ok - out.failed;
  if (!latencies.empty()) {
    std::sort(latencies.begin(), latencies.end());
    out.p50 = percentile(latencies, Ratio::percent(50));
    out.p99 = percentile(latencies, Ratio::percent(99));
    out.max = latencies.back();
  }
  const std::int64_t microseconds = std::max<std::int64_t>(1, world.now().ns / 1000);
  out.per_second = out.ok * 1'000'000 / static_cast<std::uint64_t>(microseconds);
  return out;
}

}  // namespace

const ClaimReport* Report::violation() const {
  for (const ClaimReport& claim : claims) {
    if (claim.status == ClaimStatus::violated) return &claim;
  }
  return nullptr;
}

const ClaimReport* Report::slowest() const {
  const auto slowest = std::ranges::max_element(claims, {}, &ClaimReport::took);
  return slowest == claims.end() || slowest->took == Duration{} ? nullptr : &*slowest;
}

const ClaimReport* Report::stopped_by(verdicts::Limit limit) const {
  const auto found = std::ranges::find(claims, limit, &ClaimReport::limit);
  return found == claims.end() ? nullptr : &*found;
}

bool Report::judged() const {
  return std::any_of(claims.begin(), claims.end(), [](const ClaimReport& c) {
    return c.status != ClaimStatus::not_judged && c.status != ClaimStatus::not_reached;
  });
}

bool Report::gave_up() const {
  return std::any_of(claims.begin(), claims.end(), [](const ClaimReport& c) { return c.status == ClaimStatus::undecided; });
}

std::string Report::verdict() const {
  if (violation() != nullptr) return "violation";
  return gave_up() || !judged() || caveats.undecided() != nullptr ? "undecided" : "ok";
}

Report figures_of(const World& world, std::vector<std::string> choices) {
  Report out;
  out.seed = world.seed();
  out.clients = client_figures_of(world);
  out.counters = world.counters();
  out.in_flight = world.in_flight().size();
  out.choices = std::move(choices);
  for (const Rarities::Site& site : world.rarities()) {
    out.choices.push_back(
        "maybe: " + site.name +
        (site.on ? " fired " + std::to_string(site.fired) + " of " + std::to_string(site.asked) + " times" : " is off"));
  }
  for (const Mark& mark : world.marks()) {
    const auto known = std::find_if(out.marks.begin(), out.marks.end(), [&](const Mark& m) { return m.name == mark.name; });
    if (known == out.marks.end()) {
      out.marks.push_back(mark);
    } else {
      known->count += mark.count;
    }
  }
  out.digest = world.trace_digest();
  out.virtual_time = world.now() - Time{};
  return out;
}

}  // namespace sim
