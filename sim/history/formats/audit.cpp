#include "sim/history/formats/audit.hpp"

#include <utility>

#include "sim/consistency/linearizability_table.hpp"
#include "sim/history/values.hpp"

namespace sim::check::formats {

namespace {

// A digest of what the call and the answer of a transaction must have in common: all but the values that were read.
std::uint64_t digest_of_accesses(const Value::List& accesses, bool ordered) {
  std::uint64_t out = 0;
  for (const Value& access : accesses) {
    const std::string_view name = head_of(access);
    std::uint64_t one = name.empty() ? 0 : static_cast<unsigned char>(name.front());  // r is read, and w is write
    if (!name.empty()) {
      const Value::List& parts = *access.list();
      if (parts.size() > 1) one = mix(one + digest_of_value(parts[1]));
      if (parts.size() > 2 && name.front() != 'r') one = mix(one + digest_of_value(parts[2]));
    }
    out = (ordered ? mix(out) : out) + mix(one + 1);
  }
  return out;
}

}  // namespace

void Audit::begin(Format format, const Dialect& dialect) {
  repeats_ = format == Format::edn || format == Format::txt || format == Format::kv;
  timed_ = !dialect.only_completions;
}

std::string Audit::take(Event& event) {
  // The members of a transfer decide nothing, and people read them in their order.
  if (std::string_view(event.f) != "transfer" && has_unsorted_members(event.value)) event.value = with_sorted_members(event.value);
  if (event.instant) {
    inverted_ = inverted_ || (last_ && *event.instant < *last_);
    last_ = event.instant;
  } else {
    timed_ = false;
  }
  if (event.type == EventType::invoke) {
    open(event);
    return {};
  }
  const auto call = open_.find(event.process);
  if (call == open_.end()) return {};  // the builder refuses it
  std::string wrong = close(event, call->second);
  open_.erase(call);
  return wrong;
}

void Audit::open(const Event& event) {
  Open& call = open_[event.process];
  call.operation = marks_.closing.size();
  call.line = event.line;
  call.latest = latest_;
  if (event.key) call.key = hash_text(*event.key);
  if (event.instant) call.own = {*event.instant, event.line};
  marks_.closing.push_back(event.closing);
  if (timed_) marks_.spans.push_back({.call = *event.instant});
  const std::string_view f = event.f;
  if (const Value::List* accesses = accesses_in(event.value); accesses != nullptr && !event.key) {
    note_accesses(event, *accesses, call);
  } else if (repeats_ && (f == "write" || f == "put" || f == "cas" || f == "broadcast" || f == "enqueue")) {
    if (event.value.integer() != nullptr) call.answer = Answer::same_number;
    if (event.value.list() != nullptr) call.answer = Answer::same_list;
    if (call.answer != Answer::free) call.digest = digest_of_value(event.value);
  }
}

void Audit::note_accesses(const Event& event, const Value::List& accesses, Open& call) {
  const bool ordered = std::string_view(event.f) != "read";
  call.answer = ordered ? Answer::same_accesses : Answer::same_accesses_in_any_order;
  call.digest = digest_of_accesses(accesses, ordered);
  for (const Value& access : accesses) {
    const std::string_view name = head_of(access);
    call.reads = call.reads || name.starts_with('r');
    appends_ = appends_ || name.starts_with('a');
    writes_ = writes_ || name.starts_with('w');
  }
  if (appends_ && writes_ && !mixture_) {
    mixture_ = Error{event.place(), "no model has both \"append\" and \"w\": list-append has the first, rw-register the second"};
  }
}

std::string Audit::close(const Event& event, const Open& call) {
  if (event.closing) marks_.closing[call.operation] = true;
  if (event.instant) note_end(event, call);
  const auto than_its_call = [&](const std::string& what) {
    return "this answer has " + what + " than its call on line " + std::to_string(call.line);
  };
  if (event.key && call.key && hash_text(*event.key) != *call.key) return than_its_call("another key");
  if (event.type != EventType::ok || call.answer == Answer::free) return {};
  const Value::List* list = event.value.list();
  if (call.answer == Answer::same_accesses || call.answer == Answer::same_accesses_in_any_order) {
    const bool same =
        list == nullptr ? !call.reads : digest_of_accesses(*list, call.answer == Answer::same_accesses) == call.digest;
    return same ? std::string() : than_its_call("other accesses");
  }
  // A result of another kind says something else, such as [key false] for a cas.
  const bool comparable = call.answer == Answer::same_number
                              ? event.value.integer() != nullptr
                              : list != nullptr && !list->empty() && list->back().boolean() == nullptr && !list->back().is_nil();
  return comparable && digest_of_value(event.value) != call.digest ? than_its_call("another value") : std::string();
}

void Audit::note_end(const Event& event, const Open& call) {
  if (timed_) marks_.spans[call.operation].end = *event.instant;
  if (event.type != EventType::ok) return;
  if (marks_.reversal.empty() && call.latest.line != 0 && *event.instant < call.latest.instant) {
    marks_.reversal = "by their times, the operation of line " + std::to_string(call.line) + " ended before that of line " +
                      std::to_string(call.latest.line) + " began";
  }
  if (marks_.reversal.empty() && call.own.line != 0 && *event.instant < call.own.instant) {
    marks_.reversal = "by its times, the operation of line " + std::to_string(call.line) + " ended before it began";
  }
  if (call.own.line != 0 && (latest_.line == 0 || latest_.instant < call.own.instant)) latest_ = call.own;
}

Marks Audit::finish() && {
  if (!timed_ || !inverted_) marks_.spans = {};
  return std::move(marks_);
}

}  // namespace sim::check::formats
