#include "tools/explore/levels.hpp"

#include <algorithm>
#include <atomic>
#include <cassert>
#include <limits>
#include <utility>

#include "tools/sweep/crew.hpp"

namespace sim::states {

namespace {

constexpr std::size_t kLargestPiece = 128;      // states
constexpr std::size_t kPiecesOfRound = 32;      // for each worker. The more there are, the less workers wait for the last one
constexpr std::uint64_t kMostRetakenSteps = 3;  // for each new one

/// Calls `work` with each number below `count`, in so many threads.
template <class Work>
void in_parallel(std::size_t count, const Work& work) {
  if (count == 1) return work(0);
  std::atomic<std::size_t> next = 0;
  cli::run_crew(static_cast<unsigned>(count), [&](bool /*main*/) {
    for (std::size_t number = next++; number < count; number = next++) work(number);
  });
}

}  // namespace

Levels::Levels(const Plan& plan, const Effort& effort)
    : plan_(&plan), effort_(&effort), budget_(effort, tally_), workers_(std::max(effort.jobs, 1U)) {
  workers_.front() = std::make_unique<Worker>(plan, tree_, budget_, images_);
}

Levels::~Levels() = default;

bool Levels::advance() {
  if (!budget_.ask()) return false;
  // The start of all nodes is one piece, without states.
  std::vector<Piece> pieces = tree_.empty() ? std::vector<Piece>(1) : cut(shares_);
  tree_.emplace_back();
  shares_.clear();
  level_steps_ = 0;
  for (std::span<Piece> rest = pieces; !rest.empty();) {
    const std::span<Piece> round = rest.first(std::min(rest.size(), kPiecesOfRound * workers_.size()));
    rest = rest.subspan(round.size());
    expand(round);
    look_up(round);
    if (budget_.is_spent()) return false;
    for (Piece& piece : round) append(piece);
  }
  end_level();
  return true;
}

// A narrow level has small pieces, so that all workers get some.
std::vector<Piece> Levels::cut(std::span<const Share> shares) const {
  const std::size_t even = tree_.back().size() / (kPiecesOfRound * workers_.size());
  const auto size = static_cast<Number>(std::clamp<std::size_t>(even, 1, kLargestPiece));
  std::vector<Piece> out;
  Number begin = 0;
  for (const Share& share : shares) {
    while (begin < share.end) {
      const Number end = begin + std::min(size, share.end - begin);
      out.push_back({.begin = begin, .end = end, .worker = share.worker});
      begin = end;
    }
  }
  return out;
}

// A worker takes its own pieces first, because it has their parents at hand. Then it helps the others, from the far end.
void Levels::expand(std::span<Piece> round) {
  constexpr std::size_t kTaken = std::numeric_limits<std::size_t>::max();
  std::vector<std::atomic<std::size_t>> owners(round.size());
  for (std::size_t i = 0; i < round.size(); ++i) owners[i] = round[i].worker;
  in_parallel(std::min(workers_.size(), round.size()), [&](std::size_t number) {
    const auto take = [&](std::size_t i) {
      if (owners[i].exchange(kTaken) != kTaken) work_on(round[i], number);
    };
    for (std::size_t i = 0; i < round.size(); ++i) {
      if (owners[i] == number) take(i);
    }
    for (std::size_t i = round.size(); i > 0; --i) {
      if (owners[i - 1] != kTaken) take(i - 1);
    }
  });
}

void Levels::work_on(Piece& piece, std::size_t number) {
  if (budget_.is_spent()) return;
  if (!workers_[number]) {
    workers_[number] = std::make_unique<Worker>(*plan_, tree_, budget_, images_);
    workers_[number]->space().settle(reached_);
  }
  Worker& worker = *workers_[number];
  piece.worker = number;
  const auto work = [&] {
    if (tree_.size() == 1) {
      worker.begin(piece);
    } else {
      worker.expand(tree_.size() - 2, piece, keeps_level_);
    }
  };
  if (effort_->supervise) {
    effort_->supervise([&] { return run_of(*plan_, under_way(worker)); }, work);
  } else {
    work();
  }
}

void Levels::look_up(std::span<Piece> round) {
  constexpr std::size_t kWorthAThread = 2048;  // successors
  std::size_t successors = 0;
  for (const Piece& piece : round) successors += piece.successors.size();
  const std::size_t most = std::min({workers_.size(), round.size(), Visited::kShards});
  const std::size_t threads = successors < kWorthAThread ? 1 : most;
  in_parallel(threads, [&](std::size_t number) {
    Meter meter(budget_);
    for (Piece& piece : round) {
      if (!meter.may_run()) return;
      look_up(piece, number * Visited::kShards / threads, (number + 1) * Visited::kShards / threads, meter);
    }
  });
}

void Levels::look_up(Piece& piece, std::size_t first_shard, std::size_t end_shard, Meter& meter) {
  const auto is_mine = [&](const Successor& it) {
    const std::size_t shard = Visited::shard_number(it.print);
    return shard >= first_shard && shard < end_shard;
  };
  constexpr std::size_t kAhead = 16;  // so many slots are on their way from memory
  const std::span<Successor> all = piece.successors;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i + kAhead < all.size() && is_mine(all[i + kAhead]))
      visited_.shard_of(all[i + kAhead].print).prefetch(all[i + kAhead].print);
    if (!is_mine(all[i])) continue;
    Visited::Shard& shard = visited_.shard_of(all[i].print);
    // Shards fill evenly, so they all grow at about the same time.
    if (shard.growth() > 0 && !(meter.may_run() && meter.may_allocate(shard.growth()))) return;
    all[i].is_new = shard.insert(all[i].print);
  }
}

void Levels::append(Piece& piece) {
  std::deque<Edge>& level = tree_.back();
  for (const Successor& successor : piece.successors) {
    if (successor.is_new) level.push_back(successor.edge);
  }
  assert(level.size() <= std::numeric_limits<Number>::max());
  if (shares_.empty() || shares_.back().worker != piece.worker) shares_.push_back({.worker = piece.worker});
  shares_.back().end = static_cast<Number>(level.size());
  level_steps_ += piece.successors.size();
  piece.successors = std::vector<Successor>();
  if (piece.violation && !breach_) breach_ = {.parent = piece.violation->parent, .claim = piece.violation->claim};
}

void Levels::end_level() {
  const bool is_first = tree_.size() == 1;
  tally_.states += tree_.back().size();
  tally_.steps += level_steps_;
  if (!is_first && (!tree_.back().empty() || breach_)) ++tally_.depth;

  reached_ = notes().reached;
  std::uint64_t retaken = 0;
  for (const auto& worker : workers_) {
    if (!worker) continue;
    if (keeps_level_ && !is_first) worker->tracer().end_kept_level(tree_.size() - 2);
    worker->space().settle(reached_);
    retaken += worker->tracer().steps();
  }
  // A kept level saves steps, and costs what its states weigh. They are light unless a claim has memory without a hash: that is
  // copied at every step. Heavy ones are kept only when the way from the last kept level has become long.
  const std::uint64_t retaken_now = retaken - std::exchange(retaken_steps_, retaken);
  const bool is_far = retaken_now > kMostRetakenSteps * level_steps_ && !keeps_level_;
  keeps_level_ = !workers_.front()->space().has_unhashed_memory() || is_far;
}

Notes Levels::notes() const {
  Notes out;
  for (const auto& worker : workers_) {
    if (worker) out.add(worker->space().notes());
  }
  return out;
}

const std::vector<ClaimUse>& Levels::uses() const { return workers_.front()->space().uses(); }

// The edges to the state at that place in the last of so many levels.
std::vector<Edge> Levels::path_to(std::size_t levels, Number place) const {
  std::vector<Edge> out(levels);
  for (std::size_t depth = levels; depth > 0; --depth) {
    out[depth - 1] = tree_[depth - 1][place];
    place = out[depth - 1].parent;
  }
  return out;
}

std::vector<Made> Levels::made_until(const Breach& breach) const {
  return made_along(*plan_, path_to(tree_.size() - 1, static_cast<Number>(breach.parent)), &breach.claim);
}

// The run up to the handler or the claim that is running.
std::vector<Made> Levels::under_way(Worker& worker) const {
  std::size_t levels = tree_.size() - 1;
  Number parent = worker.parent();
  if (const auto retracing = worker.tracer().under_way()) {
    levels = retracing->first;
    parent = tree_[levels][retracing->second].parent;
  }
  std::vector<Made> out = made_along(*plan_, path_to(levels, parent), nullptr);
  for (Made& made : worker.space().made()) out.push_back(std::move(made));
  return out;
}

}  // namespace sim::states
