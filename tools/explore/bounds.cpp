#include "tools/explore/bounds.hpp"

#include <algorithm>
#include <vector>

#include "sim/core/words.hpp"

namespace sim::states {

Result<Bounds> with_bounds(Bounds bounds, const Value& stated) {
  constexpr std::int64_t kMost = 1'000'000;
  if (stated.map() == nullptr) return Error{"", "found " + stated.to_json() + R"(, expected bounds as {"crashes": 1})"};
  constexpr auto fields = Bounds::fields();
  for (const auto& member : *stated.map()) {
    const auto& [name, value] = member;
    if (name == "skip_idle" || name == "instant_self") {
      if (value != Value(true) && value != Value(false))
        return Error{name, "found " + value.to_json() + ", expected true or false"};
      (name == "skip_idle" ? bounds.skip_idle : bounds.instant_self) = value == Value(true);
      continue;
    }
    const auto* field =
        std::find_if(fields.begin(), fields.end(), [&](const Bounds::Field& it) { return it.name == member.first; });
    if (field == fields.end()) {
      std::vector<std::string> names{"skip_idle", "instant_self"};
      for (const Bounds::Field& known : fields) names.emplace_back(known.name);
      return Error{name, "unknown bound, " + expected_one_of(name, names)};
    }
    const std::int64_t least = name == "choices" ? 1 : 0;
    const bool counted = value.integer() != nullptr && *value.integer() >= least && *value.integer() <= kMost;
    if (!counted && value != Value("any"))
      return Error{name,
                   "found " + value.to_json() + ", expected a number from " + std::to_string(least) + " to 1000000, or \"any\""};
    bounds.*field->member = counted ? static_cast<std::uint32_t>(*value.integer()) : kAny;
  }
  return bounds;
}

Value to_value(const Bounds& bounds) {
  Value::Map out;
  for (const Bounds::Field& field : Bounds::fields()) {
    const std::uint32_t most = bounds.*field.member;
    out.emplace_back(field.name, most == kAny ? Value("any") : Value(std::int64_t{most}));
  }
  out.emplace_back("skip_idle", bounds.skip_idle);
  out.emplace_back("instant_self", bounds.instant_self);
  return out;
}

}  // namespace sim::states
