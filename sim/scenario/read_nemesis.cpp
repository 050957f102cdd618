// Reads the member "nemesis". A ready-made one is first written out, also in the document, so that a bundle has its faults.
#include <algorithm>

#include "sim/core/tree.hpp"
#include "sim/scenario/default_nemesis.hpp"
#include "sim/scenario/fault_classes.hpp"
#include "sim/scenario/read_faults.hpp"

namespace sim::reading {

namespace {

std::optional<PlannedFault> read_mix_entry(const Value& value, const std::string& path, Scenario& scenario, Errors& errors) {
  const Object entry(value, path, {format::kMixOnly, format::kFaultTimes, format::kFault, format::kFaultVerbs}, errors);
  PlannedFault planned;
  if (!read_fault_body(entry, scenario, planned)) return std::nullopt;
  planned.has_own_times =
      std::ranges::any_of(format::kFaultTimes, [&](const format::Field& field) { return entry.find(field.name) != nullptr; });
  if (planned.has_own_times) read_fault_times(entry, scenario, planned);
  if (planned.has_own_times && entry.lacks("at")) planned.at = scenario.plan.nemesis.from;
  if (planned.has_own_times && !entry.lacks("weight"))
    entry.wrong("weight", R"(a fault with "at" or "every" is not chosen by weight)");
  entry.read("weight", planned.weight);
  if (planned.weight == 0 || planned.weight > 1'000'000) entry.wrong("weight", "expected from 1 to 1000000");
  entry.read("room", planned.room);
  if (planned.has_own_times && entry.find("room") != nullptr) entry.wrong("room", "it is for a fault that is chosen by weight");
  bool is_in_swarm = true;
  entry.read("swarm", is_in_swarm);
  planned.in_every_seed = !is_in_swarm;
  return planned;
}

/// Entries that the selection leaves out go from the document too, so that those of the plan keep their places in it.
void read_mix(const Object& object, const Value& mix, const FaultSelection& selection, Scenario& scenario) {
  const Value::List& entries = tree::items(mix);
  if (entries.empty()) return object.wrong("mix", "found " + mix.to_json() + ", expected a list of faults");
  const std::size_t earlier_errors = object.errors().size();
  Value::List kept;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    std::optional<PlannedFault> planned =
        read_mix_entry(entries[i], "/nemesis/mix/" + std::to_string(i), scenario, object.errors());
    if (!planned || !selection.allows(classes_of(*planned, scenario))) continue;
    scenario.plan.nemesis.mix.push_back(*std::move(planned));
    kept.push_back(entries[i]);
  }
  if (object.errors().size() > earlier_errors || kept.size() == entries.size()) return;
  if (kept.empty())
    return object.wrong(object.find("only") != nullptr ? "only" : "without",
                        "it leaves no fault of the mix. Lasting faults and twins need a system that \"tolerates\" them");
  tree::put(scenario.source, "nemesis/mix", std::move(kept));
  note_left_out(scenario, selection.text());
}

void read_written_out(const Value& value, Scenario& scenario, Errors& errors) {
  const Object object(value, "/nemesis", {format::kNemesis}, errors);
  if (!object.valid()) return;
  if (object.lacks("every")) errors.push_back({"/nemesis", R"(a "mix" needs "every", the mean time between two faults)"});
  scenario.plan.systems = system_names(scenario);
  Nemesis& nemesis = scenario.plan.nemesis;
  Duration from{};
  object.read("at", from);
  nemesis.from = Time{} + from;
  object.read("every", nemesis.every);
  if (object.find("every") != nullptr && nemesis.every < 1_us) object.wrong("every", "expected at least 1us");
  if (object.find("until") != nullptr) {
    Duration until{};
    object.read("until", until);
    nemesis.until = Time{} + until;
  }
  object.read("swarm", nemesis.swarm);
  object.read("shared_keys", nemesis.shared_keys);
  if (nemesis.shared_keys && !scenario.has(&check::SystemTraits::has_foreign_clients))
    object.wrong("shared_keys", "it is for the clients of real servers");
  const Result<FaultSelection> selection = FaultSelection::of(value);
  if (!selection) object.wrong(selection.error().where, selection.error().what);
  if (const Value* mix = object.find("mix")) read_mix(object, *mix, selection ? *selection : FaultSelection(), scenario);
}

/// The ready-made members, and over them the stated ones. Nothing: a mistake, which is reported.
std::optional<Value> write_out(const Value& stated, Scenario& scenario, Errors& errors) {
  const Object object(stated, "/nemesis", {format::kNemesis}, errors);
  std::optional<Duration> begin;
  if (object.find("at") != nullptr) object.read("at", begin.emplace());
  if (begin > Duration{} && Time{} + *begin >= scenario.faults_stop)
    object.wrong("at",
                 to_text(*begin) + " is not before faults stop, at " + to_text(scenario.faults_stop) + " (duration less quiet)");
  if (!errors.empty()) return std::nullopt;  // each entry would repeat a mistake in the systems

  std::optional<Value> nemesis = default_nemesis(scenario, errors);
  if (!nemesis) return std::nullopt;
  if (begin) begin_no_earlier(*nemesis, *begin);
  for (const auto& [key, member] : tree::members(stated)) {
    if (key != "at") tree::slot(*nemesis, key) = member;
  }
  return nemesis;
}

}  // namespace

void read_nemesis(const Value& value, Scenario& scenario, Errors& errors) {
  if (value == Value("none")) return tree::erase(scenario.source, "nemesis");
  if (value == Value("default")) return read_nemesis(Value::Map{}, scenario, errors);
  if (value.map() == nullptr) {
    errors.push_back(
        {"/nemesis", "found " + value.to_json() + R"(, expected "default", "none" or an object such as {"at": "5s"})"});
    return;
  }
  if (value.find("mix") != nullptr) return read_written_out(value, scenario, errors);
  const std::optional<Value> nemesis = write_out(value, scenario, errors);
  if (!nemesis) return;
  tree::put(scenario.source, "nemesis", *nemesis);
  read_written_out(*nemesis, scenario, errors);
}

void check_nemesis_has_time(const Scenario& scenario, Errors& errors) {
  const Nemesis& nemesis = scenario.plan.nemesis;
  const Time end = std::min(scenario.faults_stop, nemesis.until.value_or(Time::max()));
  const auto can_begin = [&](const PlannedFault& planned) {
    return planned.has_own_times ? planned.at < std::min(end, planned.until.value_or(end)) : nemesis.from < end;
  };
  if (nemesis.mix.empty() || std::ranges::any_of(nemesis.mix, can_begin)) return;
  const char* const why = end == scenario.faults_stop ? "when faults stop (duration less quiet)" : R"(its "until")";
  errors.push_back({"/nemesis", "it would plan no fault, since none can begin before " + to_text(end) + ", " + why +
                                    R"(. For a run without it, write "nemesis": "none")"});
}

}  // namespace sim::reading
