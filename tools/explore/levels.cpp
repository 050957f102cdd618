#include "tools/explore/levels.hpp"

#include <algorithm>
#include <atomic>
#include <cassert>
#include <limits>
#include <utility>

#include "tools/sweep/crew.hpp"

namespace sim::states {

namespace {

constexpr std::size_t kLargestPiece = 128;  // states
constexpr std::size_t kFewestPieces = 32;   // of a level, for each worker
constexpr std::uint64_t kWordsOfLightState = 256;
constexpr std::uint64_t kMostRetakenSteps = 4;  // for each new one

/// Workers wait for each other twice in a round, so theirs are long. That of a single one fits into the processor's cache.
std::size_t pieces_of_round(std::size_t workers) { return workers == 1 ? 4 : 256 * workers; }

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
  const std::vector<Share> todo = tree_.empty() ? std::vector<Share>(1) : cut(shares_);
  tree_.emplace_back();
  shares_.clear();
  level_steps_ = 0;
  level_words_ = 0;
  for (std::span<const Share> rest = todo; !rest.empty();) {
    const std::span<Piece> round = begin_round(rest);
    rest = rest.subspan(round.size());
    expand(round);
    look_up(round);
    for (Piece& piece : round) {
      if (!budget_.is_spent()) append(piece);
    }
    if (budget_.is_spent()) return false;
    if (keeps_level_) forget_before(round.back().end);
  }
  end_level();
  return true;
}

// A narrow level has small pieces, so that all workers get some.
std::vector<Levels::Share> Levels::cut(std::span<const Share> shares) const {
  const std::size_t even = tree_.back().size() / (kFewestPieces * workers_.size());
  const auto size = static_cast<Number>(std::clamp<std::size_t>(even, 1, kLargestPiece));
  std::vector<Share> out;
  for (const Share& share : shares) {
    for (Number begin = share.begin; begin < share.end; begin = out.back().end)
      out.push_back({.begin = begin, .end = begin + std::min(size, share.end - begin), .worker = share.worker});
  }
  return out;
}

// Empty pieces for the first of these shares.
std::span<Piece> Levels::begin_round(std::span<const Share> shares) {
  const std::size_t count = std::min(shares.size(), pieces_of_round(workers_.size()));
  if (pieces_.size() < count) pieces_.resize(count);
  for (std::size_t i = 0; i < count; ++i) {
    pieces_[i].begin = shares[i].begin;
    pieces_[i].end = shares[i].end;
    pieces_[i].worker = shares[i].worker;
  }
  return std::span(pieces_).first(count);
}

// A worker takes its own pieces first, because it may have their states at hand. Then it helps the others, from the far end.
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
  std::size_t ahead = 0;
  for (std::size_t i = 0; i < all.size(); ++i) {
    for (; ahead < std::min(i + kAhead, all.size()); ++ahead) {
      if (is_mine(all[ahead])) visited_.shard_of(all[ahead].print).prefetch(all[ahead].print);
    }
    if (!is_mine(all[i])) continue;
    Visited::Shard& shard = visited_.shard_of(all[i].print);
    // Shards fill evenly, so they all grow at about the same time.
    if (shard.growth() > 0 && !(meter.may_run() && meter.may_allocate(shard.growth()))) return;
    all[i].is_new = shard.insert(all[i].print);
  }
}

// It leaves the piece empty.
void Levels::append(Piece& piece) {
  std::deque<Edge>& level = tree_.back();
  Tracer& finder = workers_[piece.worker]->tracer();
  assert(level.size() + piece.successors.size() <= std::numeric_limits<Number>::max());
  auto place = static_cast<Number>(level.size());
  if (shares_.empty() || shares_.back().worker != piece.worker) shares_.push_back({.begin = place, .worker = piece.worker});
  for (std::size_t i = 0; i < piece.successors.size(); ++i) {
    if (!piece.successors[i].is_new) continue;
    level.push_back(piece.successors[i].edge);
    if (keeps_level_) finder.keep(place, piece.states[i]);
    ++place;
  }
  shares_.back().end = place;
  level_steps_ += piece.steps;
  level_words_ += piece.words;
  if (piece.violation && !breach_) breach_ = {.parent = piece.violation->parent, .claim = piece.violation->claim};
  piece.successors.clear();
  piece.states.clear();
  piece.steps = 0;
  piece.words = 0;
  piece.violation.reset();
}

// While the next level is kept, no path needs the states that have been expanded.
void Levels::forget_before(Number place) {
  for (const auto& worker : workers_) {
    if (worker) worker->tracer().forget(tree_.size() - 2, place);
  }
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
    if (keeps_level_) worker->tracer().end_kept_level(tree_.size() - 1);
    worker->space().settle(reached_);
    retaken += worker->tracer().steps();
  }
  // A kept level saves steps, and costs what its states weigh. They are heavy if they are long, or if a claim has memory without a
  // hash, which no two states share. Heavy ones are kept only when the way from the last kept level has become long.
  const bool is_light = level_words_ <= kWordsOfLightState * level_steps_ && !workers_.front()->space().has_unhashed_memory();
  const bool is_far = !keeps_level_ && retaken - retaken_steps_ > kMostRetakenSteps * level_steps_;
  keeps_level_ = is_light || is_far;
  retaken_steps_ = retaken;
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
