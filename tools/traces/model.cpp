#include "tools/traces/model.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "tools/host/os/terminal.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kMostEndpoints = 50;  // of a service. More mean ids in their names
constexpr std::size_t kMostKnots = 14;
constexpr std::uint64_t kLeastWorkers = 10;
constexpr double kJudgedRate = 5;  // requests a second

using Place = std::pair<std::uint32_t, std::uint32_t>;  // a service and its endpoint
using LineKey = std::pair<Place, bool>;                 // a callee, and whether the caller waits

double seconds_of(Duration d) { return static_cast<double>(d.ns) / 1e9; }

/// One call in a trace, by its caller's clock.
struct SeenCall {
  Time begin;
  Time end;
  LineKey line;
  bool error;
};

/// All calls of one endpoint to another.
struct Line {
  double calls[2] = {};             // by whether the caller's request failed
  double errors[2] = {};            // the same
  double rounds = 0;                // the sum of the numbers of their rounds. The calls of a round overlap
  double repeats = 0;               // calls after the first of a request
  double in_turn = 0;               // those that began after the one before had ended
  std::map<LineKey, double> mates;  // how often it overlapped with the first of these lines in its round

  double all() const { return calls[0] + calls[1]; }
};

struct Tally {
  double requests[2] = {};  // by whether they failed
  double own_failures = 0;
  double outside = 0;
  std::vector<Duration> own[2];  // 0: of requests that succeeded and have a duration
  std::map<LineKey, Line> lines;
};

struct ServiceTally {
  std::vector<Tally> endpoints;
  std::set<std::uint32_t> instances;
  std::vector<std::pair<Time, int>> changes;  // of the number of requests
  double busy = 0;                            // seconds
};

/// A few points of a distribution. It adds the sample that the lines between them miss most, until they miss none by 5 %.
void fit_time(std::vector<Duration>& samples, EndpointModel& endpoint) {
  std::sort(samples.begin(), samples.end());
  const std::size_t last = samples.size() - 1;
  endpoint.time = samples[samples.size() / 2];
  if (seconds_of(samples[last]) <= 1.02 * seconds_of(samples[0])) return;
  endpoint.time = std::max({endpoint.time, samples[last] / 100'000, Duration{1}});
  const auto factor = [&](std::size_t i) { return seconds_of(samples[i]) / seconds_of(endpoint.time); };
  std::set<std::size_t> knots{0, samples.size() / 2, last};
  while (knots.size() < kMostKnots) {
    std::pair<double, std::size_t> worst(0.05, 0);
    for (auto low = knots.begin(), high = std::next(low); high != knots.end(); ++low, ++high) {
      const double slope = (factor(*high) - factor(*low)) / static_cast<double>(*high - *low);
      for (std::size_t i = *low + 1; i < *high; ++i) {
        const double miss = std::abs(factor(*low) + slope * static_cast<double>(i - *low) - factor(i));
        worst = std::max(worst, {miss / std::max(factor(i), 1.0), i});
      }
    }
    if (!knots.insert(worst.second).second) break;
  }
  for (const std::size_t i : knots) endpoint.spread.emplace_back(static_cast<double>(i) / static_cast<double>(last), factor(i));
}

/// Lines that mostly overlap are one step. Steps are in the order of their mean round.
std::vector<CallModel> fit_calls(const Tally& tally) {
  std::map<LineKey, LineKey> leaders;
  std::vector<std::tuple<double, LineKey, LineKey>> order;
  for (const auto& [key, line] : tally.lines) {  // a mate is a smaller key, so it has its leader already
    const auto mate = std::max_element(line.mates.begin(), line.mates.end(), [](auto& a, auto& b) { return a.second < b.second; });
    const LineKey leader = mate != line.mates.end() && 2 * mate->second > line.all() ? leaders.at(mate->first) : key;
    leaders[key] = leader;
    order.emplace_back(tally.lines.at(leader).rounds / tally.lines.at(leader).all(), leader, key);
  }
  std::sort(order.begin(), order.end());
  std::vector<CallModel> out;
  std::uint32_t step = 0;
  for (std::size_t i = 0; i < order.size(); ++i) {
    const auto& [round, leader, key] = order[i];
    const Line& line = tally.lines.at(key);
    step += i > 0 && std::get<1>(order[i - 1]) != leader ? 1 : 0;
    // A request that fails leaves out calls, and the model does the same.
    const double times =
        line.calls[0] > 0 ? line.calls[0] / tally.requests[0] : line.all() / (tally.requests[0] + tally.requests[1]);
    out.push_back({.service = key.first.first,
                   .endpoint = key.first.second,
                   .times = times,
                   .step = step,
                   .in_turn = key.second && times > 1 && 2 * line.in_turn > line.repeats,
                   .fallback = key.second && line.errors[0] > line.errors[1],
                   .wait = key.second});
  }
  return out;
}

/// Around the median, as wide as the narrower side.
LinkModel fit_link(Place ends, std::vector<Duration>& samples) {
  if (samples.empty()) return {ends.first, ends.second, {}, {}};
  std::sort(samples.begin(), samples.end());
  const Duration median = samples[samples.size() / 2];
  const Duration width = std::min(median - samples[samples.size() / 100], samples[samples.size() * 99 / 100] - median);
  return {ends.first, ends.second, median - width, median + width};
}

class Modeller {
 public:
  Modeller(const Forest& forest, const spans::Names& names) {
    name_endpoints(forest, names);
    for (const spans::Trace& trace : forest.traces) add(trace);
  }
  bool empty() const { return tallies_.empty(); }
  Model finish(const Forest& forest, double sampled) &&;

 private:
  void name_endpoints(const Forest& forest, const spans::Names& names);
  void add(const spans::Trace& trace);
  void add_request(const spans::Span& request, std::vector<SeenCall>& calls);
  void fit_service(ServiceTally& tally, ServiceModel& service, double sampled);
  void fit_network();
  Place place_of(const spans::Span& span) const { return places_.at({span.service, span.name}); }

  Model model_;
  std::map<Place, Place> places_;  // by the numbers of their names
  std::vector<ServiceTally> tallies_;
  std::map<Place, std::vector<Duration>> latencies_;  // by two services, the smaller first
  Duration longest_{};
  double outside_seconds_ = 0;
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
    tallies_.emplace_back().endpoints.resize(model.endpoints.size());
    if (ranked.size() <= kMostEndpoints) continue;
    model.endpoints.back().name = fmt::format("{} others", ranked.size() - kMostEndpoints + 1);
    model_.assumptions.push_back(
        fmt::format("the rarest endpoints of {} are one: \"{}\"", spans::printable(model.name), model.endpoints.back().name));
  }
}

void Modeller::add(const spans::Trace& trace) {
  std::vector<std::uint32_t> owner(trace.size(), spans::kNoSpan);  // the nearest request at or above a span
  std::vector<bool> loose(trace.size());                           // that request does not wait for it
  std::vector<std::vector<SeenCall>> calls(trace.size());
  for (std::uint32_t i = 0; i < trace.size(); ++i) {
    const spans::Span& span = trace[i];
    owner[i] = i == 0 ? spans::kNoSpan : owner[span.parent];
    loose[i] = span.detached || (i > 0 && loose[span.parent]);
    if (!spans::is_request(trace, i)) continue;
    const spans::Span& call = i > 0 && trace[span.parent].calls() ? trace[span.parent] : span;
    const Place place = place_of(span);
    const std::uint32_t caller = std::exchange(owner[i], i);
    const std::uint32_t from = caller == spans::kNoSpan ? kOutside : place_of(trace[caller]).first;
    if (!loose[i] && !call.error && !span.open && call.took() >= span.took() && from != place.first)
      latencies_[std::minmax(from, place.first)].push_back((call.took() - span.took()) / 2);
    longest_ = std::max({longest_, call.took(), span.took()});
    if (caller == spans::kNoSpan) {
      ++tallies_[place.first].endpoints[place.second].outside;
      outside_seconds_ += seconds_of(call.took());
    } else {
      const bool waits = !loose[i] && call.begin + call.took() / 2 <= trace[caller].end;
      calls[caller].push_back({call.begin, call.end, {place, waits}, call.error || span.error});
    }
    loose[i] = false;
  }
  for (std::uint32_t i = 0; i < trace.size(); ++i) {
    if (owner[i] == i) add_request(trace[i], calls[i]);
  }
}

void Modeller::add_request(const spans::Span& request, std::vector<SeenCall>& calls) {
  ServiceTally& service = tallies_[place_of(request).first];
  service.instances.insert(request.instance);
  service.changes.insert(service.changes.end(), {{request.begin, 1}, {request.end, -1}});
  service.busy += seconds_of(request.took());
  Tally& tally = service.endpoints[place_of(request).second];
  const std::size_t failed = request.error ? 1 : 0;
  ++tally.requests[failed];
  std::sort(calls.begin(), calls.end(),
            [](const SeenCall& a, const SeenCall& b) { return std::tie(a.begin, a.line) < std::tie(b.begin, b.line); });
  Duration own = request.took();
  Time reached = request.begin;
  std::vector<std::vector<LineKey>> rounds;
  std::map<LineKey, Time> ends;
  bool call_failed = false;
  for (const SeenCall& call : calls) {
    const Duration slack = std::min(request.took() / 100, (call.end - call.begin) / 10);
    if (rounds.empty() || call.begin + slack >= reached) rounds.emplace_back();
    rounds.back().push_back(call.line);
    Line& line = tally.lines[call.line];
    ++line.calls[failed];
    line.rounds += static_cast<double>(rounds.size());
    if (!call.line.second) continue;
    line.errors[failed] += call.error ? 1 : 0;
    call_failed = call_failed || call.error;
    if (const auto before = ends.find(call.line); before != ends.end()) {
      ++line.repeats;
      line.in_turn += call.begin + slack >= before->second ? 1 : 0;
    }
    ends[call.line] = call.end;
    own = own - std::max(std::min(call.end, request.end) - std::max(call.begin, reached), Duration{});
    reached = std::max(reached, call.end);
  }
  for (const std::vector<LineKey>& round : rounds) {
    const LineKey first = *std::min_element(round.begin(), round.end());
    for (const LineKey& key : round) {
      if (key != first) ++tally.lines[key].mates[first];
    }
  }
  tally.own_failures += request.error && !call_failed ? 1 : 0;
  tally.own[request.error || request.open ? 1 : 0].push_back(own);
}

void Modeller::fit_service(ServiceTally& tally, ServiceModel& service, double sampled) {
  service.instances = std::max<std::size_t>(tally.instances.size() - tally.instances.count(0), 1);
  std::sort(tally.changes.begin(), tally.changes.end());
  int at_once = 0;
  int peak = 0;
  for (const auto& [at, change] : tally.changes) peak = std::max(peak, at_once += change);
  const double needed =
      std::max(2.0 * peak / std::sqrt(sampled), 4 * tally.busy / model_.seconds) / static_cast<double>(service.instances);
  service.workers = std::max(kLeastWorkers, static_cast<std::uint64_t>(std::min(std::ceil(needed), 1e9)));
  double requests = 0;
  double failed = 0;
  for (std::size_t i = 0; i < tally.endpoints.size(); ++i) {
    Tally& seen = tally.endpoints[i];
    EndpointModel& endpoint = service.endpoints[i];
    requests += seen.requests[0] + seen.requests[1];
    failed += seen.requests[1];
    endpoint.outside = seen.outside / model_.seconds;
    endpoint.failures = seen.own_failures / (seen.requests[0] + seen.requests[1]);
    fit_time(seen.own[seen.own[0].empty() ? 1 : 0], endpoint);
    endpoint.calls = fit_calls(seen);
  }
  service.judged = requests >= kJudgedRate * model_.seconds && failed <= requests / 10;
}

void Modeller::fit_network() {
  std::vector<Duration> all;
  for (const auto& [ends, samples] : latencies_) all.insert(all.end(), samples.begin(), samples.end());
  model_.network = fit_link({}, all);
  const Duration usual = model_.network.least + model_.network.most;
  for (auto& [ends, samples] : latencies_) {
    const LinkModel link = fit_link(ends, samples);
    if (std::abs((link.least + link.most - usual).ns) > usual.ns / 10) model_.links.push_back(link);
  }
}

Model Modeller::finish(const Forest& forest, double sampled) && {
  const auto traces = static_cast<double>(forest.trace_ids);
  const bool has_rate = forest.trace_ids > 1 && forest.window > Duration{};
  model_.seconds = (has_rate ? seconds_of(forest.window) * traces / (traces - 1) : traces / 10) * sampled;
  model_.in_flight = outside_seconds_ / model_.seconds;
  model_.timeout = std::max(1_s, 1_s * ((4 * longest_.ns + 999'999'999) / 1'000'000'000));
  for (std::size_t i = 0; i < tallies_.size(); ++i) fit_service(tallies_[i], model_.services[i], sampled);
  fit_network();
  std::vector<std::string> assumed{
      "workers: twice the most requests seen at once, and at least 10", "own times include the recorded waits for a worker",
      fmt::format("a timeout of {} and no retries; recorded retries count as calls", to_text(model_.timeout))};
  if (!has_rate) assumed.push_back(fmt::format("{} traces a second, because the files show no rate", cli::rate(10 / sampled)));
  if (has_rate)
    assumed.push_back(sampled < 1 ? "requests arrive at random (Poisson)"
                                  : "requests arrive at random (Poisson), and none was sampled out (--sampled)");
  const auto nameless =
      std::count_if(tallies_.begin(), tallies_.end(), [](const ServiceTally& t) { return *t.instances.rbegin() == 0; });
  if (nameless > 0) assumed.push_back(fmt::format("services whose spans name no host have one instance: {}", nameless));
  assumed.insert(assumed.end(), forest.notes.begin(), forest.notes.end());
  model_.assumptions.insert(model_.assumptions.begin(), assumed.begin(), assumed.end());
  return std::move(model_);
}

}  // namespace

Result<Model> model_of(const Forest& forest, const spans::Names& names, double sampled) {
  Modeller modeller(forest, names);
  if (modeller.empty()) return Error{"", "all spans are calls without a server or a named peer, so there is no service to model"};
  return std::move(modeller).finish(forest, sampled);
}

// A service gets at least as many requests as it makes calls on one edge. Those that no edge brings come from outside. So all
// counts keep their proportions, and a cycle ends.
Model model_of(const std::vector<CountedEdge>& edges, const spans::Names& names) {
  constexpr double kRate = 100;
  Model model;
  std::map<std::uint32_t, std::uint32_t> places;
  std::map<Place, double> counts;
  const auto place_of = [&](std::uint32_t name) {
    const auto [at, fresh] = places.try_emplace(name, places.size());
    if (fresh) model.services.push_back({names[name], 1, 100, {{"request", 0, 1_ms, {}, 0, {}}}});
    return at->second;
  };
  for (const CountedEdge& edge : edges) {
    const std::uint32_t from = place_of(edge.from);
    counts[{from, place_of(edge.to)}] += edge.calls;
  }
  std::vector<double> called(places.size());
  for (const auto& [ends, calls] : counts) called[ends.second] += calls;
  std::vector<double> requests = called;
  for (const auto& [ends, calls] : counts) requests[ends.first] = std::max(requests[ends.first], calls);
  if (requests == called) requests.front() *= 2;  // only cycles: requests must begin somewhere
  double outside = 0;
  for (std::size_t i = 0; i < called.size(); ++i) outside += requests[i] - called[i];
  for (std::size_t i = 0; i < called.size(); ++i)
    model.services[i].endpoints[0].outside = kRate * (requests[i] - called[i]) / outside;
  for (const auto& [ends, calls] : counts)
    model.services[ends.first].endpoints[0].calls.push_back({.service = ends.second, .times = calls / requests[ends.first]});
  for (std::size_t i = 0; i < called.size(); ++i) model.services[i].judged = kRate * requests[i] >= kJudgedRate * outside;
  model.network = {0, 0, 500_us, 500_us};
  model.timeout = 1_s;
  model.assumptions = {
      "the file has counts of calls and no times: each request takes 1ms, each message 500us, and all calls are parallel",
      "100 requests a second from outside, to the services that call more than they are called",
      "one instance with 100 workers for each service, a timeout of 1s and no retries"};
  return model;
}

}  // namespace sim::imports
