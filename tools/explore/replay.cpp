#include "tools/explore/replay.hpp"

#include <algorithm>
#include <utility>

namespace sim::states {

namespace {

/// Other claims could end the run earlier, because its times mean nothing.
Scenario scenario_for(const Scenario& scenario, Value::List claims) {
  Value::Map members = *scenario.source.map();
  std::erase_if(members, [](const auto& member) {
    const std::string& key = member.first;
    return key == "faults" || key == "nemesis" || key == "core" || key == "checks" || key == "requires" || key == "expect" ||
           key == "promises" || key == "within";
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

}  // namespace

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
