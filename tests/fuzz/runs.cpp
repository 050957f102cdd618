// Any JSON as a scenario or a bundle. It is refused with a place and a sentence, or it runs. Then the beginning of its run can be
// judged, written as a bundle and exported in every format. Inputs are changed as JSON and not as bytes, so most of them are
// read.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <random>
#include <string>
#include <string_view>

#include "protocols/catalog.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/export/export.hpp"
#include "sim/scenario/timeline_recorder.hpp"
#include "sim/trace/jsonl.hpp"

extern "C" std::size_t LLVMFuzzerMutate(std::uint8_t* data, std::size_t size, std::size_t most);

namespace {

using sim::Value;

constexpr std::uint64_t kEvents = 1'500;
constexpr std::size_t kMostNodes = 40;

void demand(bool holds) {
  if (!holds) std::abort();
}

const sim::Registry& registry() {
  static const sim::Registry all = [] {
    sim::Registry out;
    protocols::add_all(out);
    return out;
  }();
  return all;
}

// ---- one input ------------------------------------------------------------------------------------------------------

/// Makes the run of any scenario short.
bool make_small(sim::Scenario& scenario) {
  scenario.duration = std::min(scenario.duration, sim::Time{} + sim::Duration{400'000'000});
  scenario.faults_stop = std::min(scenario.faults_stop, scenario.duration);
  // A copy of the run goes on until these bounds.
  constexpr sim::Duration kBound{200'000'000};
  scenario.within["clients.progress"] = kBound;
  for (const auto& [name, claim] : scenario.claims()) {
    if (claim->kind == sim::check::ClaimKind::eventually) scenario.within[name] = kBound;
  }
  for (sim::PlannedFault& planned : scenario.plan.faults) {
    if (planned.every != sim::Duration{}) planned.every = std::max(planned.every, sim::Duration{10'000'000});
    if (planned.flap != sim::Duration{}) planned.flap = std::max(planned.flap, sim::Duration{10'000'000});
    if (planned.fault.kind == sim::FaultKind::spawn) planned.fault.count = std::min(planned.fault.count, 3U);
  }
  for (sim::PlannedFault& planned : scenario.plan.nemesis.mix) {
    if (planned.every != sim::Duration{}) planned.every = std::max(planned.every, sim::Duration{10'000'000});
    planned.flap = sim::Duration{};
  }
  scenario.plan.nemesis.every = std::max(scenario.plan.nemesis.every, sim::Duration{10'000'000});
  return scenario.node_names.size() <= kMostNodes;
}

void run_and_export(const sim::Scenario& scenario, std::uint64_t seed, const sim::Decisions& decisions) {
  sim::Run run(scenario, seed, {.decisions = decisions, .measures = true});
  sim::TimelineRecorder recorder(run.scenario(), {.values = true});
  run.world().watch(&recorder);
  for (std::uint64_t n = 0; n < kEvents && run.step(); ++n) {
  }
  run.world().watch(nullptr);
  const sim::Report report = run.report();
  demand(!report.verdict().empty());
  (void)run.measures();
  demand(!sim::trace_ending(run, report).empty());
  const sim::Timeline timeline = std::move(recorder).finish(run, report);
  for (std::size_t i = 0; i < sim::enum_names<sim::ExportFormat>().size(); ++i) {
    std::size_t written = 0;
    sim::export_timeline(timeline, static_cast<sim::ExportFormat>(i), {.most = 200},
                         [&](std::string_view piece) { written += piece.size(); });
    demand(written > 0);
  }
}

void try_document(const Value& document) {
  const Value* inner = document.find("scenario");
  sim::Loaded loaded = sim::load_scenario(inner == nullptr ? document : *inner, registry());
  demand(loaded.scenario.has_value() == loaded.errors.empty());
  for (const sim::Error& error : loaded.errors) demand(!error.what.empty());
  if (!loaded.scenario || !make_small(*loaded.scenario)) return;
  sim::Decisions decisions;
  if (const Value* found = document.find("decisions"); found != nullptr) {
    auto read = sim::read_decisions(*found, *loaded.scenario, "/decisions");
    if (!read.ok()) return demand(!read.error().what.empty());
    decisions = *std::move(read);
    demand(sim::to_value(decisions, *loaded.scenario).map() != nullptr);
  }
  const Value* seed = document.find("seed");
  const bool numbered = seed != nullptr && seed->integer() != nullptr && *seed->integer() >= 0;
  run_and_export(*loaded.scenario, numbered ? static_cast<std::uint64_t>(*seed->integer()) : 1, decisions);
}

// ---- other inputs ---------------------------------------------------------------------------------------------------

/// Changes a document in one place: at a random node of its tree.
class Mutator {
 public:
  explicit Mutator(unsigned seed) : random_(seed) {}

  Value changed(const Value& at, const Value& donor) {
    const std::size_t size = at.list() != nullptr ? at.list()->size() : at.map() != nullptr ? at.map()->size() : 0;
    if (size == 0 || below(6) == 0) return other(at, donor);
    const std::size_t i = below(size);
    if (at.list() != nullptr) {
      Value::List list = *at.list();
      if (below(8) == 0) return without(std::move(list), i);
      if (below(8) == 0) list.push_back(list[i]);
      list[i] = changed(list[i], donor);
      return Value(std::move(list));
    }
    Value::Map map = *at.map();
    if (below(8) == 0) return without(std::move(map), i);
    if (below(4) == 0) add_member(map, donor);
    map[i].second = changed(map[i].second, donor);
    return Value(std::move(map));
  }

 private:
  std::size_t below(std::size_t n) { return random_() % n; }

  template <class Members>
  static Value without(Members members, std::size_t i) {
    members.erase(members.begin() + static_cast<std::ptrdiff_t>(i));
    return Value(std::move(members));
  }
  /// A random part of a document.
  const Value& part_of(const Value& whole) {
    const Value* at = &whole;
    while (below(4) != 0) {
      if (at->list() != nullptr && !at->list()->empty()) {
        at = &(*at->list())[below(at->list()->size())];
      } else if (at->map() != nullptr && !at->map()->empty()) {
        at = &(*at->map())[below(at->map()->size())].second;
      } else {
        break;
      }
    }
    return *at;
  }
  void add_member(Value::Map& map, const Value& donor) {
    const Value& from = part_of(donor);
    if (from.map() == nullptr || from.map()->empty()) return;
    const auto& member = (*from.map())[below(from.map()->size())];
    const bool known = std::any_of(map.begin(), map.end(), [&](const auto& m) { return m.first == member.first; });
    if (!known) map.push_back(member);
  }
  Value other(const Value& at, const Value& donor) {
    static const std::vector<Value> odd{Value(),
                                        Value(true),
                                        Value(std::int64_t{0}),
                                        Value(std::int64_t{1}),
                                        Value(std::int64_t{-1}),
                                        Value(INT64_MAX),
                                        Value(std::int64_t{1} << 31U),
                                        Value(1.5),
                                        Value(""),
                                        Value("any"),
                                        Value("0s"),
                                        Value("1ns"),
                                        Value("3ms"),
                                        Value("600000h"),
                                        Value("-600000h"),
                                        Value("100%"),
                                        Value("1ppm"),
                                        Value("\x1b[2J\n"),
                                        Value(Value::List{}),
                                        Value(Value::Map{})};
    if (below(2) == 0) return part_of(donor);
    if (at.integer() != nullptr && below(2) == 0) return Value(*at.integer() / 2 + static_cast<std::int64_t>(below(5)));
    return odd[below(odd.size())];
  }

  std::minstd_rand random_;
};

std::string_view text_of(const std::uint8_t* data, std::size_t size) { return {reinterpret_cast<const char*>(data), size}; }

/// The document with parts of another one in it. If the bytes are not a document, LLVMFuzzerMutate changes them.
std::size_t mutate(std::uint8_t* data, std::size_t size, std::size_t most, const Value& donor, unsigned seed) {
  const auto document = sim::parse_json(text_of(data, size));
  if (!document.ok() || seed % 50 == 0) return LLVMFuzzerMutate(data, size, most);
  Mutator mutator(seed);
  const std::string out = mutator.changed(*document, donor.is_nil() ? *document : donor).to_json();
  if (out.size() > most) return size;
  std::copy(out.begin(), out.end(), data);
  return out.size();
}

}  // namespace

extern "C" std::size_t LLVMFuzzerCustomMutator(std::uint8_t* data, std::size_t size, std::size_t most, unsigned seed) {
  return mutate(data, size, most, {}, seed);
}

extern "C" std::size_t LLVMFuzzerCustomCrossOver(const std::uint8_t* data, std::size_t size, const std::uint8_t* other,
                                                 std::size_t other_size, std::uint8_t* out, std::size_t most, unsigned seed) {
  const std::size_t kept = std::min(size, most);
  std::copy(data, data + kept, out);
  const auto donor = sim::parse_json(text_of(other, other_size));
  return mutate(out, kept, most, donor.ok() ? *donor : Value(), seed);
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto document = sim::parse_json(text_of(data, size));
  if (document.ok()) {
    try_document(*document);
  } else {
    demand(!document.error().what.empty());
  }
  return 0;
}
