// The first stage of shrink(): simplifies the scenario. Each change is an edit of the document, as a person would make it. After
// a change, the random choices have other effects. So each change is tried with many seeds.
#include <algorithm>
#include <map>
#include <set>

#include "sim/explore/changes.hpp"
#include "sim/explore/ddmin.hpp"
#include "sim/explore/document.hpp"
#include "sim/explore/shrink_search.hpp"
#include "sim/scenario/json.hpp"

namespace sim {

namespace {

/// Removes unnecessary parts of the scenario. Each change is tried with many seeds.
void simplify(ShrinkSearch& search, std::uint64_t until) {
  const Value document = search.best().scenario.source;
  std::vector<Change> open = simpler(document, search.fair());
  std::vector<Change> done;
  ddmin([&] { return search.spent() < until ? open.size() : 0; },
        [&](std::size_t begin, std::size_t end) {
          const auto first = open.begin() + static_cast<std::ptrdiff_t>(begin);
          const auto last = open.begin() + static_cast<std::ptrdiff_t>(end);
          std::vector<Change> more = done;
          more.insert(more.end(), first, last);
          if (!search.attempt(changed(document, more), search.size().events + search.size().events / 2)) return false;
          done = std::move(more);
          open.erase(first, last);
          return true;
        });
}

/// The duration without its half (2), its quarter (4) or its eighth (8). Empty if it is not a duration, or short enough.
std::optional<Value> shorter_by(const Value* value, std::int64_t part) {
  const auto now = time_of(value);
  if (!now || *now < 2_ms) return std::nullopt;
  return Value(to_text(*now - *now / part));
}

/// Lets random choices depend on the time. Then an event that is left out changes no later choice, and more events can go.
void steady_draws(ShrinkSearch& search) {
  const Value wanted(enum_name(Draws::by_time));
  const Value& document = search.best().scenario.source;
  if (const Value* now = at(document, "draws"); now != nullptr && *now == wanted) return;
  search.attempt(with(document, "draws", wanted), search.size().events + search.size().events / 2);
}

/// The current document. A run that ends at its violation gets more time, because fewer nodes need longer for the same work.
Value roomy(const ShrinkSearch& search) {
  const Value& document = search.best().scenario.source;
  return search.claim().kind == "always" ? lasting(document, search.size().virtual_time * 2) : document;
}

/// The value without these names in its lists.
Value without_names(const Value& value, const std::set<std::string>& names) {
  if (value.list() != nullptr) {
    Value::List out;
    for (const Value& element : *value.list()) {
      if (element.text() == nullptr || names.count(*element.text()) == 0) out.push_back(without_names(element, names));
    }
    return out;
  }
  if (value.map() == nullptr) return value;
  Value::Map out;
  for (const auto& [key, member] : *value.map()) out.emplace_back(key, without_names(member, names));
  return out;
}

/// The document with fewer nodes or clients. Faults no longer name the others, if they also name some that are left.
Value with_fewer(const Scenario& scenario, Value document, const std::string& path, std::size_t left) {
  const std::size_t number = std::stoul(path.substr(path.find('.') + 1));
  const std::vector<NodeId>& members =
      path.starts_with("systems") ? scenario.systems[number].members : scenario.clients[number].members;
  std::set<std::string> names;
  for (std::size_t i = left; i < members.size(); ++i) names.insert(scenario.name_of(members[i]));
  if (const Value* faults = at(document, "faults"); faults != nullptr)
    document = with(document, "faults", without_names(*faults, names));
  return with(std::move(document), path, Value(static_cast<std::int64_t>(left)));
}

/// Reduces the number at that path: first by a quarter, then by less and less.
void thin_out(ShrinkSearch& search, const std::string& path, std::uint64_t until) {
  const Value* now = at(search.best().scenario.source, path);
  if (now == nullptr || now->integer() == nullptr) return;
  std::int64_t left = *now->integer();
  for (std::int64_t fewer = (left + 3) / 4; fewer > 0 && search.spent() < until && !search.stopped();) {
    const bool can_go = fewer < left && search.attempt(with_fewer(search.best().scenario, roomy(search), path,
                                                                  static_cast<std::size_t>(left - fewer)),
                                                       search.size().events - 1);
    left -= can_go ? fewer : 0;
    fewer = can_go ? fewer : fewer / 2;
  }
}

/// Removes nodes and clients. (Keeping only a few at once is among the Changes.)
void thin_out(ShrinkSearch& search, std::uint64_t until) {
  for (std::size_t i = 0; i < length_at(search.best().scenario.source, "systems"); ++i)
    thin_out(search, "systems." + std::to_string(i) + ".nodes", until);
  for (std::size_t i = 0; i < length_at(search.best().scenario.source, "clients"); ++i)
    thin_out(search, "clients." + std::to_string(i) + ".count", until);
}

/// Clients of a store leave out one kind of operation after the other. If a bug needs twenty deletions, the operations between them
/// cannot be left out one by one, because each answer begins the next request.
void fewer_operations(ShrinkSearch& search, std::uint64_t until) {
  for (std::size_t i = 0; i < search.best().scenario.clients.size(); ++i) {
    const std::string group = "clients." + std::to_string(i) + ".";
    const check::Workload had = search.best().scenario.clients[i].workload;
    if (had.kind != check::WorkloadKind::kv) continue;
    const auto without = [&](bool has, const char* field, const Value& none) {
      if (has && search.spent() < until) search.attempt(with(roomy(search), group + field, none), search.size().events - 1);
    };
    without(had.reads != Ratio{}, "reads", Value("0%"));
    without(had.cas, "cas", Value(false));
    without(had.appends, "appends", Value(false));
    without(had.deletes, "deletes", Value(false));
    without(had.puts, "puts", Value(false));
  }
}

/// Liveness claims never get less time than this.
constexpr Duration kShortestBound = 100_ms;

/// Times by their paths in a document.
using Times = std::map<std::string, Duration>;

/// The periods of systems and clients that can be doubled and are then still at most `most`.
Times short_times(const Scenario& scenario, Duration most) {
  Times out;
  const auto add = [&](const std::string& path, std::optional<Duration> standard) {
    const auto set = time_of(at(scenario.source, path));
    const auto time = set ? set : standard;
    if (time && *time > Duration{} && *time * 2 <= most) out.emplace(path, *time);  // "0s" often means never
  };
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    for (const check::ConfigField& field : scenario.systems[i].protocol->config) {
      const auto standard = parse_json(field.default_value);
      if (field.type == "duration" && standard) add("systems." + std::to_string(i) + ".config." + field.name, time_of(&*standard));
    }
  }
  for (std::size_t i = 0; i < scenario.clients.size(); ++i)
    add("clients." + std::to_string(i) + ".retry_after", scenario.clients[i].workload.retry_after);
  return out;
}

/// The document with these times doubled.
Value with_longer(Value document, const Times& times) {
  for (const auto& [path, time] : times) document = with_setting(std::move(document), path, Value(to_text(time * 2)));
  return document;
}

/// The document with faults that come twice as late and last twice as long, because a slower system also notices them later.
Value with_longer_faults(Value document, const Scenario& scenario) {
  for (std::size_t i = 0; i < length_at(document, "faults"); ++i) {
    for (const char* member : {".at", ".for", ".every"}) {
      const std::string path = "faults." + std::to_string(i) + member;
      const auto time = time_of(at(document, path));
      if (time) document = with(std::move(document), path, Value(to_text(*time * 2)));
    }
  }
  const Duration quiet = scenario.duration - scenario.faults_stop;
  return lasting(document, (scenario.faults_stop - Time{}) * 2 + quiet, quiet);
}

/// Repeated events fill most of a run, and often they cannot be left out: without heartbeats, servers do something else. So periods
/// and timeouts are doubled: first all of them, then fewer and fewer at a time.
///
/// For a liveness claim, there must still be a few periods in the time that it has to become true. Another claim could fail only
/// because a lease is too long. So this is done only if the failure needs a mutant. And the claim must hold in runs without a bug.
void lengthen_periods(ShrinkSearch& search, std::uint64_t until) {
  if (search.fair()) return;
  const bool liveness = search.claim().of_liveness();
  if (!liveness && !search.claim().by_mutant) return;
  const Duration most = liveness ? time_to_come_true(search.best().scenario, search.claim()) / 4 : kLongestPeriod;
  const auto over = [&] { return search.spent() >= until || search.stopped(); };
  const auto longer = [&](const Times& times, bool faults) {
    const Scenario& scenario = search.best().scenario;
    if (times.empty() || over() || (faults && length_at(scenario.source, "faults") == 0)) return false;
    const FailingCase before = search.failing();
    Value document = with_longer(roomy(search), times);
    if (faults) document = with_longer_faults(std::move(document), scenario);
    if (!search.attempt(document, search.size().events - 1)) return false;
    if (search.holds_usually(document)) return true;
    search.restart(before);
    return false;
  };
  const auto all = [&] { return short_times(search.best().scenario, most); };
  while (longer(all(), false) || longer(all(), true)) {
  }
  for (std::uint64_t before = 0; before != search.size().events && !over();) {
    before = search.size().events;
    const Times times = all();
    std::vector<std::pair<std::string, Duration>> open(times.begin(), times.end());
    ddmin([&] { return over() ? 0 : open.size(); },
          [&](std::size_t begin, std::size_t end) {
            const auto first = open.begin() + static_cast<std::ptrdiff_t>(begin);
            const auto last = open.begin() + static_cast<std::ptrdiff_t>(end);
            if (!longer(Times(first, last), false)) return false;
            open.erase(first, last);
            return true;
          });
  }
}

/// The counts among the settings of systems: copies, shards, or the length of a log before it is cut.
std::map<std::string, std::int64_t> counts(const Scenario& scenario) {
  std::map<std::string, std::int64_t> out;
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) {
    for (const check::ConfigField& field : scenario.systems[i].protocol->config) {
      if (field.type != "count") continue;
      const std::string path = "systems." + std::to_string(i) + ".config." + field.name;
      const auto standard = parse_json(field.default_value);
      const Value* set = at(scenario.source, path);
      const Value* now = set != nullptr ? set : standard ? &*standard : nullptr;
      if (now != nullptr && now->integer() != nullptr && *now->integer() > 0) out.emplace(path, *now->integer());
    }
  }
  return out;
}

/// Changes these counts. Fewer copies need fewer messages, and larger shards are split less often. A system may be wrong with too
/// few of something, so the failure must need a mutant, and the claim must hold in runs without it.
void change_counts(ShrinkSearch& search, std::uint64_t until) {
  if (search.fair() || !search.claim().by_mutant) return;
  const auto works = [&](const std::string& path, std::int64_t to) {
    if (search.spent() >= until || search.stopped()) return false;
    const FailingCase before = search.failing();
    const Value document = with_setting(roomy(search), path, Value(to));
    if (!search.attempt(document, search.size().events - 1)) return false;
    if (search.holds_usually(document)) return true;
    search.restart(before);
    return false;
  };
  for (const auto& [path, found] : counts(search.best().scenario)) {
    std::int64_t count = found;
    if (count > 1 && works(path, 1)) continue;
    while (count > 3 && works(path, count / 2)) count /= 2;
    if (count != found) continue;
    while (count < kMostOfAnything && works(path, count * 2)) count *= 2;
  }
}

/// Gives a liveness claim less time, if systems without the bug still need no more. Then the quiet time is shorter.
void shorten_bound(ShrinkSearch& search, std::uint64_t until) {
  if (!search.claim().of_liveness() || search.fair()) return;
  const auto sooner = [&] {
    const Scenario& scenario = search.best().scenario;
    const Duration bound = time_to_come_true(scenario, search.claim()) / 2;
    if (bound < kShortestBound || search.spent() >= until || search.stopped()) return false;
    const FailingCase before = search.failing();
    // The claim may become false only later in the quiet time. So first the whole run is as short as possible, then not.
    for (const Duration quiet : {bound, scenario.duration - scenario.faults_stop - bound}) {
      const Value document = with(lasting(before.it.scenario.source, before.it.scenario.faults_stop - Time{} + quiet, quiet),
                                  "within", Value(Value::Map{{search.claim().name, Value(to_text(bound))}}));
      if (!search.attempt(document, search.size().events - 1)) continue;
      if (search.holds_usually(document)) return true;
      search.restart(before);
    }
    return false;
  };
  while (sooner()) {
  }
}

/// Makes clients send fewer requests. They begin later, or sooner, because there are heartbeats even if nobody asks for anything.
void calm_clients(ShrinkSearch& search, std::uint64_t until) {
  const auto calmer = [&](const std::string& path, Duration time) {
    return search.spent() < until && !search.stopped() &&
           search.attempt(with(roomy(search), path, Value(to_text(time))), search.size().events - 1);
  };
  for (std::size_t i = 0; i < search.best().scenario.clients.size(); ++i) {
    const std::string group = "clients." + std::to_string(i) + ".";
    const auto workload = [&]() -> const check::Workload& { return search.best().scenario.clients[i].workload; };
    while (workload().from * 2 < search.size().virtual_time &&
           calmer(group + "from", workload().from + (search.size().virtual_time - workload().from) / 2)) {
    }
    while (workload().from >= 2_ms && calmer(group + "from", workload().from / 2)) {
    }
    while (workload().think > Duration{} && calmer(group + "think", workload().think * 2)) {
    }
    if (workload().think > Duration{}) calmer(group + "think", {});  // a pause is an event too
    while (workload().interval > Duration{} && calmer(group + "interval", workload().interval * 2)) {
    }
  }
}

/// Makes faults come earlier and last shorter, if that makes the run shorter.
void hasten(ShrinkSearch& search, std::uint64_t until) {
  if (search.fair()) return;
  const auto sooner = [&](const std::string& path, const std::optional<Value>& value) {
    return value && search.spent() < until && !search.stopped() &&
           search.attempt(with(search.best().scenario.source, path, *value), search.size().events - 1);
  };
  const auto now = [&](const std::string& path) { return at(search.best().scenario.source, path); };
  std::vector<std::string> paths;
  for (const char* list : {"nemesis.mix", "faults"}) {
    for (std::size_t i = 0; i < length_at(search.best().scenario.source, list); ++i)
      paths.push_back(std::string(list) + "." + std::to_string(i));
  }
  for (const std::string& path : paths) {
    if (const Value* uniform = now(path + ".for.uniform"); uniform != nullptr) sooner(path + ".for", (*uniform->list())[0]);
    // A fault must hit the right moment, so half of the time is often too early.
    for (const char* member : {".every", ".for", ".at"}) {
      for (const std::int64_t part : {2, 4, 8}) {
        while (sooner(path + member, shorter_by(now(path + member), part))) {
        }
      }
    }
  }
  while (sooner("nemesis.every", shorter_by(now("nemesis.every"), 2))) {
  }
}

/// Each way to change one thing in a scenario: something goes, or a time is halved or doubled.
std::vector<Value> small_changes(const Scenario& scenario, bool periods) {
  std::vector<Value> out;
  const Value& document = scenario.source;
  for (const Change& change : simpler(document, false)) out.push_back(changed(document, {change}));
  const auto one_fewer = [&](const std::string& path) {
    const Value* now = at(document, path);
    if (now != nullptr && now->integer() != nullptr && *now->integer() > 1)
      out.push_back(with_fewer(scenario, document, path, static_cast<std::size_t>(*now->integer() - 1)));
  };
  for (std::size_t i = 0; i < scenario.systems.size(); ++i) one_fewer("systems." + std::to_string(i) + ".nodes");
  for (std::size_t i = 0; i < scenario.clients.size(); ++i) one_fewer("clients." + std::to_string(i) + ".count");
  const auto other_time = [&](const std::string& path, std::optional<Duration> now) {
    if (!now || *now < 2_ms) return;
    for (const Duration time : {*now * 2, *now / 2}) out.push_back(with_setting(document, path, Value(to_text(time))));
  };
  if (periods) {
    for (const auto& [path, time] : short_times(scenario, kLongestPeriod)) other_time(path, time);
    for (const auto& [path, count] : counts(scenario)) {
      for (const std::int64_t other : {count / 2, count * 2}) {
        if (other > 0 && other <= kMostOfAnything) out.push_back(with_setting(document, path, Value(other)));
      }
    }
  }
  for (std::size_t i = 0; i < scenario.clients.size(); ++i) {
    const std::string group = "clients." + std::to_string(i) + ".";
    for (const char* time : {"from", "think", "interval"}) other_time(group + time, time_of(at(document, group + time)));
  }
  for (std::size_t i = 0; i < length_at(document, "faults"); ++i) {
    const std::string fault = "faults." + std::to_string(i) + ".";
    for (const char* time : {"at", "for", "every"}) {
      other_time(fault + time, time_of(at(document, fault + time)));
      for (const std::int64_t part : {4, 8}) {
        if (const auto sooner = shorter_by(at(document, fault + time), part)) out.push_back(with(document, fault + time, *sooner));
      }
    }
  }
  other_time("network.latency", time_of(at(document, "network.latency")));
  return out;
}

}  // namespace

void polish(ShrinkSearch& search, std::uint64_t until) {
  constexpr std::uint64_t kSeeds = 2000;
  search.begin_stage("last changes");
  const bool periods = search.claim().of_liveness() || search.claim().by_mutant;
  const auto over = [&] { return search.spent() >= until || search.stopped(); };
  // Whether a change works. The run may first be longer, but when more events are left out, it must not be.
  const auto works = [&](auto&& change) {
    const FailingCase before = search.failing();
    if (change(2 * before.size.events)) {
      shrink_duration(search);
      shrink_events(search, until);
      if (search.size().events <= before.size.events) return true;
    }
    search.restart(before);
    return false;
  };
  // A change that makes nothing shorter can allow another one that does. So no scenario is tried twice.
  std::set<std::string> tried;
  for (bool more = true; more && !over();) {
    more = false;
    const Pattern pattern = search.happenings().pattern;
    for (const Value& document : small_changes(search.best().scenario, periods)) {
      if (over()) return;
      if (!tried.insert(document.to_json()).second) continue;
      more = works([&](std::uint64_t most) {
        return (search.attempt_same(document, most) || search.attempt_alike(document, pattern, most)) &&
               search.holds_usually(document);
      });
      if (more) break;
    }
    const std::uint64_t events = search.size().events;
    for (std::uint64_t seed = 1; seed <= kSeeds && !more && !over(); ++seed)
      more = works([&](std::uint64_t most) { return search.attempt_alike(seed, pattern, most); }) && search.size().events < events;
  }
}

Duration time_to_come_true(const Scenario& scenario, const WantedClaim& claim) {
  if (claim.of_progress()) return scenario.bound_of(claim.name, kProgressWithin);
  for (const SystemPlan& system : scenario.systems) {
    for (const check::ClaimInfo& info : system.protocol->claims) {
      if (scenario.claim_name(system, info.name) == claim.name) return scenario.bound_of(claim.name, info.within);
    }
  }
  return {};
}

void shrink_scenario(ShrinkSearch& search, std::uint64_t until, Simplifying how) {
  shrink_duration(search);
  search.begin_stage("scenario");
  search.other_seeds();
  bool first = how.times_first;
  for (std::uint64_t before = 0; before != search.size().events && !search.stopped() && search.spent() < until; first = false) {
    before = search.size().events;
    if (!first) simplify(search, until);
    if (how.periods && !search.fair()) steady_draws(search);
    shrink_duration(search);
    search.begin_stage("scenario");
    thin_out(search, until);
    if (how.periods || search.claim().of_liveness()) lengthen_periods(search, until);
    if (how.periods) change_counts(search, until);
    if (how.periods && !search.fair()) fewer_operations(search, until);
    shorten_bound(search, until);
    hasten(search, until);
    calm_clients(search, until);
    search.other_seeds();
  }
}

// An `always` claim ends the run by itself. A wrong history stays wrong if the run continues, so the time when it became wrong
// can be found by bisection. The same works for the time of faults before a liveness claim fails.
void shrink_duration(ShrinkSearch& search) {
  search.begin_stage("duration");
  const Value document = search.best().scenario.source;
  if (search.claim().kind == "always") {
    search.attempt_same(lasting(document, search.size().virtual_time + 1_ns), search.size().events);
    return;
  }
  const bool liveness = !search.claim().at_end();
  const Duration quiet = liveness ? time_to_come_true(search.best().scenario, search.claim()) : Duration{};
  Duration holds{};
  Duration fails = liveness ? search.best().scenario.faults_stop - Time{} : search.size().virtual_time;
  const auto shortened = [&](Duration to) {
    return search.attempt_same(lasting(document, to + quiet, quiet), search.size().events);
  };
  if (liveness && !shortened(fails)) return;
  const Duration exact = liveness ? 1_ms : 1_us;
  while (fails - holds > exact && !search.stopped()) {
    const Duration middle = holds + (fails - holds) / 2;
    (shortened(middle) ? fails : holds) = middle;
  }
}

}  // namespace sim
