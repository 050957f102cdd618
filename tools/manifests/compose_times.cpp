// How long a run must be to show what becomes of each service.
#include <algorithm>

#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

constexpr std::int64_t kImageBytes = 50'000'000;  // the registry's default

const Value* service_named(const Value::List& services, const std::string& name) {
  const auto found =
      std::find_if(services.begin(), services.end(), [&](const Value& it) { return tree::text(it, "name") == name; });
  return found == services.end() ? nullptr : &*found;
}

/// The age at which a leak has reached the memory limit, or the health check has noticed a hang. 0: neither happens.
Duration fails_after(const Value& service) {
  constexpr std::int64_t kMostSeconds = kLongestRun.ns / (1_s).ns;
  std::int64_t leak = tree::integer(service, "stand_in/leak");
  for (const Value& children : tree::items(service, "stand_in/children")) leak = std::max(leak, tree::integer(children, "leak"));
  Duration out{};
  if (leak > 0) out = 1_s * std::clamp<std::int64_t>(tree::integer(service, "limits/memory") / leak, 0, kMostSeconds);
  const Duration hangs = std::min(time_at(service, "stand_in/hangs_after", {}), kLongestRun);
  if (hangs == Duration{} || !tree::has(service, "healthcheck")) return out;
  const Duration check = time_at(service, "healthcheck/interval", 30_s) + time_at(service, "healthcheck/timeout", 30_s);
  const std::int64_t checks = std::clamp<std::int64_t>(tree::integer(service, "healthcheck/retries", 3), 1, 10'000) + 1;
  return std::max(out, hangs + std::min(std::min(check, kLongestRun) * checks, kLongestRun));
}

/// Upper bounds for the times of a service, counted from the last pull.
struct Times {
  Duration starts{};
  Duration ready{};
  Duration healthy{};
  Duration completes{};
  Duration settles{};  ///< it is healthy or has completed, if it waited for all of that in the services before it
};

Times times_of(const Value::List& services, const Value& service, std::map<std::string, Times>& known) {
  const auto [at, fresh] = known.try_emplace(tree::text(service, "name"));
  if (!fresh) return at->second;
  Times out;
  for (const Value& on : tree::items(service, "depends_on")) {
    const Value* other = service_named(services, tree::text(on, "service"));
    if (other == nullptr) continue;
    const Times before = times_of(services, *other, known);
    const std::string condition = tree::text(on, "condition");
    out.starts = std::max(out.starts, before.starts);
    if (condition == "healthy") out.starts = std::max(out.starts, before.healthy);
    if (condition == "completed") out.starts = std::max(out.starts, before.completes);
    out.settles = std::max(out.settles, before.settles);
  }
  const auto time = [&](std::string_view path, Duration otherwise) {
    return std::min(time_at(service, path, otherwise), kLongestRun);
  };
  const auto checked_after = [&](Duration ready) {
    if (!tree::has(service, "healthcheck")) return ready;
    const Duration early = time("healthcheck/start_interval", 5_s);
    const bool soon = time("healthcheck/start_period", {}) > ready + early;
    return ready + (soon ? early : std::max(early, time("healthcheck/interval", 30_s)) + early);
  };
  const Duration ready = 1_s + time("stand_in/startup", 1_s);
  const Duration lives = ready + time("stand_in/lifetime", {}) + time("stand_in/work", {});
  out.healthy = out.starts + checked_after(ready);
  out.completes = out.starts + lives;
  out.settles = out.settles + checked_after(lives);
  // It may exit until those that it needs are ready. Its last delay is then at most as long as all before it.
  Duration runs = out.starts;
  for (const Value& needed : tree::items(service, "stand_in/needs")) {
    const Value* other = service_named(services, tree::text(needed, ""));
    const Duration then = other == nullptr ? Duration{} : times_of(services, *other, known).ready;
    if (then > out.starts) runs = std::max(runs, then + std::min(then, 60_s));
  }
  out.ready = runs + ready;
  out.settles = std::max(out.settles, runs + std::max(checked_after(lives), fails_after(service)));
  return at->second = out;
}

Duration pull_time(const Value::List& services, const Value::List& images) {
  std::map<std::string, std::int64_t> bytes;
  for (const Value& service : services) {
    if (tree::has(service, "image")) bytes[tree::text(service, "image")] = kImageBytes;
  }
  for (const Value& image : images) {
    for (const Value& layer : tree::items(image, "layers")) bytes[tree::text(image, "name")] += tree::integer(layer, "size");
  }
  Duration out{};
  for (const auto& [image, size] : bytes)
    out = std::min(out + 2_s * std::min(size / kBandwidth, kLongestRun.ns / (1_s).ns), kLongestRun);
  return out;
}

}  // namespace

Duration time_at(const Value& settings, std::string_view path, Duration otherwise) {
  const auto time = parse_duration(tree::text(settings, path));
  return time ? *time : otherwise;
}

Schedule schedule_of(const Value::List& services, const Value::List& images) {
  const Duration pulls = pull_time(services, images);
  std::map<std::string, Times> known;
  Schedule out;
  for (const Value& service : services) {
    const Times times = times_of(services, service, known);
    out.starts[tree::text(service, "name")] = pulls + times.starts;
    out.settles = std::max(out.settles, pulls + times.settles);
  }
  return out;
}

Duration run_length(Duration settles) { return 60_s * (std::min(settles + 10_s, kLongestRun).ns / (60_s).ns + 1); }

}  // namespace sim::manifests::compose
