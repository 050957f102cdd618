#include "tools/explore/levels.hpp"

#include <algorithm>
#include <utility>

#include "tools/sweep/crew.hpp"

namespace sim::states {

namespace {

constexpr std::size_t kStatesToShare = 256;  // for each worker
constexpr std::size_t kStatesBetweenLooks = 1024;

/// Takes the first step that ends as wanted: in the state with that print or, for print 0, in a violation of that claim.
class Follower final : public Space::Visitor {
 public:
  Follower(const Space& space, std::uint64_t print, const std::string& claim) : space_(&space), print_(print), claim_(&claim) {}

  void reach(std::uint64_t print, Words words, const SharedRecall& later) override {
    if (print != print_ || moves) return;
    moves = space_->moves();
    state.assign(words.begin(), words.end());
    recall = later;
  }
  void violate(const std::string& claim) override {
    if (print_ == 0 && claim == *claim_ && !moves) moves = space_->moves();
  }

  std::optional<std::vector<search::Move>> moves;
  std::vector<Number> state;
  SharedRecall recall;

 private:
  const Space* space_;
  std::uint64_t print_;
  const std::string* claim_;
};

}  // namespace

/// The states of one level.
struct Frontier {
  struct Entry {
    std::uint64_t print = 0;
    std::uint64_t parent = 0;
    std::size_t begin = 0;  // in `words`
    std::size_t size = 0;
    SharedRecall recall;
  };
  std::vector<Entry> entries;
  std::vector<Number> words;

  Words state(const Entry& entry) const { return Words(words).subspan(entry.begin, entry.size); }
};

class Levels::Worker final : public Space::Visitor {
 public:
  Worker(const Plan& plan, const PrintTable& seen) : space(plan), seen_(&seen) {}

  /// Fills `next`. `go_on` is asked now and then.
  template <class GoOn>
  void expand(bool first, const GoOn& go_on) {
    steps = 0;
    if (first) space.begin(*this);
    for (std::size_t i = 0; i < frontier.entries.size() && (i % kStatesBetweenLooks != 0 || go_on()); ++i) {
      const Frontier::Entry& entry = frontier.entries[i];
      parent_ = entry.print;
      space.expand(frontier.state(entry), entry.recall, *this);
    }
    places_ = {};
    frontier = {};
  }

  void reach(std::uint64_t print, Words state, const SharedRecall& recall) override {
    ++steps;
    if (print == parent_ || seen_->find(print) != nullptr) return;
    const auto [place, fresh] = places_.add(print, next.entries.size());
    if (fresh) {
      next.entries.push_back({print, parent_, next.words.size(), state.size(), recall});
      next.words.insert(next.words.end(), state.begin(), state.end());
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
  const PrintTable* seen_;
  PrintTable places_;  // in `next`
  std::uint64_t parent_ = 0;
};

Levels::Levels(const Plan& plan, const Effort& effort) : plan_(&plan), effort_(&effort) {
  for (unsigned i = 0; i < std::max(effort.jobs, 1U); ++i) workers_.push_back(std::make_unique<Worker>(plan, parents_));
}

Levels::~Levels() = default;

bool Levels::advance() {
  std::atomic<std::size_t> taken = 0;
  const auto work = [&](bool main) {
    const auto go_on = [&] {
      if (main && effort_->go_on && !effort_->go_on(tally_)) stopped_ = true;
      return !stopped_;
    };
    for (std::size_t i = taken++; i < workers_.size(); i = taken++) workers_[i]->expand(!begun_, go_on);
  };
  if (shared_out_) {
    cli::run_crew(static_cast<unsigned>(workers_.size()), work);
  } else {
    work(true);
  }
  if (stopped_) return false;
  merge();
  return true;
}

void Levels::merge() {
  const std::size_t before = parents_.size();
  for (const auto& worker : workers_) {
    if (shared_out_ || worker == workers_.front()) tally_.steps += worker->steps;
    for (const Frontier::Entry& entry : worker->next.entries) {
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
}

bool Levels::exhausted() const {
  return begun_ &&
         std::all_of(workers_.begin(), workers_.end(), [](const auto& worker) { return worker->frontier.entries.empty(); });
}

Notes Levels::notes() const {
  Notes out;
  for (const auto& worker : workers_) {
    const Notes& own = worker->space.notes();
    out.lessons.clocked.insert(own.lessons.clocked.begin(), own.lessons.clocked.end());
    out.lessons.unchecked.insert(own.lessons.unchecked.begin(), own.lessons.unchecked.end());
    out.reached.insert(own.reached.begin(), own.reached.end());
    out.drawn.insert(own.drawn.begin(), own.drawn.end());
    out.refused.insert(own.refused.begin(), own.refused.end());
    for (const auto& [name, options] : own.wide) out.wide[name] = std::max(out.wide[name], options);
  }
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

std::vector<search::Move> Levels::moves_to(const Breach& breach) const {
  std::vector<std::uint64_t> path{0};
  for (std::uint64_t print = breach.parent; print != 0; print = *parents_.find(print)) path.push_back(print);
  Space space(*plan_);
  space.keep_moves();
  std::vector<search::Move> out;
  std::vector<Number> state;
  SharedRecall recall;
  for (auto print = path.rbegin(); print != path.rend(); ++print) {
    Follower step(space, *print, breach.claim);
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
