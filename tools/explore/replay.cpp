#include "tools/explore/replay.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace sim::states {

namespace {

/// Other claims could end the run earlier, because its times mean nothing.
Scenario scenario_for(const Scenario& scenario, Value::List claims) {
  Value::Map members = *scenario.source.map();
  std::erase_if(members, [](const auto& member) {
    const std::string& key = member.first;
    return key == "faults" || key == "captions" || key == "nemesis" || key == "core" || key == "checks" || key == "requires" ||
           key == "expect" || key == "promises" || key == "within";
  });
  const Value without = members;
  members.emplace_back("checks", std::move(claims));
  Loaded loaded = load_scenario(Value(std::move(members)), *scenario.registry);
  if (!loaded.scenario) loaded = load_scenario(without, *scenario.registry);  // no spec declares the claim
  return loaded.scenario.value_or(scenario);
}

Value::List asked_claims(const Plan& plan) {
  const Space space(plan);
  Value::List out;
  for (const ClaimUse& use : space.uses()) {
    if (use.how != ClaimUse::How::unchecked) out.emplace_back(use.name);
  }
  return out;
}

/// Whether the run has another message or timer with the digest of this one.
bool may_be_mistaken(std::span<const Made> all, const Made& one) {
  const auto is_namesake = [&](const auto& other) { return other.what.digest() == one.move.what && other.what != one.what; };
  return std::any_of(all.begin(), all.end(), [&](const Made& it) {
    return std::any_of(it.sent.begin(), it.sent.end(), is_namesake) || std::any_of(it.timers.begin(), it.timers.end(), is_namesake);
  });
}

/// Takes one step: to that branch of an action or, if there is a claim, the first one that violates it.
class Follower final : public Space::Visitor {
 public:
  Follower(const Space& space, Number branch, const std::string* claim) : space_(&space), branch_(branch), claim_(claim) {}

  void reach(std::uint64_t /*print*/, Words words, const SharedRecall& later) override {
    const Number branch = reached_++;
    if (claim_ != nullptr || branch != branch_) return;
    moves = space_->made();
    state.assign(words.begin(), words.end());
    recall = later;
  }
  void violate(const std::string& claim) override {
    if (claim_ != nullptr && claim == *claim_ && !moves) moves = space_->made();
  }
  bool wants_more(std::size_t /*words*/) override { return !moves; }

  std::optional<std::vector<Made>> moves;
  std::vector<Number> state;
  SharedRecall recall;

 private:
  const Space* space_;
  Number branch_;
  const std::string* claim_;
  Number reached_ = 0;
};

}  // namespace

std::vector<Made> made_along(const Plan& plan, std::span<const Edge> path, const std::string* claim) {
  Space space(plan);
  std::vector<Made> out;
  std::vector<Number> state;
  SharedRecall recall;
  const std::size_t steps = path.size() + (claim == nullptr ? 0 : 1);
  for (std::size_t i = 0; i < steps; ++i) {
    const bool violates = i == path.size();
    Follower step = violates ? Follower(space, 0, claim) : Follower(space, path[i].branch, nullptr);
    if (i == 0) {
      space.begin(step);
    } else if (violates) {
      space.expand(state, recall, step);
    } else {
      space.take(state, recall, path[i].action, step);
    }
    if (!step.moves) return {};
    out.insert(out.end(), step.moves->begin(), step.moves->end());
    state = std::move(step.state);
    recall = std::move(step.recall);
  }
  return out;
}

std::vector<search::Move> moves_of(const Plan& plan, std::span<const Made> made) {
  std::vector<search::Move> out;
  for (const Made& it : made) {
    search::Move move = it.move;
    if (it.what && may_be_mistaken(made, it)) {
      const Run run(*plan.scenario, plan.seed);
      World world = run.world();
      world.follow(out);
      while (world.step()) {
      }
      const std::vector<Payload> meant = world.meant_by(move);
      move.namesake = static_cast<std::uint32_t>(std::find(meant.begin(), meant.end(), it.what) - meant.begin());
    }
    out.push_back(std::move(move));
  }
  return out;
}

Counterexample run_of(const Plan& plan, std::span<const Made> made, const std::string& claim) {
  return {.scenario = scenario_for(*plan.scenario, claim.empty() ? asked_claims(plan) : Value::List{Value(claim)}),
          .decisions = {.moves = moves_of(plan, made)},
          .claim = claim};
}

}  // namespace sim::states
