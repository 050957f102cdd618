#include "tools/explore/levels.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "tools/sweep/crew.hpp"

namespace sim::states {

namespace {

constexpr std::size_t kStatesToShare = 256;  // for each worker
// The limits are looked at by the work that was done, because one state may have a million steps of a megabyte each.
constexpr std::size_t kWordsBetweenLooks = std::size_t{1} << 18U;
constexpr std::size_t kWordsOfMove = 64;  // what a move costs apart from the copy of its state
constexpr std::size_t kWordsOfChunk = std::size_t{1} << 16U;

/// Takes the first step that ends as wanted: in the state with that print or, for print 0, in a violation of that claim.
class Follower final : public Space::Visitor {
 public:
  Follower(const Space& space, std::uint64_t print, const std::string* claim) : space_(&space), print_(print), claim_(claim) {}

  void reach(std::uint64_t print, Words words, const SharedRecall& later) override {
    if (print != print_ || moves) return;
    moves = space_->made();
    state.assign(words.begin(), words.end());
    recall = later;
  }
  void violate(const std::string& claim) override {
    if (print_ == 0 && claim == *claim_ && !moves) moves = space_->made();
  }
  bool wants_more(std::size_t) override { return !moves; }

  std::optional<std::vector<Made>> moves;
  std::vector<Number> state;
  SharedRecall recall;

 private:
  const Space* space_;
  std::uint64_t print_;
  const std::string* claim_;
};

}  // namespace

/// The states of one level. It grows in pieces: a vector that doubles would leap over the limit of memory.
struct Frontier {
  struct Entry {
    std::uint64_t print = 0;
    std::uint64_t parent = 0;
    Words state;  // in `chunks`
    SharedRecall recall;
  };
  std::deque<Entry> entries;
  std::vector<std::vector<Number>> chunks;

  Words keep(Words state) {
    if (chunks.empty() || chunks.back().capacity() - chunks.back().size() < state.size())
      chunks.emplace_back().reserve(std::max(kWordsOfChunk, state.size()));
    std::vector<Number>& chunk = chunks.back();
    chunk.insert(chunk.end(), state.begin(), state.end());
    return Words(chunk).last(state.size());
  }
};

class Levels::Worker final : public Space::Visitor {
 public:
  explicit Worker(Levels& levels) : space(*levels.plan_), levels_(&levels) {}

  /// Fills `next`.
  void expand(bool first) {
    steps = 0;
    words_ = kWordsBetweenLooks;
    if (first) space.begin(*this);
    for (const Frontier::Entry& entry : frontier.entries) {
      if (!wants_more(entry.state.size())) break;
      parent_ = entry.print;
      space.expand(entry.state, entry.recall, *this);
    }
    places_ = {};
    frontier = {};
  }
  /// The run up to the handler or the claim that is running.
  std::vector<Made> under_way() const {
    std::vector<Made> out = levels_->made_until(parent_, nullptr);
    for (Made& made : space.made()) out.push_back(std::move(made));
    return out;
  }

  bool wants_more(std::size_t words) override {
    words_ += words + kWordsOfMove;
    if (words_ < kWordsBetweenLooks) return !levels_->stopped_.load(std::memory_order_relaxed);
    words_ = 0;
    return levels_->goes_on(0);
  }
  void reach(std::uint64_t print, Words state, const SharedRecall& recall) override {
    ++steps;
    if (print == parent_ || levels_->parents_.find(print) != nullptr) return;
    if (places_.growth() > 0 && !levels_->goes_on(places_.growth())) return;
    const auto [place, fresh] = places_.add(print, next.entries.size());
    if (fresh) {
      next.entries.push_back({print, parent_, next.keep(state), recall});
    } else if (Frontier::Entry& known = next.entries[place]; parent_ < known.parent) {
      known.parent = parent_;
      known.recall = recall;
    }
  }
  void violate(const std::string& claim) override {
    if (!breach || parent_ < breach->parent) breach = {parent_, claim};
  }

  Space space;
  Frontier frontier;
  Frontier next;
  std::optional<Breach> breach;
  std::uint64_t steps = 0;

 private:
  Levels* levels_;
  std::size_t words_ = 0;  // since the last look at the limits
  PrintTable places_;      // in `next`
  std::uint64_t parent_ = 0;
};

Levels::Levels(const Plan& plan, const Effort& effort) : plan_(&plan), effort_(&effort) {
  for (unsigned i = 0; i < std::max(effort.jobs, 1U); ++i) workers_.push_back(std::make_unique<Worker>(*this));
}

Levels::~Levels() = default;

// Any worker asks, because the first one may be done with its share long before the others.
bool Levels::goes_on(std::size_t allocates) {
  const std::scoped_lock lock(asking_);
  if (stopped_ || !effort_->go_on) return !stopped_;
  Tally tally = tally_;
  tally.allocates = allocates;
  stopped_ = !effort_->go_on(tally);
  return !stopped_;
}

bool Levels::advance() {
  std::atomic<std::size_t> taken = 0;
  const auto work = [&](bool /*main*/) {
    for (std::size_t i = taken++; i < workers_.size(); i = taken++) {
      Worker& worker = *workers_[i];
      const auto expand = [&] { worker.expand(!begun_); };
      if (effort_->supervise) {
        effort_->supervise([&] { return run_of(*plan_, worker.under_way()); }, expand);
      } else {
        expand();
      }
    }
  };
  if (shared_out_) {
    cli::run_crew(static_cast<unsigned>(workers_.size()), work);
  } else {
    work(true);
  }
  return !stopped_ && merge();
}

bool Levels::merge() {
  const std::size_t before = parents_.size();
  for (const auto& worker : workers_) {
    if (shared_out_ || worker == workers_.front()) tally_.steps += worker->steps;
    for (const Frontier::Entry& entry : worker->next.entries) {
      if (parents_.growth() > 0 && !goes_on(parents_.growth())) return false;
      std::uint64_t& parent = parents_.add(entry.print, entry.parent).first;
      parent = std::min(parent, entry.parent);
    }
  }
  const bool shares_now = !shared_out_ && workers_.size() > 1 && parents_.size() - before >= kStatesToShare * workers_.size();
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    Frontier& own = workers_[i]->frontier = std::exchange(workers_[i]->next, {});
    if (shared_out_) std::erase_if(own.entries, [&](const Frontier::Entry& it) { return *parents_.find(it.print) != it.parent; });
    if (shares_now) std::erase_if(own.entries, [&](const Frontier::Entry& it) { return (it.print >> 32U) % workers_.size() != i; });
  }
  shared_out_ = shared_out_ || shares_now;
  tally_.states = parents_.size();
  if (std::exchange(begun_, true) && (parents_.size() > before || breach())) ++tally_.depth;
  return true;
}

bool Levels::exhausted() const {
  return begun_ &&
         std::all_of(workers_.begin(), workers_.end(), [](const auto& worker) { return worker->frontier.entries.empty(); });
}

Notes Levels::notes() const {
  Notes out;
  for (const auto& worker : workers_) out.add(worker->space.notes());
  return out;
}

const std::vector<ClaimUse>& Levels::uses() const { return workers_.front()->space.uses(); }

std::optional<Levels::Breach> Levels::breach() const {
  std::optional<Breach> out;
  for (const auto& worker : workers_) {
    if (worker->breach && (!out || worker->breach->parent < out->parent)) out = worker->breach;
  }
  return out;
}

std::vector<Made> Levels::made_until(const Breach& breach) const { return made_until(breach.parent, &breach.claim); }

// The moves to the state with that print, and then those of a step that violates the claim, if there is one.
std::vector<Made> Levels::made_until(std::uint64_t last, const std::string* claim) const {
  std::vector<std::uint64_t> path;
  if (claim != nullptr) path.push_back(0);
  for (std::uint64_t print = last; print != 0; print = *parents_.find(print)) path.push_back(print);
  Space space(*plan_);
  std::vector<Made> out;
  std::vector<Number> state;
  SharedRecall recall;
  for (auto print = path.rbegin(); print != path.rend(); ++print) {
    Follower step(space, *print, claim);
    if (print == path.rbegin()) {
      space.begin(step);
    } else {
      space.expand(state, recall, step);
    }
    if (!step.moves) return {};  // the code is not a function of the described state
    out.insert(out.end(), step.moves->begin(), step.moves->end());
    state = std::move(step.state);
    recall = std::move(step.recall);
  }
  return out;
}

}  // namespace sim::states
