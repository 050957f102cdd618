#include "protocols/compute/openmp/spec.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>

#include "protocols/compute/openmp/sketch.hpp"
#include "sim/check/tolerance.hpp"

namespace protocols::openmp {

namespace {

using Cluster = sim::check::Cluster<Node>;
using sim::check::Violation;
using std::to_string;

const Node& master_of(const Cluster& cluster) { return cluster.node(cluster.members().front()); }

/// No iteration runs twice, and none outside of the loop.
class IterationsOnce {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId changed) {
    for (const Ran& ran : cluster.told<Ran>()) {
      const std::uint64_t n = master_of(cluster).config.iterations;
      const auto runs = [&](std::uint64_t i) {
        return cluster.name(changed) + " runs iteration " + to_string(i) + " of loop " + to_string(ran.loop);
      };
      if (ran.chunk.end > n) return runs(n) + ", whose last is " + to_string(n - 1);
      const std::uint64_t base = (ran.loop - 1) * n;
      const auto after = done_.lower_bound(base + ran.chunk.end);
      if (after != done_.begin() && std::prev(after)->second > base + ran.chunk.begin)
        return runs(std::max(std::prev(after)->first, base + ran.chunk.begin) - base) + " a second time";
      add(base + ran.chunk.begin, base + ran.chunk.end);
    }
    return {};
  }

 private:
  void add(std::uint64_t begin, std::uint64_t end) {
    if (const auto after = done_.find(end); after != done_.end()) {
      end = after->second;
      done_.erase(after);
    }
    const auto after = done_.lower_bound(begin);
    done_[after != done_.begin() && std::prev(after)->second == begin ? std::prev(after)->first : begin] = end;
  }

  std::map<std::uint64_t, std::uint64_t> done_;  // ranges of the iterations of all loops in a row: their ends by their beginnings
};

/// All iterations are done when the master passes the barrier.
class BarrierHolds {
 public:
  Violation operator()(const Cluster& cluster, sim::NodeId) {
    for (const Ran& ran : cluster.told<Ran>()) done_ += ran.chunk.end - ran.chunk.begin;
    for (const Joined& joined : cluster.told<Joined>()) {
      const std::uint64_t n = master_of(cluster).config.iterations;
      if (done_ < n)
        return "loop " + to_string(joined.loop) + " ends after " + to_string(done_) + " of its " + to_string(n) + " iterations";
      done_ = 0;
    }
    return {};
  }

 private:
  std::uint64_t done_ = 0;
};

Violation reduction_is_serial(const Cluster& cluster, sim::NodeId) {
  for (const Joined& joined : cluster.told<Joined>()) {
    const std::uint64_t n = master_of(cluster).config.iterations;
    if (joined.sum != n * (n + 1) / 2)
      return "the sum of loop " + to_string(joined.loop) + " is " + to_string(joined.sum) + ", and that of one thread " +
             to_string(n * (n + 1) / 2);
  }
  return {};
}

Violation loops_end(const Cluster& cluster, sim::NodeId) {
  const Node& master = master_of(cluster);
  if (master.shared.joined == master.config.loops) return {};
  std::string missing;
  for (const sim::NodeId id : cluster.members()) {
    if (!cluster.up(id) || cluster.node(id).doing != Doing::barrier)
      missing += (missing.empty() ? ": it lacks " : ", ") + cluster.name(id);
  }
  return "the barrier of loop " + to_string(master.shared.joined + 1) + " is not passed" + missing;
}

/// The tallies of all threads together.
struct Figures {
  explicit Figures(const Cluster& cluster)
      : threads(static_cast<std::int64_t>(cluster.members().size())), shared(master_of(cluster).shared) {
    work = master_of(cluster).config.serial.ns * shared.joined;
    for (const sim::NodeId id : cluster.members()) {
      const Tally& tally = cluster.node(id).tally;
      work += tally.work.ns;
      busy += tally.busy.ns;
      busiest = std::max(busiest, tally.busy.ns);
      chunks += static_cast<std::int64_t>(tally.chunks);
      steals += static_cast<std::int64_t>(tally.steals);
    }
    ended = shared.joined == master_of(cluster).config.loops;
  }
  /// A run that has not ended has no shares.
  sim::Value percent(std::int64_t part, std::int64_t whole) const {
    __extension__ using Wide = __int128;
    return ended && whole > 0 ? static_cast<std::int64_t>((Wide{part} * 100 + whole / 2) / whole) : std::int64_t{0};
  }

  std::int64_t threads;
  Shared shared;
  std::int64_t work = 0;
  std::int64_t busy = 0;
  std::int64_t busiest = 0;
  std::int64_t chunks = 0;
  std::int64_t steals = 0;
  bool ended = false;
};

void add_measures(sim::check::Spec<Node>& s) {
  const auto add = [&](std::string_view name, std::string_view doc, sim::Value (*take)(const Figures&)) {
    s.measure(name, doc, [take](const Cluster& cluster) { return take(Figures(cluster)); });
  };
  add("makespan-us", "the time at which the last loop ended",
      [](const Figures& f) { return sim::Value(f.shared.last_join.ns / 1000); });
  add("speedup-percent", "the time of one thread without chunks, in percent of the makespan",
      [](const Figures& f) { return f.percent(f.work, f.shared.last_join.ns); });
  add("imbalance-percent", "the time of the busiest thread, in percent of the mean",
      [](const Figures& f) { return f.percent(f.busiest, f.busy / f.threads); });
  add("waiting-percent", "the share of the loops that threads spend at the barrier",
      [](const Figures& f) { return f.percent(f.shared.parallel.ns - f.busy / f.threads, f.shared.parallel.ns); });
  add("chunks", "the number of chunks", [](const Figures& f) { return sim::Value(f.chunks); });
  add("steals", "how often a thread took chunks of another", [](const Figures& f) { return sim::Value(f.steals); });
}

std::string_view role_of(const Node& node) { return sim::nth_name(sim_enum_names(Doing{}), static_cast<std::size_t>(node.doing)); }

// Threads share their process, memory and clock. One alone can only be descheduled.
void adjust_tolerance(const sim::Value& /*settings*/, std::size_t /*nodes*/, sim::check::FaultTolerance& tolerance) {
  tolerance.faults.keep_only({sim::check::FaultClass::pause});
}

}  // namespace

sim::check::Spec<Node> spec() {
  sim::check::Spec<Node> s("openmp", "Fork-join loops with OpenMP's schedules; `simulate omp` runs real programs");
  s.tolerates(adjust_tolerance);
  s.config<Config, Mutant>({
      {"runtime", "whose rules make the chunks. LLVM's guided chunks are half as large, and its dynamic schedule steals"},
      {"schedule", "static, dynamic, monotonic:dynamic or guided, as in OMP_SCHEDULE"},
      {"chunk", "iterations in a chunk; for guided, the least. 0: one block for each thread if static, otherwise 1"},
      {"iterations", "of each loop"},
      {"loops", "how often the team runs the loop"},
      {"cost", "the mean core time of an iteration"},
      {"shape", "rising and falling: the cost is a triangle. spiky: a random one in 50 costs 51 times as much as the others"},
      {"chunk_cost", "the core time for getting a chunk, unless the schedule is static"},
      {"serial", "the core time that the master needs before each loop"},
  });
  s.role<role_of>({"idle", "serial", "working", "barrier", "dead"});
  s.always("iterations-once", "no iteration runs twice, and none beyond the end of its loop", IterationsOnce{});
  s.always("barrier-holds", "the master passes the barrier only after all iterations", BarrierHolds{});
  s.always("reduction-is-serial", "the reduction gives the sum that one thread would give", reduction_is_serial);
  s.eventually("loops-end", "all loops end", loops_end, sim::check::patiently(1_s));
  s.sometimes("chunk-stolen", "a thread takes chunks that were dealt to another");
  add_measures(s);
  s.mutants<Mutant>();
  s.sketch<&draw_state>();
  return s;
}

}  // namespace protocols::openmp
