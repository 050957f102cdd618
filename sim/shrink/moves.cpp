#include "sim/shrink/moves.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/core/parse_json.hpp"
#include "sim/shrink/document.hpp"

namespace sim {

namespace {

using Percents = std::initializer_list<std::int64_t>;

/// Periods of systems never become longer than this.
constexpr Duration kLongestPeriod = 10_s;

/// No count among the settings of systems becomes greater than this.
constexpr std::int64_t kGreatestCount = 10'000;

/// Liveness claims never get less time than this.
constexpr Duration kShortestBound = 100_ms;

std::string element(std::string_view list, std::size_t i) { return std::string(list) + "." + std::to_string(i); }

std::optional<std::int64_t> integer_of(const Value* value) {
  return value == nullptr || value->integer() == nullptr ? std::nullopt : std::optional(*value->integer());
}

/// This share of a time, with three digits, because a person will read it.
Value share_of(Duration time, std::int64_t percent) {
  const std::int64_t ns = (time * percent / 100).ns;
  std::int64_t unit = 1;
  while (ns / unit >= 1000) unit *= 10;
  return to_text(Duration{ns / unit * unit});
}

/// Nodes that go, each with the node that takes its place if nobody else is left.
using Heirs = std::map<std::string, std::string>;

/// The value without these nodes in its lists. A node that is named alone is replaced.
Value without_nodes(const Value& value, const Heirs& heirs) {
  const auto goes = [&](const Value& name) { return name.text() != nullptr && heirs.contains(*name.text()); };
  if (goes(value)) return heirs.at(*value.text());
  if (const Value::List* list = value.list()) {
    Value::List out;
    for (const Value& one : *list) {
      if (!goes(one)) out.push_back(without_nodes(one, heirs));
    }
    if (out.empty() && !list->empty()) out.push_back(without_nodes(list->front(), heirs));
    return out;
  }
  if (value.map() == nullptr) return value;
  Value::Map out;
  for (const auto& [key, member] : *value.map()) out.emplace_back(key, without_nodes(member, heirs));
  return out;
}

/// The document without its zones, and without the faults that hit one.
Value without_zones(Value document, const Scenario& scenario) {
  for (const char* list : {"nemesis.mix", "faults"}) {
    for (std::size_t i = length_at(document, list); i-- > 0;) {
      const std::string fault = at(document, element(list, i))->to_json();
      const auto names = [&](const std::string& word) { return fault.find('"' + word + '"') != std::string::npos; };
      const auto is_named = [&](const auto& zone) { return names(zone.name); };
      if (names("zone") || std::any_of(scenario.zones.begin(), scenario.zones.end(), is_named))
        document = without(std::move(document), element(list, i));
    }
  }
  return without(without(std::move(document), "zones"), "regions");
}

/// The faults come earlier by this share of the time before the first one. So does the end.
Value with_earlier_faults(Value document, const Scenario& scenario, std::int64_t percent) {
  std::vector<Duration> begins;
  for (std::size_t i = 0; i < length_at(document, "faults"); ++i)
    begins.push_back(time_of(at(document, element("faults", i) + ".at")).value_or(Duration{}));
  if (begins.empty()) return {};
  const Duration by = *std::min_element(begins.begin(), begins.end()) * percent / 100 / 1'000'000 * 1'000'000;
  for (std::size_t i = 0; i < begins.size(); ++i)
    document = with(std::move(document), element("faults", i) + ".at", Value(to_text(begins[i] - by)));
  const Duration quiet = scenario.duration - scenario.faults_stop;
  return quiet == Duration{} || by >= scenario.faults_stop - Time{} ? document
                                                                    : lasting(document, scenario.duration - Time{} - by, quiet);
}

/// The faults come twice as late and last twice as long, because a slower system also notices them later.
Value with_slower_faults(Value document, const Scenario& scenario) {
  for (std::size_t i = 0; i < length_at(document, "faults"); ++i) {
    for (const char* member : {".at", ".for", ".every"}) {
      const std::string path = element("faults", i) + member;
      if (const auto time = time_of(at(document, path))) document = with(std::move(document), path, Value(to_text(*time * 2)));
    }
  }
  const Duration quiet = scenario.duration - scenario.faults_stop;
  return lasting(document, (scenario.faults_stop - Time{}) * 2 + quiet, quiet);
}

/// Settings by their paths, each with the value that it has if the document gives none.
using Defaults = std::map<std::string, Value>;

Defaults settings_of_type(const Scenario& scenario, std::string_view type) {
  Defaults out;
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    for (const check::ConfigField& field : scenario.systems[i].protocol->config) {
      if (field.type != type) continue;
      if (auto standard = parse_json(field.default_value))
        out.emplace(element("systems", i) + ".config." + field.name, *std::move(standard));
    }
  }
  return out;
}

/// Doubles these periods, unless one would be longer than `most`. "0s" often means never, and stays.
Value with_longer(Value document, const Defaults& periods, Duration most) {
  for (const auto& [path, standard] : periods) {
    const Value* set = at(document, path);
    const auto time = time_of(set != nullptr ? set : &standard);
    if (time && *time > Duration{} && *time * 2 <= most)
      document = with_setting(std::move(document), path, Value(to_text(*time * 2)));
  }
  return document;
}

class Moves {
 public:
  Moves(const FailingCase& from, const WantedClaim& claim, Freedom freedom)
      : scenario_(&from.it.scenario), claim_(&claim), freedom_(freedom) {}

  std::vector<Move> all() && {
    nodes_and_network();
    for (std::size_t i = 0; i < scenario_->clients.size(); ++i) clients(i);
    for (Move& move : out_) move.kind = Move::Kind::less_traffic;
    for (std::size_t i = 0; i < scenario_->clients.size(); ++i) beginning(i);
    // From the last to the first, so that the others keep their numbers.
    for (const char* list : {"network.links", "nemesis.mix", "faults"}) {
      for (std::size_t i = length_at(scenario_->source, list); i-- > 0;) remove(element(list, i));
    }
    if (freedom_ >= Freedom::times) {
      surroundings();
      times_of_faults();
    }
    if (freedom_ == Freedom::settings && claim_->of_liveness()) bound();
    if (freedom_ == Freedom::settings) periods();
    if (freedom_ == Freedom::settings && claim_->by_mutant) counts();
    return std::move(out_);
  }

 private:
  const Value* now(const std::string& path) const { return at(scenario_->source, path); }

  /// Programs know their nodes by name, and have no correct version to compare with.
  bool runs_programs() const {
    return std::any_of(scenario_->systems.begin(), scenario_->systems.end(),
                       [](const SystemPlan& system) { return system.protocol->programs != nullptr; });
  }

  // ---- kinds of edits ----
  void remove(const std::string& path) {
    if (now(path) == nullptr) return;
    out_.push_back(
        {.edit = [path](Value document, const FailingCase&) { return without(std::move(document), path); }, .removes = true});
  }
  void set(const std::string& path, const Value& value, bool removes = true) {
    if (now(path) != nullptr && *now(path) == value) return;
    out_.push_back(
        {.edit = [=](Value document, const FailingCase&) { return with(std::move(document), path, value); }, .removes = removes});
  }
  /// `standard` is the number if the document has none; 0: unlimited.
  void limit(const std::string& path, std::int64_t standard, std::initializer_list<std::int64_t> limits) {
    for (const std::int64_t most : limits) {
      const auto edit = [=](Value document, const FailingCase&) {
        const std::int64_t found = integer_of(at(document, path)).value_or(standard);
        return found == 0 || found > most ? with(std::move(document), path, Value(most)) : Value();
      };
      out_.push_back({.edit = edit, .removes = true});
    }
  }
  void scale(const std::string& path, Percents percents, bool risky = false) {
    if (!time_of(now(path))) return;
    for (const std::int64_t percent : percents) {
      const auto edit = [=](Value document, const FailingCase&) {
        const auto time = time_of(at(document, path));
        const bool can = time && *time >= 1_ms && *time < 3600_s;
        return can ? with(std::move(document), path, share_of(*time, percent)) : Value();
      };
      out_.push_back({.edit = edit, .risky = risky});
    }
  }
  /// Fewer nodes or clients. A fault that hit only some that go now hits others.
  void fewer(const std::string& path, const std::vector<NodeId>& members) {
    const std::size_t all = members.size();
    const bool named = now(path) != nullptr && now(path)->list() != nullptr && runs_programs();
    if (!integer_of(now(path)) && !named) return;
    // A correct system too makes no progress if its last node is down. If a fault stays with a node that goes, nothing loads.
    const bool stays = freedom_ == Freedom::parts || (claim_->of_liveness() && !claim_->by_mutant);
    for (const std::size_t left : std::set<std::size_t>{all - 1, all * 3 / 4, all / 2, 5, 3, 2, 1}) {
      if (left < 1 || left >= all) continue;
      Heirs heirs;
      for (std::size_t i = left; i < all; ++i) {
        heirs[scenario_->name_of(members[i])] = scenario_->name_of(members[stays ? i : left - 1 - (all - 1 - i) % left]);
      }
      const auto edit = [=, count = static_cast<std::int64_t>(left)](Value document, const FailingCase& from) {
        if (named ? length_at(document, path) <= left : integer_of(at(document, path)).value_or(0) <= count) return Value();
        const Value rest = named ? without_nodes(*at(document, path), heirs) : Value(count);
        if (at(document, "zones") != nullptr && path.starts_with("systems"))
          document = without_zones(std::move(document), from.it.scenario);
        if (const Value* faults = at(document, "faults")) document = with(document, "faults", without_nodes(*faults, heirs));
        return with(std::move(document), path, rest);
      };
      out_.push_back({.edit = edit, .removes = true});
    }
  }

  // ---- Freedom::parts ----
  void nodes_and_network() {
    for (std::size_t i = 0; i < scenario_->systems.size(); ++i) {
      fewer(element("systems", i) + ".nodes", scenario_->systems[i].members);
      set(element("systems", i) + ".fsync", Value("0s"));
      if (i > 0 && runs_programs()) remove(element("systems", i));
    }
    for (const char* share : {"network.loss", "network.duplicate", "network.corrupt"}) remove(share);
    if (now("network") != nullptr && !time_of(now("network.latency"))) set("network.latency", Value("5ms"));
    if (now("swarm") != nullptr) set("swarm", Value::Map{{"faults", Value(false)}, {"operations", Value(false)}});
  }

  /// Clients begin later. Or sooner, because there are heartbeats even if nobody asks for anything.
  void beginning(std::size_t i) {
    if (scenario_->clients[i].workload.has_steps()) return;
    for (const std::int64_t percent : {0, 30, 60, 80}) {
      out_.push_back({.edit = [=](Value document, const FailingCase& from) {
        return with(std::move(document), element("clients", i) + ".from", share_of(from.size.virtual_time, percent));
      }});
    }
    if (freedom_ != Freedom::parts) scale(element("clients", i) + ".think", {0});  // the end of a pause is an event too
  }

  /// A client loses single steps, from the last to the first, so that the others keep their numbers.
  void fewer_steps(std::size_t i) {
    constexpr std::size_t kMaxMoves = 64;
    const std::string steps = element("clients", i) + ".steps.";
    const std::size_t count = scenario_->clients[i].workload.arrivals.recording->arrivals.size();
    for (std::size_t step = std::min(count, kMaxMoves); step-- > 0;) remove(steps + std::to_string(step));
    if (freedom_ != Freedom::parts) remove(element("clients", i));
  }

  /// Clients send fewer requests.
  void clients(std::size_t i) {
    if (scenario_->clients[i].workload.has_steps()) return fewer_steps(i);
    const std::string group = element("clients", i) + ".";
    fewer(group + "count", scenario_->clients[i].members);
    limit(group + "keys", 5, {2, 1});
    limit(group + "operations", 0, {10, 5, 2, 1});
    scale(group + "think", {200, 800});
    scale(group + "interval", {200, 800});
    if (freedom_ == Freedom::parts) return;
    remove(element("clients", i));
    // If a bug needs twenty deletions, the operations between them cannot be left out one by one: each answer begins the next
    // request.
    const check::Workload& workload = scenario_->clients[i].workload;
    if (workload.kind != check::WorkloadKind::kv) return;
    if (workload.reads != Ratio{}) set(group + "reads", Value("0%"), false);
    for (const auto& [name, on] :
         {std::pair{"puts", workload.puts}, {"cas", workload.cas}, {"appends", workload.appends}, {"deletes", workload.deletes}}) {
      if (on) set(group + name, Value(false), false);
    }
  }

  // ---- Freedom::times ----
  void surroundings() {
    for (const char* member : {"maybe", "core", "hosts", "clocks", "nemesis"}) remove(member);
    if (scenario_->zones.empty()) return;
    const auto edit = [](Value document, const FailingCase& from) { return without_zones(std::move(document), from.it.scenario); };
    out_.push_back({.edit = edit, .removes = true});
  }

  void times_of_faults() {
    // A rare failure often needs only the faults of its last seconds. With only these, it is far more frequent.
    const bool nemesis = now("nemesis") != nullptr;
    for (const Duration part : {250_ms, 500_ms, 1_s, 2_s, 4_s, 8_s}) {
      if (!nemesis && length_at(scenario_->source, "faults") == 0) break;
      const auto edit = [part, claim = claim_](const Value&, const FailingCase& from) {
        return with_last_faults(from, *claim, part);
      };
      out_.push_back({.edit = edit, .removes = nemesis, .kind = Move::Kind::last_faults});
      if (part >= scenario_->duration - Time{}) break;
    }
    for (const std::int64_t percent : {25, 50, 75}) {
      out_.push_back({.edit = [percent](Value document, const FailingCase& from) {
        return with_earlier_faults(std::move(document), from.it.scenario, percent);
      }});
    }
    for (std::size_t i = 0; i < length_at(scenario_->source, "faults"); ++i) {
      const std::string fault = element("faults", i);
      scale(fault + ".at", {0, 50, 87});  // a fault must hit the right moment, so half of the time is often too early
      scale(fault + ".for", {50});
      scale(fault + ".every", {50});
      if (freedom_ != Freedom::settings) continue;
      scale(fault + ".for", {200}, true);
      scale(fault + ".every", {200});
    }
    scale("nemesis.at", {50});
    scale("nemesis.every", {50});
  }

  // ---- Freedom::settings ----
  /// A liveness claim gets half of its time, so the quiet time is shorter. It may become false only later in the quiet time. So the
  /// run ends as soon as possible, or only by that half sooner.
  void bound() {
    for (const bool soon : {true, false}) {
      const auto edit = [soon, claim = claim_](const Value& document, const FailingCase& from) {
        const Scenario& scenario = from.it.scenario;
        const Duration half = time_to_come_true(scenario, *claim) / 2;
        if (half < kShortestBound) return Value();
        const Duration quiet = soon ? half : scenario.duration - scenario.faults_stop - half;
        return with(lasting(document, scenario.faults_stop - Time{} + quiet, quiet), "within",
                    Value::Map{{claim->name, Value(to_text(half))}});
      };
      out_.push_back({.edit = edit, .risky = !runs_programs(), .kind = Move::Kind::shorter_bound});
    }
  }

  /// Repeated events fill most of a run, and often they cannot be left out: without heartbeats, servers do something else. So
  /// periods and timeouts are doubled. For a liveness claim, there must still be four periods in the time that it has to become
  /// true.
  void periods() {
    Defaults all = settings_of_type(*scenario_, "duration");
    for (std::size_t i = 0; i < scenario_->clients.size(); ++i)
      all.emplace(element("clients", i) + ".retry_after", Value(to_text(scenario_->clients[i].workload.retry_after)));
    const auto longer = [&](const Defaults& some, bool with_faults) {
      const auto edit = [=, claim = claim_](Value document, const FailingCase& from) {
        const Scenario& scenario = from.it.scenario;
        const Duration most = claim->of_liveness() ? time_to_come_true(scenario, *claim) / 4 : kLongestPeriod;
        document = with_longer(std::move(document), some, most);
        return with_faults ? with_slower_faults(std::move(document), scenario) : document;
      };
      out_.push_back({.edit = edit, .risky = true, .kind = some.size() < all.size() ? Move::Kind::one_period : Move::Kind::other});
    };
    longer(all, false);
    if (now("faults") != nullptr) longer(all, true);
    std::map<std::string, Defaults> alone;  // the two ends of a range go together
    for (const auto& [path, standard] : all) {
      const bool range = path.ends_with("_min") || path.ends_with("_max");
      alone[path.substr(0, path.size() - (range ? 4 : 0))].emplace(path, standard);
    }
    for (const auto& [name, some] : alone) longer(some, false);
    scale("network.latency", {400}, true);
  }

  /// Fewer copies need fewer messages, a short log is cut sooner, and larger shards are split less often.
  void counts() {
    for (const auto& setting : settings_of_type(*scenario_, "count")) {
      for (const std::int64_t percent : {0, 50, 400}) {
        const auto edit = [=](Value document, const FailingCase&) {
          const std::int64_t count = integer_of(at(document, setting.first)).value_or(integer_of(&setting.second).value_or(0));
          const std::int64_t other = std::max<std::int64_t>(1, std::min(count, kGreatestCount) * percent / 100);
          const bool can = count > 0 && other != count && other <= kGreatestCount;
          return can ? with_setting(std::move(document), setting.first, Value(other)) : Value();
        };
        out_.push_back({.edit = edit, .risky = true});
      }
    }
  }

  const Scenario* scenario_;
  const WantedClaim* claim_;
  Freedom freedom_;
  std::vector<Move> out_;
};

}  // namespace

std::vector<Move> moves_of(const FailingCase& from, const WantedClaim& claim, Freedom freedom) {
  return Moves(from, claim, freedom).all();
}

}  // namespace sim
