// Porcupine's Operation as Go's encoding/json writes it, with the input and output of its key-value model:
//   {"ClientId": 0, "Input": {"Op": 1, "Key": "x", "Value": "a"}, "Call": 10, "Output": {"Value": ""}, "Return": 20}
// Input and Output are the user's own types. So anything else in them is refused.
#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <vector>

#include "sim/history/formats/events.hpp"
#include "sim/history/formats/items.hpp"

namespace sim::check::formats {

namespace {

// "ClientId", "clientID" and "client_id" are the same name.
std::string folded(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (c != '_') out += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return out;
}

// The member with that folded name. Nil if there is none.
Value go_field(const Value& object, std::string_view name) {
  if (object.map() == nullptr) return {};
  const auto at = std::find_if(object.map()->begin(), object.map()->end(), [&](const auto& m) { return folded(m.first) == name; });
  return at == object.map()->end() ? Value() : at->second;
}

bool has_only(const Value& object, std::initializer_list<std::string_view> names) {
  return object.map() == nullptr || std::all_of(object.map()->begin(), object.map()->end(), [&](const auto& member) {
           return std::find(names.begin(), names.end(), folded(member.first)) != names.end();
         });
}

class PorcupineEvents final : public EventReader {
 public:
  explicit PorcupineEvents(Window& window) : items_(window, Syntax::json, Layout::free, Spelling::plain) {}

  Result<bool> next(Event& out) override {
    if (!std::exchange(read_, true)) {
      if (auto all = read_all(); !all.ok()) return all;
    }
    if (next_ == ends_.size()) return false;
    const End& end = ends_[next_++];
    Call& call = calls_[end.call];
    if (end.returns) {
      busy_.erase(call.event.process);
      call.event.type = EventType::ok;
      call.event.value = std::move(call.output);
    } else if (!call.has_client || !busy_.insert(call.event.process).second) {
      // Intervals are closed, so two operations of one client may touch.
      call.event.process = kFirstUnnamed + static_cast<std::int64_t>(end.call);
    }
    out = call.event;
    return true;
  }

  const Dialect& dialect() const override { return dialect_; }

 private:
  struct Call {
    Event event;
    Value output;
    bool has_client = false;
  };
  struct End {
    std::int64_t time = 0;
    bool returns = false;
    std::size_t call = 0;
  };

  Result<bool> read_all() {
    for (Value object;;) {
      auto more = items_.next(object);
      if (!more.ok()) return more;
      if (!*more) break;
      if (const std::string wrong = take(object); !wrong.empty()) return items_.error(wrong);
    }
    const auto order = [](const End& end) { return std::tuple(end.time, end.returns, end.call); };
    std::sort(ends_.begin(), ends_.end(), [&](const End& a, const End& b) { return order(a) < order(b); });
    return true;
  }

  std::string take(const Value& object) {
    const Value called = go_field(object, "call");
    const Value returned = go_field(object, "return");
    if (called.integer() == nullptr || (returned.integer() == nullptr && !returned.is_nil())) {
      return R"(an operation of Porcupine should have integers as "Call" and "Return")";
    }
    if (!returned.is_nil() && *returned.integer() < *called.integer()) return R"(the "Return" is before the "Call")";
    const Value input = go_field(object, "input");
    const Value output = go_field(object, "output");
    const Value key = go_field(input, "key");
    Call call;
    call.event.f = function_of(go_field(input, "op"));
    if (call.event.f.empty() || key.is_nil() || !has_only(input, {"op", "key", "value"}) || !has_only(output, {"value"})) {
      return R"(these are Porcupine's operations, but not of its key-value model, whose "Input" has "Op" (0 get, 1 put, 2 append), )"
             R"("Key" and "Value", and whose "Output" has "Value". Convert them: write a line with "process", "type": "invoke", "f" )"
             R"(and "value" for each "Call", one with "type": "ok" for each "Return", and sort the lines by these times)";
    }
    call.event.key = key.text() != nullptr ? *key.text() : key.to_json();
    call.event.line = items_.line();
    call.event.column = items_.column();
    if (call.event.f != "get") call.event.value = go_field(input, "value");
    call.output = output.map() != nullptr ? go_field(output, "value") : output;
    const Value client = go_field(object, "clientid");
    call.has_client = client.integer() != nullptr;
    if (call.has_client) call.event.process = *client.integer();
    ends_.push_back({.time = *called.integer(), .call = calls_.size()});
    if (!returned.is_nil()) ends_.push_back({.time = *returned.integer(), .returns = true, .call = calls_.size()});
    calls_.push_back(std::move(call));
    return {};
  }

  // Empty if it is none of the model's.
  std::string function_of(const Value& op) {
    constexpr std::array<std::string_view, 3> kNames{"get", "put", "append"};
    for (std::size_t i = 0; i < kNames.size(); ++i) {
      const bool numbered = op == Value(static_cast<std::int64_t>(i));
      if (numbered && dialect_.assumed.empty()) {
        dialect_.assumed.emplace_back(R"("Op" 0 is get, 1 put and 2 append, as in Porcupine's key-value model)");
      }
      if (numbered || (op.text() != nullptr && folded(*op.text()) == kNames[i])) return std::string(kNames[i]);
    }
    return {};
  }

  Items items_;
  Dialect dialect_;
  bool read_ = false;
  std::vector<Call> calls_;
  std::vector<End> ends_;
  std::size_t next_ = 0;
  std::set<std::int64_t> busy_;  // clients with an open operation
};

}  // namespace

std::unique_ptr<EventReader> porcupine_events(Window& window) { return std::make_unique<PorcupineEvents>(window); }

}  // namespace sim::check::formats
