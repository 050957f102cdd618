#include "tools/soak/variations.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/shrink/document.hpp"

namespace sim::cli {

namespace {

enum class Factor : std::uint8_t { half, twice };

constexpr std::array<std::string_view, 8> kSections{"systems", "network", "clients",  "hosts",
                                                    "faults",  "nemesis", "duration", "quiet"};
constexpr std::array<std::string_view, 4> kInstants{"at", "from", "until", "offset"};
constexpr std::array<std::string_view, 5> kDistributions{"fixed", "uniform", "exponential", "log-normal", "pareto"};
// Other whole numbers are names, such as ports, or weights. Those that are settings of a protocol are sizes too.
constexpr std::array<std::string_view, 9> kSizes{"nodes",      "replicas", "count",     "keys",  "in_flight",
                                                 "operations", "cores",    "bandwidth", "memory"};

bool is_in(const auto& words, std::string_view word) { return std::find(words.begin(), words.end(), word) != words.end(); }

std::optional<Duration> duration_in(const Value& value) {
  if (value.text() != nullptr && value.text()->ends_with('m')) return std::nullopt;  // to Kubernetes, "500m" is half a core
  const std::optional<Duration> out = time_of(&value);
  return out && *out > Duration{} ? out : std::nullopt;
}

bool is_distribution(const Value& value) {
  return value.map() != nullptr && value.map()->size() == 1 && is_in(kDistributions, value.map()->front().first);
}

/// The value with all durations in it scaled.
Value scaled(const Value& value, Factor factor) {
  if (const auto time = duration_in(value)) return to_text(factor == Factor::twice ? *time * 2 : *time / 2);
  if (value.list() != nullptr) {
    Value::List out;
    for (const Value& item : *value.list()) out.push_back(scaled(item, factor));
    return out;
  }
  if (value.map() == nullptr) return value;
  Value::Map out;
  for (const auto& [key, member] : *value.map()) out.emplace_back(key, scaled(member, factor));
  return out;
}

// A shorter run and a longer quiet time are not easier: they judge a part of the run that was meant to be hard.
bool is_easier(const std::string& path, Factor factor) {
  if (path == "duration") return factor == Factor::twice;
  if (!path.starts_with("clients.")) return false;
  const bool pause = path.ends_with(".think") || path.ends_with(".interval");
  const bool amount = path.ends_with(".count") || path.ends_with(".in_flight") || path.ends_with(".operations");
  return factor == Factor::twice ? pause : amount;
}

class Finder {
 public:
  explicit Finder(const Value& document) : document_(&document) {}

  /// Adds the quantities in a value. `above`: the path of what holds it.
  void walk(const std::string& above, const std::string& key, const Value& value) {
    const std::string path = above.empty() ? key : above + "." + key;
    if (is_in(kInstants, key) || key.find_first_of("./=") != std::string::npos) return;
    if (value.integer() != nullptr) {
      if (is_in(kSizes, key) || above.ends_with(".config")) add_size(path, *value.integer());
    } else if (duration_in(value) || is_distribution(value)) {
      for (const Factor factor : {Factor::half, Factor::twice}) add(path, scaled(value, factor), factor);
    } else if (const Value::List* list = value.list()) {
      for (std::size_t i = 0; i < list->size(); ++i) walk(path, std::to_string(i), (*list)[i]);
    } else if (value.map() != nullptr) {
      for (const auto& [name, member] : *value.map()) walk(path, name, member);
    }
  }
  /// The same for a member that the document may leave to its default.
  void walk_default(const std::string& above, const std::string& key, const Value& value) {
    if (at(*document_, above + "." + key) == nullptr) walk(above, key, value);
  }

  std::vector<Variation> take() { return std::move(found_); }

 private:
  void add_size(const std::string& path, std::int64_t size) {
    if (size > 1) add(path, size / 2, Factor::half);
    if (size > 0 && size <= INT64_MAX / 2) add(path, size * 2, Factor::twice);
  }
  void add(const std::string& path, const Value& value, Factor factor) {
    std::string set = path + "=" + (value.text() != nullptr ? *value.text() : value.to_json());
    const std::size_t dot = path.rfind('.');
    if (dot != std::string::npos && at(*document_, path.substr(0, dot)) == nullptr)
      set = path.substr(0, dot) + "=" + Value(Value::Map{{path.substr(dot + 1), value}}).to_json();
    found_.push_back({.set = std::move(set), .easier = is_easier(path, factor)});
  }

  const Value* document_;
  std::vector<Variation> found_;
};

}  // namespace

std::vector<Variation> variations_of(const Scenario& scenario) {
  Finder finder(scenario.source);
  for (const auto& [key, value] : *scenario.source.map()) {
    if (is_in(kSections, key)) finder.walk("", key, value);
  }
  const Latency latency = Link{}.latency;
  finder.walk_default("network", "latency",
                      Value::Map{{"uniform", Value::List{to_text(latency.least), to_text(latency.greatest)}}});
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    const SystemPlan& system = scenario.systems[i];
    const bool has_disks = !system.members.empty() && system.beside.empty();
    if (has_disks) finder.walk_default("systems." + std::to_string(i), "fsync", to_text(system.fsync.least));
  }
  for (std::size_t i = 0; i < scenario.clients.size(); ++i) {
    const std::string path = "clients." + std::to_string(i);
    const ClientPlan& group = scenario.clients[i];
    finder.walk_default(path, "count", static_cast<std::int64_t>(group.members.size()));
    finder.walk_default(path, "retry_after", to_text(group.workload.retry_after));
    finder.walk_default(path, "give_up_after", to_text(group.workload.give_up_after));
  }
  return finder.take();
}

}  // namespace sim::cli
