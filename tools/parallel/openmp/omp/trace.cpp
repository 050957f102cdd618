// A run of a program as a trace. Each change of a thread's state is an event and a role; a wake-up by another thread is a message.
#include <fmt/format.h>

#include <algorithm>

#include "tools/host/os/version.hpp"
#include "tools/host/report/words.hpp"
#include "tools/parallel/openmp/omp/report.hpp"

namespace sim::programs::openmp {

namespace {

std::string lane_of(std::uint32_t thread) { return fmt::format("t{}", thread); }

class TraceWriter {
 public:
  TraceWriter(Binary& binary, std::size_t threads) : binary_(binary), lanes_(threads) {}

  void header(const std::string& name, std::uint64_t seed) {
    Value::List nodes;
    for (std::uint32_t i = 0; i < lanes_.size(); ++i) nodes.emplace_back(Value::Map{{"name", lane_of(i)}, {"system", "threads"}});
    text += Value(Value::Map{{"faultline", cli::kVersion},
                             {"kind", "trace"},
                             {"seed", cli::count(seed)},
                             {"scenario", Value::Map{{"name", name}}},
                             {"nodes", std::move(nodes)},
                             {"format", cli::count(1)}})
                .to_json() +
            "\n";
    for (std::uint32_t i = 0; i < lanes_.size(); ++i) {
      event(i, {}, 0, "start", {});
      role(i, {}, "", {});
    }
  }

  void state(const Outcome::State& it) {
    Value::Map value;
    const std::string place = it.pc != 0 ? binary_.place({it.pc}).text() : "";
    if (!place.empty()) value.emplace_back("at", place);
    if (it.end != 0) value.insert(value.end(), {{"first", cli::count(it.begin)}, {"last", cli::count(it.end - 1)}});
    std::string type = it.doing;
    type.front() = static_cast<char>(type.front() - 'a' + 'A');
    Value::Map members{{"type", type}, {"value", std::move(value)}};
    const bool woken = it.waker != it.thread;
    if (woken)
      members.insert(members.begin(),
                     {{"from", lane_of(it.waker)}, {"number", cli::count(lanes_[it.waker].sent++)}, {"sent", it.woken.ns}});
    event(it.thread, it.at, last_event(it.waker, woken ? it.woken : it.at), woken ? "deliver" : "timer", members);
    Lane& lane = lanes_[it.thread];
    if (lane.doing == it.doing && lane.place == place) return;
    lane.doing = it.doing;
    lane.place = place;
    role(it.thread, it.at, place.empty() ? "" : "at " + place, {});
  }

  void ending(const std::optional<Finding>& finding, Duration at) {
    std::uint64_t blamed = 0;
    Value::Map violation{{"claim", finding ? "program.no-" + finding->kind : "program.no-data-race"},
                         {"of", "always"},
                         {"status", finding ? "violated" : "holds"}};
    if (finding) {
      std::string words = finding->text;
      for (const Finding::Party& it : finding->parties) {
        const std::string deed = fmt::format("{} at {}{}", it.does, it.place.text(), it.more);
        event(it.thread, at, last_event(it.thread, at), "timer", {{"type", "Finding"}, {"value", Value::Map{{"does", deed}}}});
        if (!it.waits_for.empty()) role(it.thread, at, deed, it.waits_for);
        words += fmt::format("; {} {}", lane_of(it.thread), deed);
        blamed = events_;
      }
      violation.emplace_back("text", words);
      if (blamed != 0) violation.emplace_back("node", lane_of(finding->parties.back().thread));
    }
    line(blamed, at, 0, "claim", violation);
    line(events_, at, 0, "end", {});
  }

  std::string text;

 private:
  struct Lane {
    std::vector<std::pair<Duration, std::uint64_t>> events;
    std::string doing = "idle";
    std::string place;
    std::uint64_t sent = 0;
  };

  void role(std::uint32_t thread, Duration at, const std::string& detail, const std::vector<std::uint32_t>& waits_for) {
    Value::Map members{{"node", lane_of(thread)}, {"text", lanes_[thread].doing}};
    if (!detail.empty()) members.emplace_back("detail", detail);
    Value::List awaited;
    for (const std::uint32_t other : waits_for) {
      if (other < lanes_.size()) awaited.emplace_back(lane_of(other));
    }
    if (!awaited.empty()) members.emplace_back("waits_for", std::move(awaited));
    line(events_, at, 0, "role", members);
  }

  std::uint64_t last_event(std::uint32_t thread, Duration until) const {
    const auto& events = lanes_[thread].events;
    return std::prev(std::upper_bound(events.begin() + 1, events.end(), std::pair(until, UINT64_MAX)))->second;
  }
  void event(std::uint32_t thread, Duration at, std::uint64_t cause, const char* kind, Value::Map members) {
    lanes_[thread].events.emplace_back(at, ++events_);
    members.insert(members.begin(), {"node", lane_of(thread)});
    line(events_, at, cause, kind, members);
  }
  void line(std::uint64_t number, Duration at, std::uint64_t cause, const char* kind, const Value::Map& members) {
    Value::Map all{{"event", cli::count(number)}, {"t", at.ns}, {"kind", kind}};
    if (cause != 0) all.insert(all.begin() + 1, {"cause", cli::count(cause)});
    all.insert(all.end(), members.begin(), members.end());
    text += Value(std::move(all)).to_json() + "\n";
  }

  Binary& binary_;
  std::vector<Lane> lanes_;
  std::uint64_t events_ = 0;
};

}  // namespace

std::string trace_text(const Outcome& run, Binary& binary, const std::string& name) {
  std::vector<Outcome::State> states = run.states;
  const bool ends_at_race = run.finding && run.finding->states_before;
  if (ends_at_race) states.resize(*run.finding->states_before);
  std::stable_sort(states.begin(), states.end(), [](const auto& a, const auto& b) { return a.at < b.at; });
  std::size_t threads = std::max<std::size_t>(run.threads.size(), 1);
  Stack calls;
  for (const Outcome::State& it : states) {
    threads = std::max<std::size_t>({threads, it.thread + 1, it.waker + 1});
    calls.push_back(it.pc);
  }
  for (const Finding::Party& it : run.finding ? run.finding->parties : std::vector<Finding::Party>())
    threads = std::max<std::size_t>(threads, it.thread + 1);
  binary.look_up(calls);
  TraceWriter writer(binary, threads);
  writer.header(name, run.seed);
  for (const Outcome::State& it : states) writer.state(it);
  const Duration last = states.empty() ? Duration{} : states.back().at;
  writer.ending(run.finding, run.states_cut || ends_at_race ? last : std::max(last, run.time));
  return std::move(writer.text);
}

}  // namespace sim::programs::openmp
