// A guest count and a shopping list whose functions are those of a program. ../../merge/any/node describes its messages.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/core/parse_json.hpp"
#include "tools/host/os/programs.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/maelstrom/program.hpp"

namespace ms = sim::maelstrom;

// A merge has no Ctx, and so no claim to violate. The judge knows this name (tools/lab/judge.cpp).
struct ProgramFailure : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The state is JSON. It goes to the program with each call, and comes back changed.
class Shared {
 public:
  static constexpr std::string_view field_list() { return "state"; }
  void fields(auto&& visitor) const { visitor(state_); }
  void fields(auto&& visitor) { visitor(state_); }
  friend bool operator==(const Shared& a, const Shared& b) { return a.state_ == b.state_; }

 protected:
  void append_state(std::string& out) const { out += "{\"state\":" + state_ + "}"; }
  // These return what the phone shows.
  std::string change(sim::Ctx& ctx, const std::string& type, const std::string& more = "") {
    if (name_ != ctx.name()) begin(ctx.name(), ctx.choose("process", std::uint64_t{1} << 62U));
    now_ = std::max(now_, ctx.steady_now().ns);
    return call(type, more);
  }
  std::string merge_with(const Shared& other, const std::string& type) {
    if (name_.empty()) begin("a phone", 0);  // a merge comes without a Ctx, so the phone has no name before its first change
    return call(type, ",\"other\":" + other.state_);
  }
  [[noreturn]] void fail(const std::string& predicate) const {
    throw ProgramFailure(name_ + " " + predicate + (log_.empty() ? "" : "\nIts last lines on stderr:" + log_));
  }

 private:
  // Go and Java name the error and its place first, and Python last. All must fit into the report of a crash.
  static std::string quotation_of(const std::vector<std::string>& lines) {
    constexpr std::size_t kAtEachEnd = 6;
    constexpr std::size_t kWidth = 140;
    std::string out;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (i >= kAtEachEnd && i + kAtEachEnd < lines.size()) continue;
      out += "\n  " + ms::clipped(without_folder(lines[i]), kWidth);
    }
    return out;
  }
  static std::string without_folder(std::string line) {
    std::error_code none;
    const std::string folder = std::filesystem::current_path(none).string() + "/";
    if (const std::size_t at = line.find(folder); !none && at != std::string::npos) line.erase(at, folder.size());
    return line;
  }
  void begin(const std::string& name, std::uint64_t seed) {
    name_ = name;
    journal_ = ms::Journal({.program = sim::cli::first_allowed_program(), .own_files = true}, seed, name);
    ask("init", "\"node_id\":" + ms::json::quoted(name) + ",\"node_ids\":[" + ms::json::quoted(name) + "]");
  }
  std::string call(const std::string& type, const std::string& more) {
    const std::string body = ask(type, "\"state\":" + state_ + more);
    state_ = ms::json::member(body, "state");
    if (!sim::parse_json(state_)) fail("has answered " + type + " without a state: " + ms::clipped(body));
    return std::string(ms::json::member(body, "shows"));
  }
  std::string ask(const std::string& type, const std::string& members) {
    const ms::Message request = ms::message_of("", type, members + ",\"msg_id\":" + std::to_string(++calls_));
    std::string input = R"({"src":"phone","dest":)" + ms::json::quoted(name_) + ",\"body\":" + request.body + "}\n";
    now_ += 1'000'000;
    for (const std::int64_t due = now_ + 10'000'000'000; now_ < due;) {
      const sim::guest::Step step = journal_.step({now_, now_}, std::exchange(input, {}));
      if (!step.log.empty()) log_ = quotation_of(step.log);
      if (step.has_diverged()) std::exit(4);  // the command's code for that; its context has said why
      if (!step.end.empty()) fail(step.end);
      for (const std::string& line : step.out) {
        const auto text = ms::json::compact(line);
        if (!text) fail("wrote a line to stdout that is no JSON (logs belong on stderr): " + ms::clipped(line));
        return std::string(ms::json::member(*text, "body"));
      }
      now_ = step.wake.value_or(due);
    }
    fail("has not answered " + type);
  }

  std::string state_ = "null";
  std::string name_;
  std::string log_;
  ms::Journal journal_;
  std::int64_t now_ = 0;
  std::uint64_t calls_ = 0;
};

class GuestCount : public Shared {
 public:
  static constexpr std::string_view type_name() { return "GuestCount"; }
  friend void json_into(std::string& out, const GuestCount& it) { it.append_state(out); }

  void come(sim::Ctx& ctx) { show(change(ctx, "come")); }
  void leave(sim::Ctx& ctx) { show(change(ctx, "leave")); }
  std::int64_t total() const { return total_; }
  void merge(const GuestCount& other) { show(merge_with(other, "merge_count")); }

 private:
  void show(const std::string& shows) {
    const auto number = ms::json::integer(shows);
    if (!number) fail("shows no whole number, but: " + ms::clipped(shows));
    total_ = *number;
  }
  std::int64_t total_ = 0;
};

class ShoppingList : public Shared {
 public:
  static constexpr std::string_view type_name() { return "ShoppingList"; }
  friend void json_into(std::string& out, const ShoppingList& it) { it.append_state(out); }

  void add(sim::Ctx& ctx, const std::string& item) { show(change(ctx, "add", ",\"item\":" + ms::json::quoted(item))); }
  void remove(sim::Ctx& ctx, const std::string& item) { show(change(ctx, "remove", ",\"item\":" + ms::json::quoted(item))); }
  std::set<std::string> shown() const { return items_; }
  void merge(const ShoppingList& other) { show(merge_with(other, "merge_list")); }

 private:
  void show(const std::string& shows) {
    if (shows != "null" && !shows.starts_with('[')) fail("shows no list, but: " + ms::clipped(shows));
    items_.clear();
    for (const std::string_view item : ms::json::elements(shows)) items_.insert(ms::json::text(item).value_or(std::string(item)));
  }
  std::set<std::string> items_;
};
