#include "sim/scenario/arrivals.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/reading.hpp"

namespace sim {

namespace {

/// Where the times of a recording lie in the run.
struct Tempo {
  Duration skip{};
  Ratio speed = Ratio::one();
  Duration from{};

  Tempo(const reading::Object& arrivals, const check::Workload& workload) : from(workload.from) {
    arrivals.read("skip", skip);
    arrivals.read("speed", speed);
    if (speed == Ratio{}) arrivals.wrong("speed", "found 0, expected more");
  }
  Time in_run(Duration recorded) const {
    __extension__ using Wide = __int128;
    const Wide ns = Wide{(recorded - skip).ns} * Ratio::kOne / std::max<std::uint64_t>(speed.billionths, 1);
    return Time{} + from + Duration{static_cast<std::int64_t>(std::min<Wide>(ns, Duration::longest().ns))};
  }
};

/// A list with an element for each time. Null: there is none, or a wrong one.
const Value::List* column_of(const reading::Object& arrivals, std::string_view key, std::size_t rows) {
  const Value* member = arrivals.find(key);
  if (member == nullptr) return nullptr;
  if (member->list() != nullptr && member->list()->size() == rows) return member->list();
  arrivals.wrong(key, "expected a list with an element for each of the " + std::to_string(rows) + " \"times\"");
  return nullptr;
}

/// All rows, with the times of the recording.
std::vector<check::Arrival> rows_of(const reading::Object& arrivals, const Value::List& times, std::size_t functions) {
  const Value::List* durations = column_of(arrivals, "durations", times.size());
  const Value::List* calls = column_of(arrivals, "calls", times.size());
  if (functions > 1 && arrivals.find("calls") == nullptr)
    arrivals.wrong("functions", "it needs \"calls\", which says for each time which function is called");
  std::vector<check::Arrival> out(times.size());
  for (std::size_t i = 0; i < times.size() && !reading::enough(arrivals.errors()); ++i) {
    const auto check = [&](std::string_view key, std::string wrong) {
      if (!wrong.empty()) arrivals.errors().push_back({arrivals.path(key) + "/" + std::to_string(i), std::move(wrong)});
    };
    Duration at{};
    check("times", check::detail::read(at, times[i]));
    out[i].at = Time{} + at;
    if (durations != nullptr && !(*durations)[i].is_nil())
      check("durations", check::detail::read(out[i].takes.emplace(), (*durations)[i]));
    if (calls == nullptr) continue;
    check("calls", check::detail::read(out[i].function, (*calls)[i]));
    if (out[i].function >= functions) check("calls", "\"functions\" has only " + std::to_string(functions) + " names");
  }
  return out;
}

void refuse_other_paces(const ClientPlan& group, const std::string& path, reading::Errors& errors) {
  const check::Workload& w = group.workload;
  for (const auto& [name, given] :
       {std::pair{"think", w.think > Duration{}}, {"interval", w.interval > Duration{}}, {"rate", !w.rate.empty()}}) {
    if (given)
      errors.push_back({path + "/" + name, R"("arrivals" already says when requests begin; its "speed" changes their rate)"});
  }
  if (group.kind->replays) return;
  errors.push_back(
      {path + "/arrivals", "the clients of the workload " + group.kind->name +
                               " cannot replay arrivals: their type does not declare kReplays (sim/check/workload.hpp)"});
}

std::uint64_t digest_of_recording(const check::Recording& recording) {
  Digest d;
  for (const check::Arrival& one : recording.arrivals) {
    hash_into(d, one.at);
    hash_into(d, one.takes);
    d.add(one.function);
  }
  hash_into(d, recording.functions);
  return d.value();
}

Time end_of_group(const check::Workload& workload, Time end) {
  return workload.until > Duration{} ? std::min(end, Time{} + workload.until) : end;
}

/// The same "arrivals" with only the rows that the run replays.
Value needed_rows(const Value& value, const check::Workload& workload, Time end) {
  reading::Errors none;
  const Tempo tempo(reading::Object(value, "", {format::kArrivals}, none), workload);
  std::vector<bool> needed;
  for (const Value& time : *value.find("times")->list()) {
    const Duration at = *parse_duration(*time.text());
    needed.push_back(at >= tempo.skip && tempo.in_run(at) < end_of_group(workload, end));
  }
  Value::Map out = *value.map();
  for (auto& [key, member] : out) {
    if (key != "times" && key != "durations" && key != "calls") continue;
    Value::List kept;
    for (std::size_t i = 0; i < needed.size(); ++i) {
      if (needed[i]) kept.push_back((*member.list())[i]);
    }
    member = std::move(kept);
  }
  return out;
}

}  // namespace

void read_arrivals(const Value& clients, const std::string& group_path, Time end, ClientPlan& group, std::vector<Error>& errors) {
  const Value& value = *clients.find("arrivals");
  const std::size_t earlier = errors.size();
  const std::string path = group_path + "/arrivals";
  refuse_other_paces(group, group_path, errors);
  const Value* times = value.find("times");
  if (times == nullptr && (value.text() != nullptr || value.find("file") != nullptr))
    return errors.push_back({path, R"(a file is read only for a scenario file; here, list its "times")"});
  const reading::Object arrivals(value, path, {format::kArrivals}, errors);
  if (!arrivals.valid()) return;
  if (times == nullptr || times->list() == nullptr || times->list()->empty())
    return errors.push_back({path, R"(expected a "file", or "times": a list of durations)"});
  const Tempo tempo(arrivals, group.workload);
  check::Recording recording;
  arrivals.read("functions", recording.functions);
  arrivals.read("read_as", recording.source);
  std::vector<check::Arrival> rows = rows_of(arrivals, *times->list(), recording.functions.size());
  if (errors.size() > earlier) return;
  std::stable_sort(rows.begin(), rows.end(), [](const check::Arrival& a, const check::Arrival& b) { return a.at < b.at; });
  for (const check::Arrival& row : rows) {
    const Duration at = row.at - Time{};
    if (at >= tempo.skip && tempo.in_run(at) < end_of_group(group.workload, end))
      recording.arrivals.push_back({tempo.in_run(at), row.takes, row.function});
  }
  if (recording.arrivals.empty() && end > Time{}) {
    return errors.push_back({path, "they lie from " + to_text(rows.front().at) + " to " + to_text(rows.back().at) +
                                       R"(, and none falls into the run: change "skip", "unit" or the run's "duration")"});
  }
  if (const std::size_t others = rows.size() - recording.arrivals.size(); others > 0) {
    recording.source += (recording.source.empty() ? "" : "; ") + std::to_string(others) +
                        " more lie outside the run (the last at " + to_text(rows.back().at) + ")";
  }
  // Bursts are the point of a recording, so the usual limit must not drop them.
  constexpr std::size_t kMostInFlight = 1000;
  if (clients.find("in_flight") == nullptr)
    group.workload.in_flight = static_cast<std::uint32_t>(std::min(recording.arrivals.size(), kMostInFlight));
  recording.digest = digest_of_recording(recording);
  group.workload.arrivals = {.recording = Rc<check::Recording>::make(std::move(recording)), .stride = group.members.size()};
}

Value with_needed_arrivals(const Scenario& scenario) {
  if (scenario.source.map() == nullptr) return scenario.source;  // a program has made the scenario, without a document
  Value::Map document = *scenario.source.map();
  for (auto& [key, member] : document) {
    if (key != "clients") continue;
    Value::List groups = *member.list();
    for (std::size_t i = 0; i < std::min(groups.size(), scenario.clients.size()); ++i) {
      Value::Map group = *groups[i].map();
      for (auto& [name, value] : group) {
        if (name == "arrivals") value = needed_rows(value, scenario.clients[i].workload, scenario.duration);
      }
      groups[i] = std::move(group);
    }
    member = std::move(groups);
  }
  return document;
}

}  // namespace sim
