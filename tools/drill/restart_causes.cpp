// The causes of restarts. A run counts them by workload and by cause; the figures of the images tell which container it was.
#include <fmt/format.h>

#include <algorithm>

#include "tools/drill/causes.hpp"
#include "tools/drill/remedies.hpp"

namespace sim::drill {

namespace {

using kubernetes::Container;
using kubernetes::ContainerPlace;
using kubernetes::Image;
using kubernetes::Probe;
using kubernetes::RestartCause;
using manifests::Assumed;

constexpr std::int64_t kMaxThreshold = 1'000'000;

std::int64_t period_seconds(const Probe& probe) { return std::max<std::int64_t>(probe.period.ns / 1'000'000'000, 1); }

/// The earliest time after the start of a container at which a probe that never passes gives up.
Duration patience_of(const Probe& probe) {
  return probe.initial_delay + probe.period * std::min<std::int64_t>(probe.failure_threshold - 1, kMaxThreshold);
}

class RestartInquiry {
 public:
  RestartInquiry(const Examination& exam, std::size_t workload)
      : exam_(exam), place_(workload), it_(exam.app.workloads[workload]) {}

  Cause cause_of(RestartCause restart) const {
    switch (restart) {
      case RestartCause::liveness: return liveness();
      case RestartCause::startup: return startup();
      case RestartCause::oom: return memory();
      case RestartCause::exit: break;
    }
    return exits();
  }

 private:
  Image image_at(ContainerPlace place) const {
    const bool serves = place == it_.pod_spec().serving();
    return kubernetes::behaviour_of(exam_.images, it_.pod_spec().at(place).image, it_.key, serves).image;
  }

  std::optional<ContainerPlace> first_container(const std::function<bool(const Container&, const Image&)>& suits) const {
    for (const ContainerPlace place : container_places(it_)) {
      if (suits(it_.pod_spec().at(place), image_at(place))) return place;
    }
    return std::nullopt;
  }

  Cause liveness() const {
    const auto too_early = first_container([](const Container& container, const Image& image) {
      return container.liveness && !container.startup && image.start >= patience_of(*container.liveness);
    });
    if (too_early) return kills_starting(*too_early);
    const auto probed = first_container([](const Container& container, const Image&) { return container.liveness.has_value(); });
    return kills_busy(probed.value_or(it_.pod_spec().serving()));
  }

  Cause kills_starting(ContainerPlace place) const {
    const std::string container = container_pointer(it_, place);
    Cause out = cause_in(exam_, place_, Rule::liveness_kills_starting, container + "/livenessProbe");
    out.what = "The liveness probe kills the container before it has started.";
    const std::int64_t start = image_at(place).start.ns / 1'000'000'000;
    const std::int64_t threshold = std::max<std::int64_t>(120, 2 * start / 5);
    const Value pace = Value::Map{{"periodSeconds", std::int64_t{5}}, {"failureThreshold", threshold}};
    out.fixes.push_back({fmt::format("a startupProbe with periodSeconds: 5 and failureThreshold: {}", threshold),
                         {{it_.object, container + "/startupProbe", pace, out.pointer}}});
    out.question = "How long can its start take? A startupProbe must wait for that long.";
    exam_.rest_on(out, Assumed::start_time, it_.key);
    return out;
  }

  Cause kills_busy(ContainerPlace place) const {
    Cause out = cause_in(exam_, place_, Rule::liveness_kills_busy, container_pointer(it_, place) + "/livenessProbe");
    out.what = "The liveness probe kills a container that is only busy, and its load goes to the others.";
    out.question = "Does the probe wait behind requests? If so, can it have a port of its own?";
    rest_on_capacity(out);
    const Container& container = it_.pod_spec().at(place);
    if (!container.liveness) return out;
    if (container.readiness) {
      // The pod must leave its Service, and have time to work off its queue, before it is killed.
      const std::int64_t unready_after = period_seconds(*container.readiness) * container.readiness->failure_threshold;
      const std::int64_t wanted = std::max<std::int64_t>(unready_after, 30) + 30;
      const std::int64_t period = period_seconds(*container.liveness);
      const std::int64_t threshold = std::min((wanted + period - 1) / period, kMaxThreshold);
      if (threshold > container.liveness->failure_threshold) {
        const std::string text = fmt::format("livenessProbe.failureThreshold: {}", threshold);
        out.fixes.push_back(setting(it_, text, out.pointer + "/failureThreshold", threshold));
      }
    }
    if (container.liveness->timeout < Duration{10'000'000'000})
      out.fixes.push_back(setting(it_, "livenessProbe.timeoutSeconds: 10", out.pointer + "/timeoutSeconds", std::int64_t{10}));
    return out;
  }

  Cause startup() const {
    const auto too_early = first_container([](const Container& container, const Image& image) {
      return container.startup && (!image.ready || image.start >= patience_of(*container.startup));
    });
    const auto probed = first_container([](const Container& container, const Image&) { return container.startup.has_value(); });
    const ContainerPlace place = too_early.value_or(probed.value_or(it_.pod_spec().serving()));
    Cause out =
        cause_in(exam_, place_, Rule::startup_probe_too_short, container_pointer(it_, place) + "/startupProbe/failureThreshold");
    out.what = "The startup probe gives up before the container has started.";
    out.question = "How long can its start take? The probe must wait for that long.";
    if (image_at(place).ready) exam_.rest_on(out, Assumed::start_time, it_.key);
    const std::optional<Probe>& probe = it_.pod_spec().at(place).startup;
    if (!probe) return out;
    for (const std::int64_t factor : {4, 16}) {
      const std::int64_t threshold = std::min(factor * probe->failure_threshold, kMaxThreshold);
      out.fixes.push_back(setting(it_, fmt::format("startupProbe.failureThreshold: {}", threshold), out.pointer, threshold));
    }
    return out;
  }

  Cause memory() const {
    const auto too_small = first_container([](const Container& container, const Image& image) {
      return container.limits.memory > 0 && image.memory > static_cast<std::uint64_t>(container.limits.memory);
    });
    const ContainerPlace place = too_small.value_or(it_.pod_spec().serving());
    Cause out = cause_in(exam_, place_, Rule::out_of_memory, container_pointer(it_, place) + "/resources/limits/memory");
    out.question = "How much memory does it need at most?";
    const std::int64_t limit = it_.pod_spec().at(place).limits.memory;
    if (!too_small && image_at(place).memory_per_request > 0) rest_on_capacity(out);
    if (limit == 0) {
      exam_.rest_on(out, Assumed::cluster_size);
      return out;
    }
    for (const std::int64_t factor : {4, 16}) {
      const std::string more = fmt::format("{}Mi", factor * std::max<std::int64_t>(limit >> 20, 16));
      out.fixes.push_back(setting(it_, "resources.limits.memory: " + more, out.pointer, more));
    }
    return out;
  }

  Cause exits() const {
    const auto failing = first_container([](const Container&, const Image& image) {
      return image.crash_after > Duration{} || image.run_for > Duration{} || image.exit_code != 0;
    });
    const std::string container = container_pointer(it_, failing.value_or(it_.pod_spec().serving()));
    Cause out = cause_in(exam_, place_, Rule::crash_loop, container + "/image");
    out.question = "Why does it exit? No setting of the manifest keeps it up.";
    return out;
  }

  void rest_on_capacity(Cause& cause) const {
    if (exam_.trial == manifests::Trial::burst) {
      cause.rests_on.emplace_back("a burst of ten times the load");
    } else {
      exam_.rest_on_requests(cause);
    }
    exam_.rest_on(cause, Assumed::cost, it_.key);
  }

  const Examination& exam_;
  std::size_t place_;
  const manifests::Workload& it_;
};

}  // namespace

std::vector<Cause> restart_causes(const Examination& exam, std::size_t workload) {
  const manifests::Workload& it = exam.app.workloads[workload];
  std::vector<Cause> out;
  for (const RestartCause restart : {RestartCause::liveness, RestartCause::startup, RestartCause::oom, RestartCause::exit}) {
    // A Job may retry. It has a finding if it fails in the end.
    if (restart == RestartCause::exit && it.finishes()) continue;
    const auto has_it = [&](const Outcome& outcome) { return outcome.of(it.key).restarts_for(restart) > 0; };
    if (std::none_of(exam.outcomes.begin(), exam.outcomes.end(), has_it)) continue;
    Cause cause = RestartInquiry(exam, workload).cause_of(restart);
    exam.weigh(cause, [&](const WorkloadOutcome& seen) {
      if (seen.restarts_for(restart) == 0) return Harm{};
      return Harm{.stuck = !seen.rested, .down_ms = seen.outage_ms(), .restarts = seen.restarts_for(restart)};
    });
    cause.in_pods = true;
    out.push_back(std::move(cause));
  }
  return out;
}

}  // namespace sim::drill
