#include "tools/import/proof.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/run.hpp"
#include "sim/spans/recorder.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

using spans::ServiceRow;

constexpr std::uint64_t kMostEvents = 5'000'000;

/// The rows of these names, in this order. A service without requests has an empty one.
std::vector<ServiceRow> rows_named(const std::vector<std::string>& names, const std::vector<ServiceRow>& rows) {
  std::map<std::string, ServiceRow> by_name;
  for (const ServiceRow& row : rows) by_name[row.name] = row;
  std::vector<ServiceRow> out;
  out.reserve(names.size());
  for (const std::string& name : names) out.push_back(by_name[name]);
  return out;
}

/// Its workers were hardly ever idle, so its queue depends on how long the load lasts.
bool is_saturated(const imports::ServiceModel& service, const ServiceRow& row, double seconds) {
  return service.workers &&
         static_cast<double>(row.busy_us) / 1e6 > 0.9 * seconds * static_cast<double>(*service.workers * service.instances);
}

/// Long enough that chance stays well within the tolerances, and short enough to wait for.
double load_seconds(const imports::Model& model, const std::vector<ServiceRow>& recorded) {
  double all = 0;
  double outside = 0;
  bool saturated = false;
  for (std::size_t i = 0; i < recorded.size(); ++i) {
    all += figure_of(Figure::rate, recorded[i], model.seconds);
    for (const imports::EndpointModel& endpoint : model.services[i].endpoints) outside += endpoint.outside;
    saturated = saturated || is_saturated(model.services[i], recorded[i], model.seconds);
  }
  const double enough = std::clamp(6000 / outside, 10'000 / all, 200'000 / all);
  constexpr double kYear = 365 * 86'400;
  return std::clamp(saturated ? std::min(enough, model.seconds) : enough, 1e-6, kYear);
}

/// The clients stop after `load`, and the run goes on until the last request has ended.
Result<std::vector<ServiceRow>> run_model(const std::string& text, Duration load, Duration drain, const Registry& registry) {
  auto document = parse_json(text);
  if (!document) return document.error();
  for (Value& clients : tree::list_at(*document, "clients")) tree::put(clients, "until", to_text(load));
  tree::put(*document, "duration", to_text(load + drain));
  const Loaded loaded = load_scenario(*document, registry);
  if (!loaded.scenario) return Error{"", "the traces give no valid scenario: " + loaded.errors.front().what};
  const Waiting waiting("running the model");
  Run run(*loaded.scenario, 1, {.claims = false, .history = false});
  spans::Recorder recorder(true);
  spans::Summary summary;
  const auto sum_up = [&] {
    for (const spans::Trace& trace : recorder.done) summary.add(trace);
    recorder.done.clear();
  };
  for (std::uint64_t events = 0; run.step(); ++events) {
    if (events == kMostEvents) return Error{"", fmt::format("its run has more than {} events", grouped(kMostEvents))};
    recorder.see(run.world(), run.world().last().node);
    sum_up();
  }
  recorder.finish(run.world());
  sum_up();
  return summary.rows(recorder.names);
}

bool differs(Figure figure, double recorded, double modelled) {
  constexpr double kLeastMs = 0.05;  // a message within one host takes 20us in the model
  const double by = std::abs(modelled - recorded);
  switch (figure) {
    case Figure::rate: return by > kRateTolerance * recorded;
    case Figure::errors: return by > 100 * kErrorsTolerance;
    case Figure::p50: return by > std::max(kP50Tolerance * recorded, kLeastMs);
    case Figure::p99: break;
  }
  return by > std::max(kP99Tolerance * recorded, kLeastMs);
}

/// Finds the likely cause of each difference: in a neighbour, in chance, or in what the model has only roughly.
class Causes {
 public:
  Causes(const imports::Model& model, const std::vector<ServiceRow>& recorded, const Proof& proof)
      : model_(model), recorded_(recorded), proof_(proof), callers_(recorded.size()), callees_(recorded.size()) {
    for (std::size_t i = 0; i < recorded.size(); ++i) {
      for (const imports::CallModel& call : imports::calls_of(model.services[i])) {
        if (call.service != i) callers_[call.service].insert(i);
        if (call.service != i && call.wait) callees_[i].insert(call.service);
      }
    }
    for (const Difference& it : proof.differences) higher_[{it.service, it.figure}] = it.modelled > it.recorded;
  }

  std::string of(const Difference& it) const {
    // Load comes from above, errors and time from below.
    for (const std::size_t other : it.figure == Figure::rate ? callers_[it.service] : callees_[it.service]) {
      const auto found = higher_.find({other, it.figure});
      if (found != higher_.end() && found->second == (it.modelled > it.recorded)) return "it follows from " + name_of(other);
    }
    const std::string& limit = model_.services[it.service].call_limit;
    if (!limit.empty() && (it.figure == Figure::p50 || it.figure == Figure::p99))
      return "it makes " + limit + ", and the model has no limit on parallel calls";
    const std::uint64_t enough = it.figure == Figure::p99 ? 300 : 100;
    if (const std::uint64_t count = recorded_[it.service].requests; count < enough)
      return fmt::format("the traces have only {} of its requests; record more", count);
    if (const std::uint64_t count = proof_.rows[it.service].requests; count < enough)
      return fmt::format("chance, since the run has only {} of its requests", count);
    if (it.figure == Figure::rate) return of_rate(it.service);
    return it.figure == Figure::errors ? of_errors(it.service) : of_time(it.service);
  }

 private:
  std::string name_of(std::size_t service) const { return spans::printable(model_.services[service].name); }

  std::string of_rate(std::size_t service) const {
    for (const std::size_t caller : callers_[service]) {
      if (recorded_[caller].errors + proof_.rows[caller].errors > 0)
        return fmt::format("failed requests of {} leave out other calls in the model than they did", name_of(caller));
    }
    return "chance, since a few requests bring most of its load";
  }

  std::string of_errors(std::size_t place) const {
    const imports::ServiceModel& service = model_.services[place];
    if (service.mixed_fallback) return "some of its requests outlived a failed call, and others did not; set \"fallback\"";
    if (service.attempts > 1) return "the model retries all its calls, and each attempt fails independently";
    if (service.timeout) return "its calls reach their timeout more or less often than they did";
    if (callees_[place].empty()) return "chance";
    return "its calls fail independently in the model; in the traces they failed together, or for certain callers";
  }

  std::string of_time(std::size_t place) const {
    const imports::ServiceModel& service = model_.services[place];
    if (is_saturated(service, recorded_[place], model_.seconds))
      return "it is saturated, so its queue depends on when each request comes";
    if (service.workers) return "its queue gets Poisson arrivals; the recorded ones were more even, or came in bursts";
    if (service.lost_calls > 0) return "it gave up calls that the model waits for; set its \"timeout\"";
    if (service.blurred) return "its requests make more different sets of calls than the model keeps";
    if (callees_[place].empty()) return "chance, since its times vary widely around this percentile";
    return "the model draws the times of its calls independently; in the traces they depend on the caller, or on each other";
  }

  const imports::Model& model_;
  const std::vector<ServiceRow>& recorded_;
  const Proof& proof_;
  std::vector<std::set<std::size_t>> callers_;
  std::vector<std::set<std::size_t>> callees_;
  std::map<std::pair<std::size_t, Figure>, bool> higher_;  // of each difference: whether the model's figure is
};

}  // namespace

double figure_of(Figure figure, const ServiceRow& row, double seconds) {
  const auto requests = static_cast<double>(row.requests);
  switch (figure) {
    case Figure::rate: return requests / std::max(seconds, 1e-9);
    case Figure::errors: return 100 * static_cast<double>(row.errors) / std::max(requests, 1.0);
    case Figure::p50: return static_cast<double>(row.p50.ns) / 1e6;
    case Figure::p99: break;
  }
  return static_cast<double>(row.p99.ns) / 1e6;
}

std::vector<ServiceRow> recorded_rows(const Imported& imported) {
  if (imported.recorded.empty()) return {};
  std::vector<std::string> names;
  for (const imports::ServiceModel& service : imported.model.services) names.push_back(service.name);
  return rows_named(names, imported.recorded);
}

Result<Proof> prove(const Imported& imported, const std::string& scenario, const Registry& registry) {
  const imports::Model& model = imported.model;
  const std::vector<ServiceRow> recorded = recorded_rows(imported);
  if (recorded.empty()) return Error{"", "a list of dependencies has no times to compare it with"};
  Proof proof{.seconds = load_seconds(model, recorded)};
  const auto rows = run_model(scenario, Duration{std::llround(proof.seconds * 1e9)}, model.timeout, registry);
  if (!rows) return rows.error();
  proof.rows = rows_named(imports::system_names(model), *rows);
  for (std::size_t i = 0; i < recorded.size(); ++i) {
    proof.rows[i].name = recorded[i].name;
    for (const Figure figure : {Figure::rate, Figure::errors, Figure::p50, Figure::p99}) {
      const Difference it{.service = i,
                          .figure = figure,
                          .recorded = figure_of(figure, recorded[i], model.seconds),
                          .modelled = figure_of(figure, proof.rows[i], proof.seconds)};
      const bool has_figure = figure == Figure::rate || proof.rows[i].requests > 0;
      if (has_figure && differs(figure, it.recorded, it.modelled)) proof.differences.push_back(it);
    }
  }
  const Causes causes(model, recorded, proof);
  for (Difference& it : proof.differences) it.cause = causes.of(it);
  return proof;
}

}  // namespace sim::cli
