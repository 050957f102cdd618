#include "sim/shrink/outcome.hpp"

#include <algorithm>
#include <array>

#include "sim/check/assertion.hpp"
#include "sim/check/remarks.hpp"
#include "sim/core/tree.hpp"
#include "sim/fault/left_out.hpp"
#include "sim/scenario/blind_spots.hpp"
#include "sim/shrink/signature.hpp"

namespace sim::explore {

namespace {

std::vector<ClaimStatus> statuses_of(const Report& report, const std::vector<ClaimName>& claims) {
  std::vector<ClaimStatus> out(claims.size(), ClaimStatus::not_judged);
  for (const ClaimReport& claim : report.claims) {
    const auto at = std::find_if(claims.begin(), claims.end(), [&](const ClaimName& c) { return c.name == claim.name; });
    if (at != claims.end()) out[static_cast<std::size_t>(at - claims.begin())] = claim.status;
  }
  return out;
}

bool is_a_claim(const Mark& mark, const std::vector<ClaimName>& claims) {
  return std::any_of(claims.begin(), claims.end(),
                     [&](const ClaimName& c) { return c.kind == "sometimes" && c.name.ends_with("." + mark.name); });
}

Value count(std::uint64_t n) { return Value(static_cast<std::int64_t>(n)); }

/// In plain data, these letters follow the digits of the statuses.
constexpr std::array<std::pair<char, bool Outcome::*>, 4> kFlags{
    {{'u', &Outcome::unhandled}, {'s', &Outcome::starved}, {'l', &Outcome::left_out}, {'p', &Outcome::spared}}};

}  // namespace

bool Outcome::undecided() const {
  const bool gave_up = std::find(statuses.begin(), statuses.end(), ClaimStatus::undecided) != statuses.end() ||
                       std::ranges::count(assertions, ClaimStatus::undecided, &Assertion::status) > 0;
  const bool judged = std::any_of(statuses.begin(), statuses.end(), [](ClaimStatus status) {
    return status != ClaimStatus::not_judged && status != ClaimStatus::not_reached;
  });
  return !violated() && (gave_up || !judged);
}

Outcome outcome_of(const Run& run, const std::vector<ClaimName>& claims) {
  const Report report = run.report();
  const Scenario& scenario = run.scenario();
  Outcome out{.seed = report.seed,
              .digest = report.digest,
              .events = report.counters.events,
              .virtual_time = report.virtual_time,
              .claim = {},
              .message = {},
              .cause = {},
              .statuses = statuses_of(report, claims),
              .marks = {},
              .unhandled = report.counters.unhandled > 0,
              .starved = starved(scenario, report),
              .left_out = !left_out(scenario.plan, report.seed, scenario.faults_stop, scenario.node_names).empty(),
              .unpromised = report.unpromised,
              .spared = report.spared,
              .remarks = report.remarks};
  if (scenario.has(&check::SystemTraits::has_foreign_clients)) out.requests = report.clients.invoked;
  if (const ClaimReport* slowest = report.slowest(); slowest != nullptr) {
    out.slow = slowest->name;
    out.took = slowest->took;
  }
  if (const ClaimReport* violation = report.violation(); violation != nullptr) {
    out.claim = violation->name;
    out.message = violation->message;
    out.cause = signature_of(*violation->failure, scenario.node_names).cause;
  }
  for (const ClaimReport& claim : report.claims) {
    // No spec declares the assertions of programs, nor the claim with which a sim::Replayed gives up.
    const bool is_test_case = claim.name.starts_with(check::programs::kTestCasePrefix);
    const bool may_be_new =
        is_test_case || claim.name.starts_with(check::programs::kAssertionPrefix) || claim.status == ClaimStatus::undecided;
    if (may_be_new && std::ranges::count(claims, claim.name, &ClaimName::name) == 0)
      out.assertions.push_back(
          {claim.name, claim.status, is_test_case || claim.status == ClaimStatus::undecided ? claim.message : ""});
  }
  for (const Mark& mark : report.marks) {
    if (!is_a_claim(mark, claims)) out.marks.push_back(mark.name);
  }
  return out;
}

Value to_value(const Outcome& outcome) {
  std::string statuses;
  for (const ClaimStatus status : outcome.statuses) statuses += static_cast<char>('0' + static_cast<int>(status));
  for (const auto& [letter, flag] : kFlags) statuses.append(outcome.*flag ? 1 : 0, letter);
  Value::List marks(outcome.marks.begin(), outcome.marks.end());
  Value::List out{count(outcome.seed),        count(outcome.digest),  count(outcome.events), Value(outcome.virtual_time.ns),
                  Value(std::move(statuses)), Value(std::move(marks))};
  for (const std::string& text : {outcome.claim, outcome.message, outcome.cause}) {
    if (outcome.violated()) out.emplace_back(text);
  }
  const auto& [requests, attempts] = outcome.unpromised;
  if (outcome.unpromised != Unpromised{})
    out.emplace_back(Value::List{count(requests.ended), count(requests.failed), count(attempts.ended), count(attempts.failed)});
  Value rest;
  if (!outcome.slow.empty()) rest = Value::Map{{"slow", Value(outcome.slow)}, {"took", Value(outcome.took.ns)}};
  for (const auto& [name, status, message] : outcome.assertions)
    tree::append(rest, "assertions", Value::List{name, static_cast<std::int64_t>(status), message});
  if (outcome.requests > 0) tree::put(rest, "requests", count(outcome.requests));
  if (!outcome.remarks.empty()) tree::put(rest, "remarks", verdicts::remarks_value(outcome.remarks));
  if (!rest.is_nil()) out.push_back(std::move(rest));
  return Value(std::move(out));
}

Result<Outcome> outcome_from(const Value& value) {
  const Error none{"", "this is no outcome: " + value.to_json().substr(0, 80)};
  const Value::List* list = value.list();
  if (list == nullptr) return none;
  Outcome out;
  std::size_t size = list->size();
  if (size > 0 && list->back().map() != nullptr) {
    out.slow = tree::text(list->back(), "slow");
    out.took = {tree::integer(list->back(), "took")};
    out.requests = static_cast<std::uint64_t>(tree::integer(list->back(), "requests"));
    out.remarks = verdicts::remarks_from(tree::at(list->back(), "remarks"));
    for (const Value& assertion : tree::items(list->back(), "assertions")) {
      const std::int64_t status = tree::integer(assertion, "1");
      if (status < 0 || status > static_cast<std::int64_t>(ClaimStatus::undecided)) return none;
      out.assertions.push_back({tree::text(assertion, "0"), static_cast<ClaimStatus>(status), tree::text(assertion, "2")});
    }
    --size;
  }
  const bool has_requests = size == 7 || size == 10;
  if (has_requests) --size;
  if (size != 6 && size != 9) return none;
  if (has_requests) {
    const auto number = [&](const char* at) { return static_cast<std::uint64_t>(tree::integer((*list)[size], at)); };
    out.unpromised = {.requests = {number("0"), number("1")}, .attempts = {number("2"), number("3")}};
  }
  std::array<std::int64_t, 4> numbers{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if ((*list)[i].integer() == nullptr) return none;
    numbers[i] = *(*list)[i].integer();
  }
  out.seed = static_cast<std::uint64_t>(numbers[0]);
  out.digest = static_cast<std::uint64_t>(numbers[1]);
  out.events = static_cast<std::uint64_t>(numbers[2]);
  out.virtual_time = {numbers[3]};
  if ((*list)[4].text() == nullptr || (*list)[5].list() == nullptr) return none;
  for (const char c : *(*list)[4].text()) {
    const auto flag = std::find_if(kFlags.begin(), kFlags.end(), [&](const auto& one) { return one.first == c; });
    if (flag != kFlags.end()) {
      out.*flag->second = true;
      continue;
    }
    if (c < '0' || c > '0' + static_cast<char>(ClaimStatus::undecided)) return none;
    out.statuses.push_back(static_cast<ClaimStatus>(c - '0'));
  }
  for (const Value& mark : *(*list)[5].list()) {
    if (mark.text() == nullptr) return none;
    out.marks.push_back(*mark.text());
  }
  if (size == 6) return out;
  for (std::size_t i = 6; i < 9; ++i) {
    if ((*list)[i].text() == nullptr) return none;
  }
  out.claim = *(*list)[6].text();
  out.message = *(*list)[7].text();
  out.cause = *(*list)[8].text();
  return out;
}

}  // namespace sim::explore
