#include "protocols/platform/serverless/measures.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "protocols/platform/serverless/client.hpp"

namespace protocols::serverless {

namespace {

using billing::Item;
using sim::Value;

Value whole(std::uint64_t n) { return static_cast<std::int64_t>(n); }

void add_part(std::string& out, std::uint64_t n, const std::string& what) {
  if (n > 0) out += (out.empty() ? "" : ", ") + std::to_string(n) + " " + what;
}

Value platform_text(const Cluster& cluster) {
  std::set<std::string> unused;
  for (const Config& kind : front_of(cluster).plan->kinds) {
    for (std::string& name : kind.unused()) unused.insert(std::move(name));
  }
  std::string out = sim::enum_name(front_of(cluster).config().platform);
  for (const std::string& name : unused) out.append(name == *unused.begin() ? ", which does not use " : ", ").append(name);
  return out;
}

/// How requests ended.
struct Outcomes {
  std::array<std::uint64_t, 8> by_status{};

  void operator()(const Cluster& cluster, sim::NodeId) {
    for (const Ended& ended : cluster.told<Ended>()) ++by_status[static_cast<std::size_t>(ended.status)];
  }
  Value value(const Cluster& cluster) const {
    std::string out;
    for (std::size_t n = 0; n < by_status.size(); ++n) add_part(out, by_status[n], sim::enum_name(static_cast<Status>(n)));
    add_part(out, front_of(cluster).requests.size(), "open");
    std::uint64_t shed = 0;
    for (const sim::NodeId id : cluster.members("clients")) {
      const auto* client = cluster.other<Client>(id);
      if (client != nullptr && cluster.members(client->workload.target).data() == cluster.members().data()) shed += client->shed;
    }
    add_part(out, shed, "not sent: raise the clients' in_flight");
    return out.empty() ? "none" : out;
  }
};

struct ByFunction {
  std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> counts{};  // invocations, and cold ones

  void operator()(const Cluster& cluster, sim::NodeId) {
    for (const Ended& ended : cluster.told<Ended>()) {
      auto& [all, cold] = counts[front_of(cluster).functions[ended.function].name];
      ++all;
      cold += ended.cold ? 1 : 0;
    }
  }
  Value value() const {
    constexpr std::size_t kShown = 5;
    std::vector<std::pair<std::string, std::pair<std::uint64_t, std::uint64_t>>> all(counts.begin(), counts.end());
    std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.second.first > b.second.first; });
    Value::List lines;
    for (std::size_t i = 0; i < std::min(kShown, all.size()); ++i) {
      const auto& [name, n] = all[i];
      const std::string shown = name.size() > 43 ? name.substr(0, 20) + "..." + name.substr(name.size() - 20) : name;
      lines.emplace_back(shown + ": " + std::to_string(n.first) + " invocations, " + std::to_string(n.second) + " cold");
    }
    if (all.size() > kShown) lines.emplace_back("and " + std::to_string(all.size() - kShown) + " more");
    return lines.empty() ? Value("none") : Value(std::move(lines));
  }
};

struct ColdStarts {
  enum class Figure : std::uint8_t { share, count, latency };
  Figure figure{};
  std::uint64_t all = 0;
  std::uint64_t cold = 0;
  std::map<std::int64_t, std::uint64_t> waits{};  // rounded to three digits

  void operator()(const Cluster& cluster, sim::NodeId) {
    for (const Ended& ended : cluster.told<Ended>()) {
      if (ended.dispatched || ended.cold) ++all;
      if (!ended.cold) continue;
      std::int64_t step = 1;
      while (ended.waited.ns / step >= 1000) step *= 10;
      ++waits[(ended.waited.ns + step / 2) / step * step];
      ++cold;
    }
  }
  /// The wait of the cold start with this rank, from 1.
  std::string wait_of(std::uint64_t rank) const {
    for (const auto& [ns, n] : waits) {
      if (rank <= n) return to_text(sim::Duration{ns});
      rank -= n;
    }
    return {};
  }
  Value value() const {
    if (figure == Figure::count) return whole(cold);
    if (cold == 0) return "none";
    const sim::Ratio share = sim::Ratio::per_million((cold * 10'000 + all / 2) / all * 100);
    if (figure == Figure::share) return to_text(share) + ", median wait " + wait_of((cold + 1) / 2);
    const std::uint64_t p99 = (all * 99 + 99) / 100;
    return "at most " + wait_of(cold) + ", p99 of all " + (p99 > all - cold ? wait_of(p99 - (all - cold)) : "0s");
  }
};

/// The most instances in each part of the run. The parts grow with the run.
struct Fleet {
  static constexpr std::size_t kParts = 240;
  std::size_t points = 0;  // of the series; 0: only its maximum
  std::int64_t present = 0;
  sim::Duration part = 10_ms;
  std::vector<std::int64_t> most{};

  void advance(sim::Time now) {
    while (static_cast<std::size_t>(now.ns / part.ns) >= kParts) {
      if (most.size() % 2 == 1) most.push_back(present);
      for (std::size_t i = 0; i < most.size(); i += 2) most[i / 2] = std::max(most[i], most[i + 1]);
      most.resize(most.size() / 2);
      part = part * 2;
    }
    most.resize(static_cast<std::size_t>(now.ns / part.ns) + 1, present);
  }
  void operator()(const Cluster& cluster, sim::NodeId) {
    if (!cluster.told<Restarted>().empty()) {
      advance(cluster.now());
      present = 0;
    }
    for (const Counted& counted : cluster.told<Counted>()) {
      advance(cluster.now());
      present += counted.adds() ? 1 : -1;
      most.back() = std::max(most.back(), present);
    }
  }
  Value value(const Cluster& cluster) const {
    Fleet end = *this;
    end.advance(cluster.now());
    std::vector<std::int64_t> series(std::clamp<std::size_t>(points, 1, end.most.size()));
    for (std::size_t i = 0; i < end.most.size(); ++i) {
      std::int64_t& point = series[i * series.size() / end.most.size()];
      point = std::max(point, end.most[i]);
    }
    return points == 0 ? Value(series.front()) : Value(Value::List(series.begin(), series.end()));
  }
};

/// The worst overshoot that the claim would not allow by default. A run that has no limit for it shows it so.
struct Overshoot {
  NoOvershoot demand{};
  NoOvershoot::Growth worst{.pods = Config{}.overshoot_limit, .needed = 1};
  std::string name{};

  void operator()(const Cluster& cluster, sim::NodeId changed) {
    for (const NoOvershoot::Growth& growth : demand.follow(cluster, changed)) {
      const bool judged = front_of(cluster).settings(growth.function).overshoot_limit > 0;
      if (judged || growth.pods * worst.needed <= worst.pods * growth.needed) continue;
      worst = growth;
      name = front_of(cluster).functions[growth.function].name;
    }
  }
  Value value() const {
    if (name.empty()) return {};
    return name + " has " + std::to_string(worst.pods) + " pods, needs " + std::to_string(worst.needed);
  }
};

struct EventFates {
  std::array<std::uint64_t, 7> by_step{};

  void operator()(const Cluster& cluster, sim::NodeId) {
    for (const Progress& progress : cluster.told<Progress>())
      by_step[static_cast<std::size_t>(progress.step)] += progress.events.size();
  }
  Value value(const Cluster& cluster) const {
    const auto of = [&](Step step) { return by_step[static_cast<std::size_t>(step)]; };
    std::string out;
    add_part(out, of(Step::succeeded) + of(Step::failed), "runs");
    add_part(out, of(Step::finished), "done");
    add_part(out, of(Step::buried), "dead letters after their attempts");
    add_part(out, of(Step::expired), "dead letters by age");
    add_part(out, of(Step::refused), "dead letters of a function that is switched off");
    add_part(out, front_of(cluster).events.size(), "waiting");
    return out.empty() ? "none" : out;
  }
};

/// Lambda charges each invocation by the millisecond, with its init, and provisioned instances for their lives. Knative charges
/// nothing itself: its cost is what its pods request, for their lives.
struct Charges {
  enum class Figure : std::uint8_t { cost, bill, seconds };
  __extension__ using Area = __int128;
  /// What is charged by time: how much there is now, and its integral.
  struct Held {
    std::int64_t now = 0;
    Area area = 0;
    std::uint64_t seconds() const { return static_cast<std::uint64_t>(area / (1_s).ns); }
  };
  Figure figure{};
  billing::Bill bill{};
  sim::Time since{};
  Held instances{}, memory{}, millicores{};

  void advance(sim::Time now) {
    for (Held* held : {&instances, &memory, &millicores}) held->area += Area{held->now} * (now - since).ns;
    since = now;
  }
  void operator()(const Cluster& cluster, sim::NodeId) {
    if (!cluster.told<Restarted>().empty()) {
      advance(cluster.now());
      instances.now = memory.now = millicores.now = 0;
    }
    for (const Counted& counted : cluster.told<Counted>()) {
      const Config& c = front_of(cluster).settings(counted.function);
      const std::int64_t sign = counted.adds() ? 1 : -1;
      advance(cluster.now());
      instances.now += sign;
      if (c.knative() || counted.provisioned) memory.now += sign * c.memory;
      if (c.knative()) millicores.now += sign * c.millicores;
    }
    for (const Ended& ended : cluster.told<Ended>()) {
      const Config& c = front_of(cluster).settings(ended.function);
      if (figure == Figure::seconds || c.knative() || !ended.dispatched) continue;
      const auto milliseconds = static_cast<std::uint64_t>((ended.billed.ns + 999'999) / 1'000'000);
      bill.add(Item::invocations, 1);
      bill.add(ended.provisioned ? Item::provisioned_time : Item::function_time, milliseconds * c.memory);
    }
  }
  Value value(const Cluster& cluster) const {
    const Config& c = front_of(cluster).config();
    Charges end = *this;
    end.advance(cluster.now());
    if (figure == Figure::seconds) return whole(end.instances.seconds());
    if (end.millicores.area > 0) end.bill.add(Item::pod_cpu, end.millicores.seconds());
    if (end.memory.area > 0) end.bill.add(c.knative() ? Item::pod_memory : Item::provisioned, end.memory.seconds());
    return figure == Figure::cost ? end.bill.cost(c.prices) : end.bill.lines(c.prices);
  }
};

}  // namespace

void add_measures(sim::check::Spec<Node>& s) {
  s.observe("overshoot", "with an overshoot_limit of 0: a function had more than ten times the pods that its work needs",
            Overshoot{});
  // The next three fit the short report.
  s.observe("cold-starts", "the share of invocations that waited for an instance to start", ColdStarts{ColdStarts::Figure::share});
  s.observe("cost", "the sum of the bill", Charges{Charges::Figure::cost});
  s.observe("instances", "instances over time", Fleet{24});
  s.observe("invocations", "how invocations ended; each attempt of an event is one", Outcomes{});
  s.measure("platform", "the platform, and the given settings that only the other one has", platform_text);
  s.observe("events", "what became of asynchronous events, and of the messages and records of triggers", EventFates{});
  s.observe("cold-latency", "the wait that cold starts add", ColdStarts{ColdStarts::Figure::latency});
  s.observe("cold-count", "the number of invocations that waited so", ColdStarts{ColdStarts::Figure::count});
  s.observe("most-instances", "the most instances at one time", Fleet{0});
  s.observe("instance-seconds", "the lives of all instances, busy or idle", Charges{Charges::Figure::seconds});
  s.observe("instances-finely", "instances over time, in more steps", Fleet{Fleet::kParts});
  s.observe("functions", "the functions with the most invocations", ByFunction{});
  s.observe("bill", "what was used, and its price", Charges{Charges::Figure::bill});
}

}  // namespace protocols::serverless
