// The plans of all collectives against their definitions (MPI 4.1, chapter 6), and their times against the closed forms of Thakur,
// Rabenseifner and Gropp 2005. tests/cli/mpi_*.sh run real programs.
#include <bit>
#include <deque>
#include <map>
#include <string>

#include "protocols/compute/mpi/node.hpp"
#include "sim/engine/world.hpp"
#include "tests/unit/catch.hpp"

using namespace protocols::mpi;
using u32 = std::uint32_t;

namespace {

/// A slot lists what was folded into it, in order: 1000 * rank + piece.
using Slot = std::vector<u32>;
using Slots = std::vector<Slot>;

u32 pieces_given(const Shape& s, const Plan& plan) {
  const bool root = s.rank == s.root;
  if (s.kind == Kind::barrier || ((s.kind == Kind::bcast || s.kind == Kind::scatter) && !root)) return 0;
  return plan.cut                                                                                ? plan.blocks
         : s.kind == Kind::scatter || s.kind == Kind::alltoall || s.kind == Kind::reduce_scatter ? s.ranks
                                                                                                 : 1;
}

/// The slow way: what the standard says that a rank gets.
Slots defined(const Shape& s, const Plan& plan) {
  const auto fold = [](u32 ranks, u32 piece) {
    Slot out;
    for (u32 rank = 0; rank < ranks; ++rank) out.push_back(1000 * rank + piece);
    return out;
  };
  Slots out;
  const bool root = s.rank == s.root;
  for (u32 i = 0; i < plan.blocks; ++i) {
    if (s.kind == Kind::bcast) out.push_back({1000 * s.root + i});
    if (s.kind == Kind::allreduce || (s.kind == Kind::reduce && root)) out.push_back(fold(s.ranks, i));
    if (s.kind == Kind::allgather || (s.kind == Kind::gather && root)) out.push_back({1000 * i});
    if (s.kind == Kind::alltoall) out.push_back({1000 * i + s.rank});
  }
  if (s.kind == Kind::scatter) return {{1000 * s.root + s.rank}};
  if (s.kind == Kind::reduce_scatter) return {fold(s.ranks, s.rank)};
  if (s.kind == Kind::scan) return {fold(s.rank + 1, 0)};
  if (s.kind == Kind::exscan && s.rank > 0) return {fold(s.rank, 0)};
  return out;
}

struct Runner {
  Shape shape;
  Plan plan;
  Slots slots{};
  std::size_t next = 0;
};
using Wires = std::map<std::pair<u32, u32>, std::deque<Slots>>;

bool step(Runner& r, Wires& wires) {
  if (r.next == r.plan.steps.size()) return false;
  const Step& s = r.plan.steps[r.next];
  const std::vector<u32> slots = r.plan.slots_of(s);
  if (s.act == Act::send) {
    Slots& message = wires[{r.shape.rank, s.peer}].emplace_back();
    for (const u32 slot : slots) message.push_back(r.slots.at(slot));
  } else if (s.act != Act::fence) {
    std::deque<Slots>& wire = wires[{s.peer, r.shape.rank}];
    if (!s.local && wire.empty()) return false;
    const Slots message = s.local ? Slots{r.slots.at(s.peer)} : wire.front();
    if (!s.local) wire.pop_front();
    for (std::size_t i = 0; i < slots.size(); ++i) {
      Slot& mine = r.slots.at(slots[i]);
      if (s.act == Act::take) mine.clear();
      mine.insert(s.act == Act::fold_left ? mine.begin() : mine.end(), message.at(i).begin(), message.at(i).end());
    }
  }
  ++r.next;
  return true;
}

bool gives_what_is_defined(Shape shape, const Config& config, Mutant mutant = Mutant::none) {
  std::vector<Runner> runners;
  for (shape.rank = 0; shape.rank < shape.ranks; ++shape.rank) {
    Runner& r = runners.emplace_back(Runner{shape, plan_of(shape, choose_algorithm(shape, config), mutant)});
    r.slots.resize(r.plan.slots);
    for (u32 i = 0; i < pieces_given(shape, r.plan); ++i) r.slots.at(r.plan.input + i) = {1000 * shape.rank + i};
  }
  Wires wires;
  for (bool moved = true; std::exchange(moved, false);) {
    for (Runner& r : runners) {
      while (step(r, wires)) moved = true;
    }
  }
  const auto is_right = [&](const Runner& r) {
    Slots result(r.slots.begin() + r.plan.result, r.slots.begin() + r.plan.result + r.plan.results);
    for (Slot& slot : result) {
      if ((shape.flags & kKeepsOrder) == 0) std::sort(slot.begin(), slot.end());
    }
    return r.next == r.plan.steps.size() && result == defined(r.shape, r.plan);
  };
  return std::all_of(runners.begin(), runners.end(), is_right) &&
         std::all_of(wires.begin(), wires.end(), [](const auto& wire) { return wire.second.empty(); });
}

sim::World job_of(Config config, u32 ranks, std::uint64_t seed) {
  config.send_time = 10_us;
  config.send_bandwidth = 1'000'000'000;
  config.resend_after = {};
  sim::World world(seed);
  for (u32 i = 0; i < ranks; ++i) world.add(sim::NodeBox(Node(config)), {.system = "job", .name = "r" + std::to_string(i)});
  world.start({.latency = sim::Latency::fixed(10_us), .bytes_per_second = 1'000'000'000});
  return world;
}

/// Microseconds and messages.
std::pair<std::int64_t, std::uint64_t> cost_of(const Config& config, u32 ranks) {
  sim::World world = job_of(config, ranks, ranks);
  while (world.step()) {
  }
  std::pair<std::int64_t, std::uint64_t> out;
  for (u32 i = 0; i < ranks; ++i) {
    const Node& node = *world.node(sim::NodeId{i}).as<Node>();
    REQUIRE(node.state == State::finished);
    out = {std::max(out.first, (node.totals.ended.ns + 500) / 1000), out.second + node.totals.messages};
  }
  return out;
}

}  // namespace

TEST_CASE("mpi: every algorithm gives what the standard defines, on any number of ranks") {
  using enum Algorithm;
  const std::vector<Config> configs{
      {},
      {.library = Library::open_mpi},
      {.allgather = bruck, .allreduce = ring, .alltoall = bruck, .bcast = scatter_ring, .reduce = rabenseifner},
      {.allgather = ring, .allreduce = rabenseifner, .alltoall = pairwise, .bcast = split_binary},
      {.allgather = recursive_doubling, .allreduce = reduce_bcast, .bcast = scatter_doubling}};
  sim::Rng rng(1);
  for (u32 ranks = 1; ranks <= 20; ++ranks) {
    for (int kind = 0; kind < static_cast<int>(Kind::neighbors); ++kind) {
      for (const Config& config : configs) {
        for (const u32 flags : {0U, kIrregular, kOwnOperator | kKeepsOrder}) {
          const std::uint64_t bytes = std::uint64_t{8} << rng.below(18);
          const Shape shape{static_cast<Kind>(kind), 0, ranks, static_cast<u32>(rng.below(ranks)), flags, bytes, bytes / 8};
          INFO(sim::enum_name(shape.kind) << " " << sim::enum_name(choose_algorithm(shape, config)) << ", " << ranks
                                          << " ranks, root " << shape.root);
          REQUIRE(gives_what_is_defined(shape, config));
        }
      }
    }
  }
  CHECK_FALSE(gives_what_is_defined({.kind = Kind::allreduce, .ranks = 6, .bytes = 8}, {}, Mutant::extra_ranks_forgotten));
}

TEST_CASE("mpi: a broadcast changes its algorithm where MPICH does") {
  CHECK(choose_algorithm({.kind = Kind::bcast, .ranks = 16, .bytes = 12'288}, {}) == Algorithm::binomial);
  CHECK(choose_algorithm({.kind = Kind::bcast, .ranks = 16, .bytes = 12'289}, {}) == Algorithm::scatter_doubling);
  CHECK(choose_algorithm({.kind = Kind::bcast, .ranks = 12, .bytes = 12'289}, {}) == Algorithm::scatter_ring);
}

TEST_CASE("mpi: collectives take the times of the closed forms") {
  using enum Algorithm;
  using Cost = std::pair<std::int64_t, std::uint64_t>;
  constexpr u32 kMiB = 1U << 20U;
  CHECK(cost_of({.bytes = kMiB, .allreduce = recursive_doubling}, 16) == Cost{4234, 16 * 4});
  CHECK(cost_of({.bytes = kMiB, .allreduce = rabenseifner}, 16).first == 2046);
  CHECK(cost_of({.bytes = kMiB, .allreduce = ring}, 16) == Cost{2266, 2 * 16 * 15});
  CHECK(cost_of({.bytes = kMiB, .allreduce = ring}, 64).first == 3324);
  CHECK(cost_of({.bytes = 8, .allreduce = rabenseifner}, 8).first == 60);
  CHECK(cost_of({.bytes = 8000, .allreduce = recursive_doubling, .reduce_bandwidth = 2'000'000'000}, 8).first == 3L * (10 + 8 + 4));
  CHECK(cost_of({.pattern = Pattern::bcast, .bytes = 120'000}, 12).first == (4 + 11) * 10L + 2 * 110L);
  CHECK(cost_of({.pattern = Pattern::halo, .bytes = 1000, .buffering = Buffering::always}, 4).first == 11);
  CHECK(cost_of({.pattern = Pattern::halo, .bytes = 1000, .buffering = Buffering::always, .single_port = true}, 4).first == 22);
  for (u32 ranks = 2; ranks <= 17; ++ranks)
    CHECK(cost_of({.pattern = Pattern::bcast, .bytes = 1000}, ranks) == Cost{std::bit_width(ranks - 1) * 11, ranks - 1});
}

TEST_CASE("mpi: a copy of a run goes on as the original has") {
  sim::World world = job_of({.pattern = Pattern::workers, .rounds = 5}, 4, 7);
  std::vector<sim::World> copies;
  while (world.step()) copies.push_back(world);
  for (sim::World& copy : copies) {
    while (copy.step()) {
    }
    REQUIRE(copy.trace_digest() == world.trace_digest());
  }
}
