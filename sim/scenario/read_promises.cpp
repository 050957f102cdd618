// Reads the member "promises" of a scenario.
#include "sim/scenario/read_promises.hpp"

#include <algorithm>
#include <array>

namespace sim::reading {

namespace {

using Figure = Promise::Figure;
using Unit = Quantity::Unit;

constexpr std::size_t kMostPromises = 1'000;
constexpr std::int64_t kMostWindows = 1'000'000;

struct RequestFigure {
  std::string_view name;
  Figure figure;
};
constexpr std::array<RequestFigure, 5> kRequestFigures{{{"errors", Figure::errors},
                                                        {"failed-attempts", Figure::failed_attempts},
                                                        {"outage", Figure::outage},
                                                        {"per-second", Figure::per_second},
                                                        {"ok", Figure::ok}}};

/// "p99", "p99.9" or "max".
std::optional<Ratio> quantile_named(std::string_view name) {
  if (name == "max") return Ratio::one();
  if (!name.starts_with('p')) return std::nullopt;
  const auto share = parse_ratio(std::string(name.substr(1)) + "%");
  if (!share || *share == Ratio{} || *share > Ratio::one()) return std::nullopt;
  return *share;
}

/// A measure of a protocol, by the name of its system or as the report has it. "cost" is the sum of all bills.
bool find_measure(const Scenario& scenario, Promise& promise) {
  for (const SystemPlan& system : scenario.systems) {
    for (const check::MeasureInfo& measure : system.protocol->measures) {
      const std::string reported = scenario.claim_name(system, measure.name);
      if (promise.measure == "cost" && measure.name == "cost") promise.parts.push_back(reported);
      for (const std::string& name : {reported, system.name + "." + measure.name}) {
        if (promise.measure != name && !promise.measure.starts_with(name + ".")) continue;
        promise.parts = {reported};
        promise.member = promise.measure.substr(std::min(promise.measure.size(), name.size() + 1));
        std::replace(promise.member.begin(), promise.member.end(), '.', '/');
        return true;
      }
    }
  }
  return !promise.parts.empty();
}

/// Processes that begin during the run bring their own names, such as those of Kubernetes' Services.
bool may_get_requests(const Scenario& scenario, const std::string& name) {
  const auto starts_processes = [](const SystemPlan& system) { return system.protocol->starts != nullptr; };
  return name == "clients" || find_system(scenario, name) != nullptr ||
         std::any_of(scenario.systems.begin(), scenario.systems.end(), starts_processes);
}

bool find_request_figure(const Scenario& scenario, Promise& promise) {
  const std::string& name = promise.measure;
  // Both halves may have dots.
  for (std::size_t dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
    const std::string_view last = std::string_view(name).substr(dot + 1);
    const auto named =
        std::find_if(kRequestFigures.begin(), kRequestFigures.end(), [&](const auto& it) { return it.name == last; });
    const std::optional<Ratio> quantile = quantile_named(last);
    if (named == kRequestFigures.end() && !quantile) continue;
    promise.subject = name.substr(0, dot);
    promise.figure = quantile ? Figure::latency : named->figure;
    promise.quantile = quantile.value_or(Ratio{});
    return may_get_requests(scenario, promise.subject);
  }
  return false;
}

std::vector<std::string> measure_names(const Scenario& scenario) {
  std::vector<std::string> subjects = system_names(scenario);
  subjects.insert(subjects.begin(), "clients");
  std::vector<std::string> out{"messages.sent"};
  for (const std::string& subject : subjects) {
    for (const RequestFigure& it : kRequestFigures) out.push_back(subject + "." + std::string(it.name));
    for (const char* latency : {".p50", ".p99", ".max"}) out.push_back(subject + latency);
  }
  for (const SystemPlan& system : scenario.systems) {
    for (const check::MeasureInfo& measure : system.protocol->measures) out.push_back(system.name + "." + measure.name);
  }
  return out;
}

bool read_measure(const Object& object, const Scenario& scenario, Promise& promise) {
  object.read("measure", promise.measure);
  if (object.find("measure") == nullptr) return false;
  promise.figure = promise.measure == "messages.sent" ? Figure::messages : Figure::measure;
  if (promise.figure == Figure::messages || find_measure(scenario, promise) || find_request_figure(scenario, promise)) return true;
  object.wrong("measure",
               "unknown measure \"" + promise.measure + "\", " + expected_one_of(promise.measure, measure_names(scenario)));
  return false;
}

/// Empty: only the run shows it.
std::optional<Unit> unit_of(Figure figure) {
  if (figure == Figure::measure) return std::nullopt;
  if (figure == Figure::errors || figure == Figure::failed_attempts) return Unit::share;
  return figure == Figure::latency || figure == Figure::outage ? Unit::time : Unit::number;
}

void read_bound(const Object& object, Promise& promise) {
  constexpr std::array<std::string_view, 4> relations{"below", "at_most", "above", "at_least"};
  constexpr std::array<std::string_view, 3> examples{"a number", R"(a share such as "0.1%")", R"(a time such as "300ms")"};
  const auto is_there = [&](std::string_view key) { return object.find(key) != nullptr; };
  if (std::count_if(relations.begin(), relations.end(), is_there) != 1) {
    object.errors().push_back({object.path(), R"(expected exactly one of "below", "at_most", "above" and "at_least")"});
    return;
  }
  const auto key = std::find_if(relations.begin(), relations.end(), is_there);
  promise.relation = static_cast<Promise::Relation>(key - relations.begin());
  const std::optional<Quantity> bound = Quantity::from(*object.find(*key));
  const std::optional<Unit> unit = unit_of(promise.figure);
  if (!bound || (unit && bound->unit != *unit)) {
    const std::string_view expected = unit ? examples[static_cast<std::size_t>(*unit)] : "a number, a share or a time";
    return object.wrong(*key, "found " + object.find(*key)->to_json() + ", expected " + std::string(expected));
  }
  promise.bound = *bound;
}

void read_span(const Object& object, const Scenario& scenario, Promise& promise) {
  for (const char* key : {"window", "from", "until"}) {
    if (promise.about_requests() || object.find(key) == nullptr) continue;
    return object.wrong(key, promise.measure + " is a figure of the whole run. If it is a series, each of its points is judged");
  }
  Duration from{};
  Duration until = scenario.duration - Time{};
  object.read("from", from);
  object.read("until", until);
  promise.from = Time{} + from;
  promise.until = std::min(Time{} + until, scenario.duration);
  if (promise.from >= promise.until)
    return object.wrong("from", to_text(from) + " is not before the end of its time, at " + to_text(promise.until));
  if (object.find("window") == nullptr) return;
  if (promise.figure == Figure::outage) return object.wrong("window", "an outage is the longest of the run, and has no windows");
  Duration window{};
  object.read("window", window);
  if (window <= Duration{} || (promise.until - promise.from).ns / window.ns > kMostWindows)
    return object.wrong("window",
                        "found " + to_text(window) + ", which makes more than " + std::to_string(kMostWindows) + " windows");
  promise.window = window;
}

}  // namespace

void read_promises(const Value& value, Scenario& scenario, Errors& errors) {
  if (value.map() == nullptr || value.map()->size() > kMostPromises) {
    errors.push_back({"/promises", "expected an object of at most " + std::to_string(kMostPromises) +
                                       R"( promises by name, as {"few-errors": {"measure": "clients.errors", "below": "0.1%"}})"});
    return;
  }
  for (const auto& [name, stated] : *value.map()) {
    const Object object(stated, path_to("/promises", name), {format::kPromise}, errors);
    check_one_line(name, object.path(), errors);
    // It gets its name even with a mistake, so that "checks" and "expect" add no second one.
    Promise& promise = scenario.promises.emplace_back(Promise{.name = "promises." + name, .measure = {}});
    if (!object.valid() || enough(errors) || !read_measure(object, scenario, promise)) continue;
    read_bound(object, promise);
    read_span(object, scenario, promise);
  }
}

}  // namespace sim::reading
