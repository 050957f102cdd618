#include "tools/drill/observation.hpp"

#include "sim/core/tree.hpp"

namespace sim::drill {

Value mistake_value(const Error& error) { return Value::Map{{"mistake", error.what}, {"where", error.where}}; }

std::optional<Error> mistake_in(const Value& observation, const std::string& variant) {
  if (!tree::has(observation, "mistake")) return std::nullopt;
  return in_trial(variant, {.where = tree::text(observation, "where"), .what = tree::text(observation, "mistake")});
}

Error in_trial(const std::string& variant, const Error& error) {
  return {"in the trial " + variant + (error.where.empty() ? "" : ": " + error.where), error.what};
}

Value claims_value(const std::vector<ClaimReport>& claims) {
  Value::List out;
  for (const ClaimReport& claim : claims) {
    out.emplace_back(Value::Map{{"name", claim.name},
                                {"kind", claim.kind},
                                {"status", static_cast<std::int64_t>(claim.status)},
                                {"message", claim.message},
                                {"at", claim.at.ns},
                                {"event", static_cast<std::int64_t>(claim.event)},
                                {"node", claim.node}});
  }
  return out;
}

std::vector<ClaimReport> claims_at(const Value& observation, std::string_view path) {
  std::vector<ClaimReport> out;
  for (const Value& it : tree::items(observation, path)) {
    out.push_back({.name = tree::text(it, "name"),
                   .kind = tree::text(it, "kind"),
                   .status = static_cast<ClaimStatus>(tree::integer(it, "status")),
                   .message = tree::text(it, "message"),
                   .at = Time{tree::integer(it, "at")},
                   .event = static_cast<EventId>(tree::integer(it, "event")),
                   .node = tree::text(it, "node")});
  }
  return out;
}

}  // namespace sim::drill
