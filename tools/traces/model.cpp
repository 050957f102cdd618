#include "tools/traces/model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/traces/hosts.hpp"
#include "tools/traces/queueing.hpp"
#include "tools/traces/reactions.hpp"
#include "tools/traces/requests.hpp"
#include "tools/traces/shares.hpp"
#include "tools/traces/variants.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kMostEndpoints = 50;  // of a service. More mean ids in their names

struct ServiceTally {
  std::vector<std::vector<SeenRequest>> requests;  // this and the next are by endpoint
  std::vector<double> outside;
  HostRequests hosts;
  std::string unequal_hosts;
  Retries retries;
  Share errors;
  std::vector<Duration> answered;  // its calls that succeeded
  std::vector<Duration> given_up;  // those that failed before their server had ended
  std::uint64_t lost_calls = 0;    // they failed, but not their server, and not by the timeout
  std::uint64_t outlived = 0;      // the same, in requests that succeeded
  std::uint64_t waited = 0;        // requests, for a worker
  Duration tail{};                 // the most that one of its calls took beyond its link's latency, where that matters
  Duration background{};           // the same for work after an answer
  Duration lag{};                  // the same for the wait of a message for its consumer
};

/// Around the median, as wide as the narrower side.
LinkModel fit_link(Place ends, std::vector<Duration>& samples) {
  if (samples.empty()) return {ends.first, ends.second, {}, {}};
  std::sort(samples.begin(), samples.end());
  const Duration median = samples[samples.size() / 2];
  const Duration width = std::min(median - samples[samples.size() / 100], samples[samples.size() * 99 / 100] - median);
  return {ends.first, ends.second, median - width, median + width};
}

/// Calls that were given up after one and the same time, which the others do not exceed.
std::optional<Duration> fit_timeout(ServiceTally& tally) {
  std::vector<Duration>& times = tally.given_up;
  if (times.size() < 3) return std::nullopt;
  std::sort(times.begin(), times.end());
  const Duration median = times[times.size() / 2];
  const Duration most = median + median / 10;
  const auto longer = std::count_if(tally.answered.begin(), tally.answered.end(), [&](Duration took) { return took > most; });
  const bool alike = times[times.size() / 10] >= median - median / 10 && times[times.size() * 9 / 10] <= most;
  if (!alike || median == Duration{} || static_cast<std::size_t>(longer) > times.size() / 10) return std::nullopt;
  return median;
}

/// "PREFIX: a, b, c and 4 more", unless there is no entry.
void add_listed(std::vector<std::string>& lines, std::string_view prefix, const std::vector<std::string>& entries) {
  constexpr std::size_t kNamed = 3;
  if (entries.empty()) return;
  std::string& line = lines.emplace_back(prefix);
  for (std::size_t i = 0; i < std::min(entries.size(), kNamed); ++i) line += (i == 0 ? ": " : ", ") + entries[i];
  if (entries.size() > kNamed) line += fmt::format(" and {} more", entries.size() - kNamed);
}

class Modeller {
 public:
  Modeller(const Forest& forest, const spans::Names& names) : names_(names) { name_endpoints(forest, names); }
  bool empty() const { return tallies_.empty(); }
  Model fit(const Forest& forest, double sampled) &&;

 private:
  void name_endpoints(const Forest& forest, const spans::Names& names);
  void add_hops(const spans::Trace& trace);
  void fit_network();
  void add_requests(const spans::Trace& trace);
  Duration tail_of(std::uint32_t from, const spans::Trace& trace, const Request& request) const;
  SeenCall seen_call(const spans::Span& caller, const spans::Trace& trace, const Request& callee);
  void fit_service(std::size_t place);
  void state_decisive(double sampled);
  void state_calls();
  void state_hosts();
  void state_simplified();
  Place place_of(const spans::Span& span) const { return places_.at({span.service, span.name}); }
  std::string name_of(std::size_t service) const { return cli::clipped(spans::printable(model_.services[service].name), 40); }
  /// "NAME DETAIL" for each service for which `detail` gives one.
  template <class Detail>
  std::vector<std::string> services_with(const Detail& detail) const {
    std::vector<std::string> out;
    for (std::size_t i = 0; i < tallies_.size(); ++i) {
      if (const std::string text = detail(tallies_[i], model_.services[i]); !text.empty()) out.push_back(name_of(i) + " " + text);
    }
    return out;
  }

  const spans::Names& names_;
  Model model_;
  std::map<Place, Place> places_;  // by the numbers of their names
  std::vector<ServiceTally> tallies_;
  std::map<Place, std::vector<Duration>> latencies_;  // this and the next are by two services, the smaller first
  std::map<Place, LinkModel> links_;
  Duration outside_tail_{};
  double outside_seconds_ = 0;
  std::set<std::string> fallbacks_;
  std::set<std::string> reactions_;
  std::vector<std::string> blurred_;
  std::vector<std::string> notes_;
};

// Services come in the order in which the traces reach them, and endpoints by their frequency.
void Modeller::name_endpoints(const Forest& forest, const spans::Names& names) {
  std::vector<std::uint32_t> services;
  std::map<std::uint32_t, std::map<std::uint32_t, std::int64_t>> counts;
  for (const spans::Trace& trace : forest.traces) {
    for (std::uint32_t i = 0; i < trace.size(); ++i) {
      if (!spans::is_request(trace, i)) continue;
      if (!counts.contains(trace[i].service)) services.push_back(trace[i].service);
      ++counts[trace[i].service][trace[i].name];
    }
  }
  for (const std::uint32_t service : services) {
    std::set<std::pair<std::int64_t, std::uint32_t>> ranked;
    for (const auto& [name, count] : counts[service]) ranked.emplace(-count, name);
    ServiceModel& model = model_.services.emplace_back();
    model.name = names[service];
    for (const auto& [count, name] : ranked) {
      if (model.endpoints.size() < kMostEndpoints) model.endpoints.emplace_back().name = names[name];
      places_[{service, name}] = Place(model_.services.size() - 1, model.endpoints.size() - 1);
    }
    ServiceTally& tally = tallies_.emplace_back();
    tally.requests.resize(model.endpoints.size());
    tally.outside.resize(model.endpoints.size());
    if (ranked.size() <= kMostEndpoints) continue;
    model.endpoints.back().name = fmt::format("{} others", ranked.size() - kMostEndpoints + 1);
    notes_.push_back(
        fmt::format("the rarest endpoints of {} are one: \"{}\"", spans::printable(model.name), model.endpoints.back().name));
  }
}

void Modeller::add_hops(const spans::Trace& trace) {
  const std::vector<Request> requests = requests_of(trace);
  for (const Request& request : requests) {
    const spans::Span& span = trace[request.span];
    const spans::Span& call = trace[request.call];
    const std::uint32_t to = place_of(span).first;
    const std::uint32_t from = request.caller == spans::kNoSpan ? kOutside : place_of(trace[requests[request.caller].span]).first;
    if (request.round_trip && from != to) latencies_[std::minmax(from, to)].push_back(*request.round_trip / 2);
    model_.longest = std::min(std::max({model_.longest, call.took(), span.took()}), kLongestSpan);
    if (!request.awaited) continue;
    if (!call.error) tallies_[from].answered.push_back(call.took());
    if (call.error && span.took() > call.took()) tallies_[from].given_up.push_back(call.took());
  }
}

void Modeller::fit_network() {
  std::vector<Duration> all;
  for (const auto& [ends, samples] : latencies_) all.insert(all.end(), samples.begin(), samples.end());
  model_.network = fit_link({}, all);
  const Duration usual = model_.network.least + model_.network.most;
  for (auto& [ends, samples] : latencies_) {
    const LinkModel link = fit_link(ends, samples);
    const bool differs = std::abs((link.least + link.most - usual).ns) > usual.ns / 10;
    if (differs) model_.links.push_back(link);
    links_[ends] = differs ? link : model_.network;
  }
}

// What a call took beyond the longest round trip that its link has in the model.
Duration Modeller::tail_of(std::uint32_t from, const spans::Trace& trace, const Request& request) const {
  if (!request.round_trip) return {};
  const auto link = links_.find(std::minmax(from, place_of(trace[request.span]).first));
  return std::max(*request.round_trip - (link == links_.end() ? Duration{} : link->second.most * 2), Duration{});
}

// A link's latency has no tail. The call ends earlier by its tail, which so becomes its caller's own time.
SeenCall Modeller::seen_call(const spans::Span& caller, const spans::Trace& trace, const Request& callee) {
  const std::uint32_t from = place_of(caller).first;
  const spans::Span& call = trace[callee.call];
  const spans::Span& served = trace[callee.span];
  const Duration tail = tail_of(from, trace, callee);
  if (callee.awaited && tail > caller.took() / 10) tallies_[from].tail = std::max(tallies_[from].tail, tail);
  if (served.detached && served.begin - call.end > std::max(served.took(), 10_ms)) {
    Duration& lag = tallies_[place_of(served).first].lag;
    lag = std::max(lag, served.begin - call.end);
  }
  const std::optional<Duration> timeout = model_.services[from].timeout;
  const bool timed_out = call.error && timeout && served.took() > call.took();
  const bool lost = callee.awaited && call.error && !served.error && !timed_out;
  if (lost) ++(caller.error ? tallies_[from].lost_calls : tallies_[from].outlived);
  return {.begin = call.begin,
          .end = call.end - tail,
          .line = {place_of(served), callee.awaited},
          .error = served.error || timed_out,
          .lost = lost};
}

void Modeller::add_requests(const spans::Trace& trace) {
  const std::vector<Request> requests = requests_of(trace);
  for (const Request& request : requests) {
    const spans::Span& span = trace[request.span];
    const auto [service, endpoint] = place_of(span);
    ServiceTally& tally = tallies_[service];
    if (span.instance != 0) tally.hosts[span.instance].push_back({span.begin, span.took(), span.error});
    tally.errors.add(span.error ? 1 : 0);
    tally.waited += span.queued > Duration{} ? 1 : 0;
    if (request.background > std::max(span.took() / 10, 1_ms)) tally.background = std::max(tally.background, request.background);
    if (span.workers > 0) model_.services[service].workers = span.workers;
    if (request.caller == spans::kNoSpan) {
      ++tally.outside[endpoint];
      outside_seconds_ += seconds_of(trace[request.call].took());
      if (const Duration tail = tail_of(kOutside, trace, request); tail > span.took() / 10)
        outside_tail_ = std::max(outside_tail_, tail);
    }
    SeenRequest seen{.begin = span.begin + span.queued, .end = span.end, .error = span.error, .open = span.open};
    for (const std::uint32_t callee : request.callees) seen.calls.push_back(seen_call(span, trace, requests[callee]));
    tally.requests[endpoint].push_back(std::move(seen));
  }
}

void Modeller::fit_service(std::size_t place) {
  ServiceTally& tally = tallies_[place];
  ServiceModel& service = model_.services[place];
  Hosts hosts = fit_hosts(tally.hosts, names_);
  service.instances = hosts.at_once;
  tally.unequal_hosts = std::move(hosts.differences);
  service.lost_calls = tally.lost_calls + tally.outlived;
  tally.retries = fold_retries(tally.requests);
  service.attempts = tally.retries.attempts;
  service.backoff = tally.retries.backoff;
  for (std::size_t i = 0; i < service.endpoints.size(); ++i) {
    const std::vector<SeenRequest>& seen = tally.requests[i];
    for (const Reaction& it : reactions_of(seen))
      reactions_.insert(fmt::format("{} {} {} when {} fails", name_of(place), it.more ? "calls" : "skips", name_of(it.other),
                                    name_of(it.failed)));
    for (const auto& [callee, limit] : parallel_limits(seen))
      service.call_limit = fmt::format("at most {} calls at a time to {}", limit, name_of(callee.first));
    FittedEndpoint fitted = fit_endpoint(seen);
    service.blurred = service.blurred || fitted.blurred;
    service.mixed_fallback = service.mixed_fallback || fitted.mixed_fallback;
    service.endpoints[i].outside = tally.outside[i] / model_.seconds;
    service.endpoints[i].variants = std::move(fitted.variants);
  }
  if (service.blurred) blurred_.push_back(name_of(place));
  for (const CallModel& call : calls_of(service)) {
    if (call.fallback) fallbacks_.insert(name_of(place) + " without " + name_of(call.service));
  }
}

void Modeller::state_decisive(double sampled) {
  std::vector<std::string>& lines = model_.decisive;
  const auto limits = services_with([](const ServiceTally& tally, const ServiceModel& service) {
    return service.workers ? fmt::format("{} ({} waited)", *service.workers, sim::grouped(tally.waited)) : "";
  });
  add_listed(lines, "no limit of workers or queues, but these workers where requests queue", limits);
  if (limits.empty())
    lines.emplace_back(sampled < 1 ? "no limit of workers, since sampled traces cannot show queueing"
                                   : "no limit of workers, since the traces show no queueing");
  if (std::any_of(model_.services.begin(), model_.services.end(), [](const ServiceModel& s) { return !calls_of(s).empty(); }))
    state_calls();
  state_hosts();
  add_listed(lines, "goodput-recovers allows 20% errors, and may fail without a fault where the traces have more",
             services_with([](const ServiceTally& tally, const ServiceModel&) {
               return tally.errors.value() > 0.2 ? fmt::format("{:.0f}%", 100 * tally.errors.value()) : "";
             }));
}

void Modeller::state_calls() {
  std::vector<std::string>& lines = model_.decisive;
  const auto retries = services_with([](const ServiceTally& tally, const ServiceModel& service) {
    return service.attempts > 1 ? fmt::format("{}{}", service.attempts, tally.retries.used_up ? "" : " (it may allow more)") : "";
  });
  add_listed(lines, "every call of these services gets so many attempts, which fail independently; no other service retries",
             retries);
  std::vector<std::string> not_retried;
  for (std::size_t i = 0; i < tallies_.size(); ++i) {
    for (const std::uint32_t callee : tallies_[i].retries.not_retried) not_retried.push_back(name_of(i) + " to " + name_of(callee));
  }
  add_listed(lines, "calls that were given up sooner get all attempts too", not_retried);
  const auto timeouts = services_with(
      [](const ServiceTally&, const ServiceModel& service) { return service.timeout ? cli::brief(*service.timeout) : ""; });
  const std::string patient =
      fmt::format("{}no timeout below {}s", retries.empty() ? "no retries, and " : "", model_.timeout.ns / 1'000'000'000);
  add_listed(lines, patient + ", but those that the traces show", timeouts);
  if (timeouts.empty()) lines.push_back(patient);
  add_listed(lines, "a failed call fails its request, but these go on", {fallbacks_.begin(), fallbacks_.end()});
  if (fallbacks_.empty()) lines.emplace_back("a failed call fails its request, since the traces show no fallback");
  add_listed(lines, "a failure changes no other call, which keeps its recorded share; in the traces",
             {reactions_.begin(), reactions_.end()});
  const auto counted = [&](std::uint64_t ServiceTally::* field) {
    return services_with(
        [&](const ServiceTally& tally, const ServiceModel&) { return tally.*field > 0 ? sim::grouped(tally.*field) : ""; });
  };
  add_listed(lines, "calls that failed although their server did not are their caller's failures",
             counted(&ServiceTally::lost_calls));
  add_listed(lines, "calls that failed although neither their server nor their request did count as successful",
             counted(&ServiceTally::outlived));
}

void Modeller::state_hosts() {
  add_listed(model_.decisive, "hosts came and went; the nodes are as many as mostly ran at once",
             services_with([](const ServiceTally& tally, const ServiceModel& service) {
               return service.instances < tally.hosts.size() ? fmt::format("{} of {}", service.instances, tally.hosts.size()) : "";
             }));
  add_listed(model_.decisive, "the nodes of a service are alike and share its load evenly; the recorded hosts differ",
             services_with([](const ServiceTally& tally, const ServiceModel&) {
               return tally.unequal_hosts.empty() ? "" : "(" + tally.unequal_hosts + ")";
             }));
}

void Modeller::state_simplified() {
  const auto up_to = [&](Duration ServiceTally::*field) {
    return services_with([&](const ServiceTally& tally, const ServiceModel&) {
      return tally.*field > Duration{} ? "up to " + cli::brief(tally.*field) : "";
    });
  };
  add_listed(notes_, "the network's tail counts as the caller's own time", up_to(&ServiceTally::tail));
  if (outside_tail_ > Duration{})
    notes_.push_back("the network's tail to the clients is left out: up to " + cli::brief(outside_tail_));
  add_listed(notes_, "work after the answer is left out", up_to(&ServiceTally::background));
  add_listed(notes_, "the wait of messages for their consumer is left out", up_to(&ServiceTally::lag));
  add_listed(notes_, "limits on parallel calls are left out",
             services_with([](const ServiceTally&, const ServiceModel& service) { return service.call_limit; }));
  add_listed(notes_, "rare sets and numbers of calls are merged", blurred_);
  const auto nameless = std::count_if(tallies_.begin(), tallies_.end(), [](const ServiceTally& t) { return t.hosts.empty(); });
  if (nameless > 0) notes_.push_back(fmt::format("services whose spans name no host have one instance: {}", nameless));
}

Model Modeller::fit(const Forest& forest, double sampled) && {
  const auto traces = static_cast<double>(forest.trace_ids);
  const bool has_rate = forest.trace_ids > 1 && forest.window > Duration{};
  model_.seconds = (has_rate ? seconds_of(forest.window) * traces / (traces - 1) : traces / 10) * sampled;
  for (const spans::Trace& trace : forest.traces) add_hops(trace);
  fit_network();
  model_.timeout = std::max(model_.timeout, 1_s * ((4 * model_.longest.ns + 999'999'999) / 1'000'000'000));
  for (std::size_t i = 0; i < tallies_.size(); ++i) model_.services[i].timeout = fit_timeout(tallies_[i]);
  for (const spans::Trace& trace : forest.traces) add_requests(trace);
  model_.in_flight = outside_seconds_ / model_.seconds;
  for (std::size_t i = 0; i < tallies_.size(); ++i) fit_service(i);
  state_decisive(sampled);
  model_.decisive.insert(model_.decisive.end(), forest.decisive.begin(), forest.decisive.end());
  state_simplified();
  std::vector<std::string>& assumed = model_.assumptions;
  if (!has_rate) assumed.push_back(fmt::format("{} traces a second, because the files show no rate", cli::rate(10 / sampled)));
  if (has_rate)
    assumed.emplace_back(sampled < 1 ? "Poisson arrivals" : "Poisson arrivals, and no request was sampled out (--sampled)");
  if (forest.sampled) {
    const std::string used = forest.sampled == sampled ? "the load is scaled by that"
                                                       : fmt::format("the load is that of `sampled` {:.3g}%", 100 * sampled);
    assumed.push_back(fmt::format("the traces state a sampling rate of {:.3g}%; {}", 100 * *forest.sampled, used));
  }
  assumed.insert(assumed.end(), notes_.begin(), notes_.end());
  assumed.insert(assumed.end(), forest.notes.begin(), forest.notes.end());
  return std::move(model_);
}

}  // namespace

std::vector<CallModel> calls_of(const ServiceModel& service) {
  std::vector<CallModel> out;
  for (const EndpointModel& endpoint : service.endpoints) {
    for (const VariantModel& variant : endpoint.variants) out.insert(out.end(), variant.calls.begin(), variant.calls.end());
  }
  return out;
}

std::vector<std::string> all_assumptions(const Model& model) {
  std::vector<std::string> out = model.decisive;
  out.insert(out.end(), model.assumptions.begin(), model.assumptions.end());
  return out;
}

Result<Model> model_of(Forest& forest, const spans::Names& names, double sampled) {
  Modeller modeller(forest, names);
  if (modeller.empty()) return Error{"", "all spans are calls without a server or a named peer, so there is no service to model"};
  if (sampled == 1) find_queues(forest, names);
  return std::move(modeller).fit(forest, sampled);
}

}  // namespace sim::imports
