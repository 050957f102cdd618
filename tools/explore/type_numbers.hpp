// TypeNumbers: tells types with one short name apart, so that equal digests mean equal states.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "sim/core/payload.hpp"
#include "tools/explore/plan.hpp"

namespace sim::states {

/// All workers must agree on the numbers, whatever they meet first. So the numbers come from the plan, and a new namesake is a
/// lesson.
class TypeNumbers final : public Namesakes {
 public:
  TypeNumbers(const Plan& plan, Notes& notes) : plan_(&plan), notes_(&notes) {}

  std::uint64_t number_of(const PayloadType& type) override {
    const auto [known, fresh] = numbers_.try_emplace(&type, 0);
    if (!fresh) return known->second;
    notes_->types.insert(&type);
    for (const PayloadType* other : plan_->lessons.namesakes) {
      if (other == &type) break;
      if (other->name == type.name) ++known->second;
    }
    return known->second;
  }

 private:
  const Plan* plan_;
  Notes* notes_;
  std::unordered_map<const PayloadType*, std::uint64_t> numbers_;
};

}  // namespace sim::states
