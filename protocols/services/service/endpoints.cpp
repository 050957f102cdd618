#include "protocols/services/service/endpoints.hpp"

#include <algorithm>
#include <iterator>

namespace protocols::services {

namespace {

using Spread = std::map<sim::Ratio, sim::Ratio>;

template <class T>
std::string read_objects(void* into, const sim::Value& from) {
  if (from.list() == nullptr) return "found " + from.to_json() + ", expected a list of objects";
  auto& all = *static_cast<std::vector<T>*>(into);
  all.assign(from.list()->size(), T{});
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto errors = sim::check::read_config(all[i], (*from.list())[i], "/" + std::to_string(i));
    if (!errors.empty()) return errors.front().where + ": " + errors.front().what;
  }
  return {};
}

std::string read_spread(void* into, const sim::Value& from) {
  if (from.map() == nullptr) return "found " + from.to_json() + R"(, expected factors by percentile: {"0%": 0.5, "100%": 9})";
  Spread& spread = *static_cast<Spread*>(into);
  for (const auto& [key, factor] : *from.map()) {
    const auto percentile = sim::parse_ratio(key);
    if (!percentile) return percentile.error().what;
    if (std::string wrong = sim::check::detail::read(spread[*percentile], factor); !wrong.empty()) return wrong;
  }
  return {};
}

}  // namespace

}  // namespace protocols::services

template <>
inline constexpr sim::check::detail::SettingType sim::check::detail::kSettingType<std::vector<protocols::services::Downstream>>{
    nullptr, protocols::services::read_objects<protocols::services::Downstream>, nullptr};
template <>
inline constexpr sim::check::detail::SettingType sim::check::detail::kSettingType<protocols::services::Spread>{
    nullptr, protocols::services::read_spread, nullptr};

namespace protocols::services {

namespace {

std::string wrong_endpoint(const Endpoint& e) {
  if (e.failures > sim::Ratio::one()) return "\"failures\" must be at most 100%";
  if (std::max({e.variant, e.after, e.failures_after}) > sim::Ratio::one())
    return R"("variant", "after" and "failures_after" must be at most 100%)";
  if (e.calls.empty() && std::max(e.after, e.failures_after) > sim::Ratio{}) return R"("after" and "failures_after" need "calls")";
  if (e.share.billionths > 1'000'000 * sim::Ratio::kOne) return "\"share\" must be at most 1000000";
  if (!e.spread.empty() && (e.spread.begin()->first != sim::Ratio{} || e.spread.rbegin()->first != sim::Ratio::one()))
    return "\"spread\" must begin at 0% and end at 100%";
  if (!std::is_sorted(e.spread.begin(), e.spread.end(), [](const auto& a, const auto& b) { return a.second < b.second; }))
    return "the factors of \"spread\" must not fall";
  for (const Downstream& call : e.calls) {
    if (call.to.empty()) return "each call needs \"to\"";
    if (call.times.billionths > Downstream::kMostTimes * sim::Ratio::kOne) return "\"times\" must be at most 10000";
    if (!call.wait && (call.in_turn || call.fallback)) return R"("in_turn" and "fallback" need "wait")";
  }
  return {};
}

}  // namespace

std::string read_endpoints(void* into, const sim::Value& from) { return read_objects<Endpoint>(into, from); }

std::string wrong_endpoints(const std::vector<Endpoint>& endpoints) {
  std::map<std::string, const Endpoint*> first_named;
  for (const Endpoint& e : endpoints) {
    if (e.name.empty()) return "each endpoint needs a \"name\"";
    const auto [first, fresh] = first_named.try_emplace(e.name, &e);
    if (!fresh && std::min(e.variant, first->second->variant) == sim::Ratio{})
      return "two endpoints have the name " + sim::to_json(e.name) +
             R"(; variants of one endpoint each need a weight in "variant")";
    if (const std::string wrong = wrong_endpoint(e); !wrong.empty()) return "endpoint " + sim::to_json(e.name) + ": " + wrong;
  }
  return {};
}

sim::Duration share_of(sim::Duration time, sim::Ratio share) {
  __extension__ using Wide = unsigned __int128;
  return {static_cast<std::int64_t>(Wide{share.billionths} * static_cast<std::uint64_t>(time.ns) / sim::Ratio::kOne)};
}

sim::Duration spread_time(sim::Rng& rng, sim::Duration time, const Spread& spread) {
  __extension__ using Wide = unsigned __int128;
  const sim::Ratio at{rng.below(sim::Ratio::kOne)};
  const auto high = spread.upper_bound(at);
  const auto low = std::prev(high);
  const Wide rise = Wide{high->second.billionths - low->second.billionths} * (at.billionths - low->first.billionths);
  const Wide factor = low->second.billionths + rise / (high->first.billionths - low->first.billionths);
  const Wide ns = factor * static_cast<std::uint64_t>(time.ns) / sim::Ratio::kOne;
  return {static_cast<std::int64_t>(std::min(ns, static_cast<Wide>(sim::Duration::longest().ns)))};
}

}  // namespace protocols::services
