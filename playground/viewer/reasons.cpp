#include "playground/viewer/reasons.hpp"

#include <emscripten.h>

#include <functional>
#include <map>

#include "playground/page.hpp"
#include "playground/viewer/recipe.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/bundle.hpp"
#include "viz/panels/inquiry.hpp"

namespace playground {

namespace {

using sim::Value;
using sim::explore::Reasons;
using sim::explore::Risk;
using sim::explore::Turn;

// Only what sim::explore::tell() reads is sent.

Value signed_value(std::uint64_t number) { return static_cast<std::int64_t>(number); }
std::uint64_t unsigned_in(const Value& map, std::string_view key) {
  return static_cast<std::uint64_t>(sim::tree::integer(map, key));
}

Value value_of(const Risk& risk) {
  return Value::Map{{"event", signed_value(risk.event)},
                    {"at", risk.at.ns},
                    {"failed", signed_value(risk.failed)},
                    {"tried", signed_value(risk.tried)}};
}

Risk risk_of(const Value& map) {
  return {.event = unsigned_in(map, "event"),
          .at = {sim::tree::integer(map, "at")},
          .failed = unsigned_in(map, "failed"),
          .tried = unsigned_in(map, "tried")};
}

Value value_of(const Turn& turn) {
  return Value::Map{{"event", signed_value(index(turn.event))}, {"before", value_of(turn.before)}, {"after", value_of(turn.after)}};
}

Turn turn_of(const Value& map) {
  return {.event = sim::EventId{unsigned_in(map, "event")},
          .before = risk_of(sim::tree::at(map, "before")),
          .after = risk_of(sim::tree::at(map, "after"))};
}

Value value_of(const Reasons& reasons) {
  Value::List curve;
  for (const Risk& risk : reasons.curve) curve.push_back(value_of(risk));
  Value::List turns;
  for (const Turn& turn : reasons.turns) turns.push_back(value_of(turn));
  return Value::Map{{"event", signed_value(index(reasons.violation.event))},
                    {"at", reasons.violation.at.ns},
                    {"curve", std::move(curve)},
                    {"turns", std::move(turns)},
                    {"fault", reasons.fault ? value_of(*reasons.fault) : Value()}};
}

std::optional<Reasons> reasons_of(std::string_view text) {
  const auto map = sim::parse_json(text);
  if (!map || map->map() == nullptr) return std::nullopt;
  Reasons out;
  out.violation.event = sim::EventId{unsigned_in(*map, "event")};
  out.violation.at = {sim::tree::integer(*map, "at")};
  for (const Value& risk : sim::tree::items(*map, "curve")) out.curve.push_back(risk_of(risk));
  for (const Value& turn : sim::tree::items(*map, "turns")) out.turns.push_back(turn_of(turn));
  if (const Value& fault = sim::tree::at(*map, "fault"); !fault.is_nil()) out.fault = turn_of(fault);
  return out;
}

struct OpenInquiry {
  const viz::Inquiry* owner;
  std::function<void(std::string_view)> answer;
};

/// By the number of the question. The page counts them too, from 0.
std::map<int, OpenInquiry> g_open_inquiries;
int g_questions = 0;

}  // namespace

sim::cli::Exit send_reasons(const std::string& path, const sim::Registry& registry) {
  const auto opened = sim::cli::open_bundle(path, registry);
  if (!opened) return sim::cli::Exit::usage;
  const auto reasons = sim::explore::glance({opened->scenario, opened->bundle.seed, opened->decisions});
  const std::string text = (reasons ? value_of(*reasons) : Value()).to_json();
  page_send("reasons", text.data(), text.size());
  return sim::cli::Exit::ok;
}

/// The answer to a question. If the other worker has failed, the text is empty.
extern "C" EMSCRIPTEN_KEEPALIVE void viewer_reasons(int question, const char* text) {
  const auto asked = g_open_inquiries.find(question);
  if (asked != g_open_inquiries.end()) asked->second.answer(text);  // else its fork is closed
}

}  // namespace playground

namespace viz {

Inquiry::Inquiry(const Wish& wish) : of_{*wish.scenario, wish.seed, wish.decisions} {
  const auto answer = [this](std::string_view text) {
    found_ = playground::reasons_of(text);
    over_ = true;
  };
  playground::g_open_inquiries.emplace(playground::g_questions, playground::OpenInquiry{this, answer});
  ++playground::g_questions;
  const std::string recipe = playground::recipe_of(of_.scenario, of_.seed, of_.decisions).to_json();
  page_send("question", recipe.data(), recipe.size());
}

Inquiry::~Inquiry() {
  std::erase_if(playground::g_open_inquiries, [this](const auto& open) { return open.second.owner == this; });
}

// It cannot wait here. The frames ask only when it is over.
const std::optional<sim::explore::Reasons>& Inquiry::reasons() { return found_; }

}  // namespace viz
