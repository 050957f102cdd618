// Histories of maps with :process, :type, :f and :value, in EDN or JSON. Jepsen and Knossos write them bare, or tagged as
// #jepsen.history.Op. Elle's histories, Porcupine's key-value operations and Faultline's JSON lines have the same form.
#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/consistency/processes.hpp"
#include "sim/history/formats/events.hpp"
#include "sim/history/formats/items.hpp"
#include "sim/history/formats/stamps.hpp"

namespace sim::check::formats {

namespace {

struct Notation {
  Syntax syntax = Syntax::edn;
  Layout layout = Layout::free;
  Spelling spelling = Spelling::plain;
  bool keyed = false;   // every invocation needs a key
  bool strict = false;  // every event needs a process, and every invocation a function
};

class MapEvents final : public EventReader {
 public:
  MapEvents(Window& window, Notation notation, Dialect dialect)
      : items_(window, notation.syntax, notation.layout, notation.spelling), notation_(notation), dialect_(std::move(dialect)) {}

  Result<bool> next(Event& out) override {
    if (completion_) {
      out = *std::exchange(completion_, std::nullopt);
      return true;
    }
    for (;;) {
      Value map;
      auto more = items_.next(map);
      if (!more.ok() || !*more) return more;
      const bool first = first_;
      first_ = false;
      if (const Value* header = first ? map.find("faultline") : nullptr; header != nullptr && notation_.syntax == Syntax::json) {
        if (!readable(map.find("format")) || !take_header(*header)) return error_;
        continue;
      }
      if (!event(map, out)) return error_;
      return true;
    }
  }

  const Dialect& dialect() const override { return dialect_; }

 private:
  bool fail(std::string what) {
    error_ = items_.error(std::move(what));
    return false;
  }
  std::string quoted(std::string_view name) const {
    return notation_.syntax == Syntax::edn ? ":" + std::string(name) : "\"" + std::string(name) + "\"";
  }

  bool readable(const Value* format) {
    if (format == nullptr) return true;
    const std::int64_t* number = format->integer();
    if (number == nullptr || *number < 1) return fail("the format in the header should be an integer from 1");
    return *number <= kHistoryFormat ||
           fail("this history has format " + std::to_string(*number) + ", and this Faultline reads up to format " +
                std::to_string(kHistoryFormat) + "; check it with a newer release");
  }

  bool take_header(const Value& header) {
    if (!readable(header.find("format")) || !readable(header.find("history"))) return false;
    if (const Value* initial = header.find("initial")) {
      dialect_.initial = *initial;
      dialect_.states_initial = true;
    }
    if (const Value* nil = header.find("nil_reads")) {
      if (nil->text() == nullptr || (*nil->text() != "any" && *nil->text() != "nil")) {
        return fail("the header's \"nil_reads\" should be \"any\" or \"nil\"");
      }
      dialect_.nil_reads_match_any = *nil->text() == "any";
      dialect_.states_nil_reads = true;
    }
    const Value* clients = header.find("clients");
    return clients == nullptr || take_names(*clients);
  }

  bool take_names(const Value& clients) {
    constexpr const char* kWanted =
        R"(the header's "clients" should be names by the processes that they are, as in {"5000": "c1"})";
    if (clients.map() == nullptr) return fail(kWanted);
    for (const auto& [key, name] : *clients.map()) {
      std::int64_t process = 0;
      if (!whole(key, process) || name.text() == nullptr) return fail(kWanted);
      dialect_.names.add(process, *name.text());
    }
    return true;
  }

  bool type(const Value* type, Event& out) {
    if (type == nullptr || type->text() == nullptr) {
      return fail("the event has no " + quoted("type") + ": invoke, ok, fail or info");
    }
    const std::string_view t = *type->text();
    if (t == "invoke") {
      out.type = EventType::invoke;
    } else if (t == "ok") {
      out.type = EventType::ok;
    } else if (t == "fail") {
      out.type = EventType::fail;
    } else if (t == "info") {
      out.type = EventType::info;
    } else {
      return fail("the " + quoted("type") + " \"" + *type->text() + "\" is none of invoke, ok, fail and info");
    }
    return true;
  }

  void time(const Value& at, Event& out) {
    if (at.is_nil() || stamps_.read(at, out.time, out.instant) || std::exchange(odd_time_, true)) return;
    dialect_.notes.push_back("the " + quoted("time") + " on line " + std::to_string(out.line) +
                             " is no number, duration or date; such times are not compared with the order of the lines");
  }

  bool process(const Value* process, Event& out) {
    if (process == nullptr) return !notation_.strict || fail("the event has no " + quoted("process") + ", a number or a name");
    if (const std::int64_t* number = process->integer()) {
      out.process = *number;
    } else if (const std::string* name = process->text()) {
      if (!whole(*name, out.process)) named(*name, out);
    } else {
      return fail("a " + quoted("process") + " should be an integer, or a name such as nemesis");
    }
    return true;
  }

  // The members of an event that have a meaning.
  struct Members {
    const Value* process = nullptr;
    const Value* type = nullptr;
    const Value* f = nullptr;
    const Value* key = nullptr;
  };

  // Takes the members that cannot be wrong into the event, and returns the others.
  Members take_apart(const Value& map, Event& out) {
    Members found;
    for (const auto& [text, held] : *map.map()) {
      const std::string_view name = text;
      if (name == "process") found.process = held.is_nil() ? nullptr : &held;
      if (name == "type") found.type = &held;
      if (name == "f") found.f = held.is_nil() ? nullptr : &held;
      if (name == "key") found.key = held.is_nil() ? nullptr : &held;
      if (name == "time") time(held, out);
      if (name == "index") dialect_.indexed = true;
      if (name == "value") out.value = std::move(const_cast<Value&>(held));  // the map is ours; Value has no other way in
      if (name == "final?" || name == "seek-to-beginning?") out.closing = out.closing || held == Value(true);
    }
    return found;
  }

  bool event(Value& map, Event& out) {
    out = {};
    out.line = items_.line();
    out.column = items_.column();
    const Members has = take_apart(map, out);
    if (has.type == nullptr && map.find("faultline") != nullptr)
      return fail("a header stands inside the history; it must be first");
    if (!type(has.type, out) || !process(has.process, out)) return false;
    if (has.f != nullptr && has.f->text() == nullptr && out.type != EventType::fault) {
      return fail("the " + quoted("f") + " of an operation should be a name");
    }
    if (has.f != nullptr) out.f = name_in(*has.f);
    if (out.type == EventType::fault) return true;
    const bool anonymous = has.process == nullptr;
    if (!begun_) dialect_.only_completions = out.type != EventType::invoke && !notation_.strict;
    begun_ = true;
    const bool begins = out.type == EventType::invoke || dialect_.only_completions;
    if (!key(has.key, begins, out.key)) return false;
    if (begins && out.f.empty()) {
      if (notation_.strict || out.value.list() == nullptr)
        return fail("the invocation has no " + quoted("f") + ", the name of a function");
      out.f = "txn";  // Elle's examples omit it
    }
    if (dialect_.only_completions) return complete_alone(out, anonymous);
    return !anonymous || number_process(out);
  }

  // Jepsen's combined nemeses write a vector as their function, such as [:kill :start].
  static std::string name_in(const Value& f) {
    if (f.text() != nullptr) return *f.text();
    if (f.list() == nullptr) return f.to_json();
    std::string out;
    for (const Value& part : *f.list()) out += (out.empty() ? "" : " ") + name_in(part);
    return out;
  }

  // Some writers put quotes around every number, as in "3".
  static bool whole(const std::string& text, std::int64_t& out) {
    const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), out);
    return problem == std::errc() && end == text.data() + text.size();
  }

  // A name that has operations is a client. The events of the nemesis, and of names that only inform, are faults.
  void named(const std::string& name, Event& out) {
    constexpr std::int64_t kFirstNamed = 2 * kFirstUnnamed;
    const auto known = clients_.find(name);
    if (known != clients_.end()) {
      out.process = known->second;
    } else if (out.type == EventType::info || name == "nemesis") {
      out.type = EventType::fault;
    } else {
      out.process = kFirstNamed + static_cast<std::int64_t>(clients_.size());
      clients_.emplace(name, out.process);
      dialect_.clients.add(out.process, name);
    }
  }

  // Elle accepts histories without invocations. Then each completion stands for both events.
  bool complete_alone(Event& out, bool anonymous) {
    if (out.type == EventType::invoke) {
      return fail("this is an invocation, though the history began with completions that have none");
    }
    if (anonymous) out.process = kFirstUnnamed + unnamed_++;
    completion_ = out;
    out.type = EventType::invoke;
    out.time.reset();
    return true;
  }

  bool key(const Value* k, bool begins, std::optional<std::string>& out) {
    if (k == nullptr) return !begins || !notation_.keyed || fail("the operation has no " + quoted("key"));
    if (begins && notation_.strict && k->text() == nullptr && k->integer() == nullptr) {
      return fail("a \"key\" should be a string or an integer");
    }
    out = k->text() != nullptr ? *k->text() : k->to_json();
    return true;
  }

  // Histories written by hand often have no processes. A completion then ends an open operation with its function and value, or
  // else the oldest one with its function. Every operation gets its own process. If several had the same one, session guarantees
  // would apply between them.
  bool number_process(Event& out) {
    if (out.type == EventType::invoke) {
      if (anonymous_.size() >= kMostAnonymous) return fail("too many operations are open that name no " + quoted("process"));
      out.process = kFirstUnnamed + unnamed_++;
      anonymous_.push_back({out.process, out.f, out.value});
      return true;
    }
    const auto of_f = [&](const Anonymous& a) { return out.f.empty() || a.f == out.f; };
    auto at =
        std::find_if(anonymous_.begin(), anonymous_.end(), [&](const Anonymous& a) { return of_f(a) && a.value == out.value; });
    if (at == anonymous_.end()) at = std::find_if(anonymous_.begin(), anonymous_.end(), of_f);
    if (at == anonymous_.end()) return fail("this completes an operation that was never invoked");
    out.process = at->process;
    anonymous_.erase(at);
    return true;
  }

  static constexpr std::size_t kMostAnonymous = 1000;
  struct Anonymous {
    std::int64_t process;
    std::string f;
    Value value;
  };

  Items items_;
  Notation notation_;
  Dialect dialect_;
  Stamps stamps_;
  bool odd_time_ = false;  // a time was not understood
  std::map<std::string, std::int64_t> clients_;
  bool first_ = true;
  bool begun_ = false;               // an operation was read
  std::optional<Event> completion_;  // the event that follows an added invocation
  std::int64_t unnamed_ = 0;         // number of operations without a process
  std::vector<Anonymous> anonymous_;
  Error error_;
};

// The registers of Knossos' own tests.
Dialect of_knossos() { return {.initial = Value(std::int64_t{0}), .nil_reads_match_any = true}; }

}  // namespace

std::unique_ptr<EventReader> kv_events(Window& window, Spelling spelling) {
  if (spelling == Spelling::exact) spelling = Spelling::exact_but_strings;
  return std::make_unique<MapEvents>(window, Notation{.spelling = spelling, .keyed = true}, Dialect{.initial = Value("")});
}

std::unique_ptr<EventReader> edn_events(Window& window, Spelling spelling) {
  return std::make_unique<MapEvents>(window, Notation{.spelling = spelling}, of_knossos());
}

std::unique_ptr<EventReader> txt_events(Window& window, Spelling spelling) {
  return std::make_unique<MapEvents>(window, Notation{.layout = Layout::columns, .spelling = spelling}, Dialect{});
}

std::unique_ptr<EventReader> json_events(Window& window) {
  return std::make_unique<MapEvents>(window, Notation{.syntax = Syntax::json}, of_knossos());
}

std::unique_ptr<EventReader> jsonl_events(Window& window) {
  return std::make_unique<MapEvents>(window, Notation{.syntax = Syntax::json, .layout = Layout::lines, .strict = true}, Dialect{});
}

}  // namespace sim::check::formats
