// As ClusterFuzz's crash state does, a place has only names of functions, skips those of runtimes, and folds recursion. As in
// Sentry, the program's own frames count more than those of its dependencies, and an exception's cause counts too.
#include "sim/shrink/stack_trace.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

#include "sim/check/log_line.hpp"
#include "sim/core/ascii.hpp"
#include "sim/core/scan.hpp"

namespace sim::explore {

namespace {

using Owner = TracedFrame::Owner;
using Lines = std::span<const std::string>;
using verdicts::CrashReport;

/// Python prints a frame so often before it says "Previous line repeated".
constexpr std::size_t kMinRecurrences = 3;
constexpr std::size_t kMaxRecurringShown = 3;
constexpr std::size_t kMaxFunctionBytes = 100;

/// Without what a rebuild or an unrelated edit changes: "f.isra.0", "f::h0123456789abcdef", "main.func2", "lambda$main$3".
std::string stable_name(std::string_view function) {
  for (const std::string_view suffix : {".isra", ".constprop", ".part.", ".cold", ".llvm."})
    function = scan::before(function, suffix);
  if (const std::string_view hash = scan::after_last(function, "::");
      hash.size() == 17 && hash.front() == 'h' && scan::has_digit(hash))
    function = function.substr(0, function.rfind("::"));
  std::string out;
  for (const char c : function.substr(0, kMaxFunctionBytes)) {
    const bool is_numbered =
        out.ends_with('$') || out.ends_with('#') || out.ends_with('.') || out.ends_with(".func") || out.ends_with("$_");
    if (!scan::is_digit(c) || !is_numbered) out += c;
  }
  return out;
}

TracedFrame traced(std::string_view function, std::string_view file, bool is_of_runtime) {
  TracedFrame frame{.function = stable_name(function)};
  if (scan::contains_any(file, {"-packages/", "/node_modules/", "/pkg/mod/", "/vendor/", "/.cargo/"}))
    frame.owner = Owner::dependency;
  if (is_of_runtime) frame.owner = Owner::runtime;
  return frame;
}

TracedFrame native_frame(const verdicts::Frame& frame) {
  std::string_view function = scan::after_last(frame.function, "(anonymous namespace)::");
  function = scan::before(function, "(");
  // All failed checks of a program pass through its own helpers.
  const bool is_helper =
      scan::contains_any(ascii::to_lower(function), {"assert", "panic"}) || scan::is_one_of(function, {"die", "fatal"});
  return traced(function, frame.file, is_helper || function == "?" || verdicts::is_of_runtime(frame));
}

/// "#1 0x55e7 in copy_name /src/a.c:17", "#1 copy_name /src/a.c:17 (a+0x13a8)" or "#1 0x55e7 (/bin/a+0x13a8)".
TracedFrame sanitizer_frame(std::string_view text) {
  text = scan::after(text, " ");
  if (text.starts_with("0x")) text = scan::contains(text, " in ") ? scan::after(text, " in ") : "?";
  const std::string_view function = text.starts_with("operator ") || scan::contains(scan::before(text, " /"), "::")
                                        ? scan::before(scan::before(text, " /"), " ../")
                                        : scan::before(text, " ");
  return native_frame({.function = std::string(function), .file = std::string(text.substr(function.size()))});
}

/// "at java.base/java.util.ArrayList.get(ArrayList.java:427)", "at async Db.load [as run] (/app/db.js:18:11)" or "at
/// /app/db.js:2:4".
TracedFrame java_or_node_frame(std::string_view text) {
  text = scan::after(text, "at ");
  if (text.starts_with("async ")) text = scan::after(text, " ");
  const bool is_java = scan::contains(text, "(") && !scan::contains(scan::before(text, "("), " ");
  if (is_java) {
    const std::string_view method = scan::after_last(scan::before(text, "("), "/");
    return traced(method, "", scan::starts_with_any(method, {"java.", "javax.", "jdk.", "sun.", "kotlin.", "scala."}));
  }
  const bool is_of_runtime = text.starts_with("node:") || scan::contains_any(text, {"(node:", "(<anonymous>)"});
  const bool is_named = scan::contains(text, " (");
  return traced(is_named ? scan::before(scan::before(text, " ("), " [as ") : scan::before(scan::after_last(text, "/"), ":"), text,
                is_of_runtime);
}

/// "example.com/db/wal.(*Log).Append(0xc000, {0x1, 0x2})" and "/src/wal/log.go:29 +0xb3".
TracedFrame go_frame(std::string_view call, std::string_view file) {
  const std::string_view function = call.ends_with(')') ? call.substr(0, call.rfind('(')) : call;
  const bool is_of_logger =
      scan::starts_with_any(function, {"log.", "log/", "go.uber.org/zap", "k8s.io/klog", "github.com/sirupsen/logrus"}) ||
      scan::starts_with_any(scan::after_last(function, "."), {"Panic", "Fatal"});
  const bool is_of_runtime = is_of_logger || function == "panic" ||
                             scan::starts_with_any(function, {"runtime", "created by ", "internal/", "sync.", "reflect."});
  return traced(scan::after_last(function, "/"), file, is_of_runtime);
}

/// Consecutive frames, innermost first, and the lines between them and the frames before.
struct Stack {
  Lines heading{};
  std::vector<TracedFrame> frames{};
};

/// Removes the first frame, which may have two lines.
std::optional<TracedFrame> take_frame(Lines& lines) {
  const std::string_view text = scan::trimmed(lines.front());
  const std::string_view next = lines.size() > 1 ? scan::trimmed(lines[1]) : "";
  const bool is_indented = scan::starts_with_any(lines.front(), {" ", "\t"});
  const auto taken = [&](std::size_t count, TracedFrame frame) {
    lines = lines.subspan(count);
    return frame;
  };
  if (is_indented && text.starts_with('#') && scan::has_digit(text.substr(1, 1))) return taken(1, sanitizer_frame(text));
  if (is_indented && text.starts_with("at ")) return taken(1, java_or_node_frame(text));
  if (is_indented && scan::contains(text, ": ") && !scan::has_letter(scan::before(text, ": "))) {  // Rust: "3: ledger::entry"
    const bool has_file = next.starts_with("at ");
    const std::string_view function = scan::after(scan::after(text, ": "), " - ");
    return taken(has_file ? 2 : 1, native_frame({.function = std::string(function), .file = std::string(has_file ? next : "")}));
  }
  if (scan::contains(scan::before(next, " "), ".go:") && scan::starts_with_any(lines[1], {" ", "\t"}))
    return taken(2, go_frame(text, next));
  return std::nullopt;
}

std::vector<Stack> stacks_in(Lines lines) {
  std::vector<Stack> stacks;
  while (!lines.empty()) {
    Stack stack{.heading = lines.first(0)};
    while (!lines.empty()) {
      if (std::optional<TracedFrame> frame = take_frame(lines)) {
        // Go's deferred functions run on top of the function that has panicked.
        if (frame->function == "panic") stack.frames.clear();
        stack.frames.push_back(*std::move(frame));
        continue;
      }
      if (!stack.frames.empty()) break;
      stack.heading = {stack.heading.data(), stack.heading.size() + 1};
      lines = lines.subspan(1);
    }
    if (!stack.frames.empty()) stacks.push_back(std::move(stack));
  }
  return stacks;
}

bool is_telling(const TracedFrame& frame) { return frame.owner != Owner::runtime; }

/// Go prints the stack of its runtime first.
std::vector<TracedFrame> first_telling_frames(const std::vector<Stack>& stacks) {
  const auto stack =
      std::ranges::find_if(stacks, [](const Stack& candidate) { return std::ranges::any_of(candidate.frames, is_telling); });
  return stack == stacks.end() ? std::vector<TracedFrame>() : stack->frames;
}

/// Either access of a race may come first.
TracedError race_between(const std::vector<Stack>& stacks) {
  std::vector<std::string> functions;
  for (const Stack& stack : std::span(stacks).first(std::min<std::size_t>(2, stacks.size()))) {
    const auto frame = std::ranges::find_if(stack.frames, is_telling);
    functions.push_back(frame == stack.frames.end() ? "?" : frame->function);
  }
  std::ranges::sort(functions);
  return {.message = "data race", .source = functions.empty() ? "" : functions.front() + " and " + functions.back()};
}

TracedError sanitizer_error(std::string_view first, const std::vector<Stack>& stacks) {
  if (scan::contains(ascii::to_lower(first), "data race")) return race_between(stacks);
  if (scan::contains(first, "Sanitizer: ")) first = scan::before(scan::before(scan::after(first, ": "), " on "), " (");
  return {.message = std::string(first), .frames = first_telling_frames(stacks)};
}

/// Another thread's panic may follow, and its stack is not this one's.
TracedError rust_error(Lines lines) {
  const auto is_next = [](const std::string& line) { return verdicts::report_begun_by(line) == CrashReport::rust_panic; };
  lines = {lines.begin(), std::find_if(lines.begin() + 1, lines.end(), is_next)};
  const std::string_view place = scan::after(lines.front(), " panicked at ");
  TracedError error{.message = std::string(place), .frames = first_telling_frames(stacks_in(lines))};
  // Since Rust 1.73, the message has a line of its own.
  if (place.ends_with(':') && lines.size() > 1)
    error.message = std::string(scan::before(scan::after_last(place, "/"), ":")) + ": " + lines[1];
  return error;
}

/// "bank: /src/bank.c:12: withdraw: Assertion `amount > 0' failed."
TracedError c_assertion_error(std::string_view text) {
  const std::string_view condition = scan::after(text, ": Assertion `");
  const std::string_view signature = scan::after_last(scan::before(text, ": Assertion `"), ": ");
  return {.message = "assertion failed",
          .source = std::string(condition.substr(0, condition.rfind('\''))),
          .frames = {traced(scan::after_last(scan::before(signature, "("), " "), "", false)}};
}

/// A `raise` with a literal is the template of its message. The message of a KeyError or a bare `assert` is only a value.
void prefer_statement(TracedError& error, std::string_view statement) {
  const bool has_template = scan::starts_with_any(statement, {"raise ", "assert "}) && scan::contains_any(statement, {"\"", "'"});
  const bool says_little = !scan::contains(error.message, ": ") || error.message.starts_with("KeyError: ");
  if (statement.empty() || (!has_template && !says_little)) return;
  error.message = std::string(scan::before(error.message, ": "));
  error.source = statement;
}

/// Of one chain of exceptions. The root cause is printed first, and so is the outermost frame.
std::vector<TracedError> python_chain(Lines lines) {
  std::vector<TracedError> errors;
  std::vector<TracedFrame> frames;
  std::string_view statement;
  bool follows_own_frame = false;
  for (std::string_view line : lines) {
    if (scan::trimmed(line).starts_with("| ")) line = scan::after(line, "| ");  // within an ExceptionGroup
    const std::string_view text = scan::trimmed(line);
    const bool is_statement = std::exchange(follows_own_frame, false);
    if (text.starts_with("File \"")) {
      const std::string_view file = scan::before(scan::after(text, "\""), "\"");
      const bool is_standard =
          file.starts_with("<frozen") || (scan::contains(file, "/lib/python") && !scan::contains(file, "-packages/"));
      frames.push_back(
          traced(scan::contains(text, ", in ") ? scan::after_last(text, ", in ") : scan::after_last(file, "/"), file, is_standard));
      follows_own_frame = !is_standard;
      statement = {};
    } else if (line.starts_with(' ')) {
      if (is_statement) statement = text;
    } else if (!frames.empty()) {
      errors.push_back({.message = std::string(text), .frames = {frames.rbegin(), frames.rend()}});
      prefer_statement(errors.back(), statement);
      frames.clear();
    }
  }
  std::ranges::reverse(errors);
  return errors;
}

/// An ExceptionGroup is printed before its members, each behind a rule. They count as its causes, whatever their number and order.
std::vector<TracedError> python_errors(Lines lines) {
  const auto is_rule = [](const std::string& line) { return scan::trimmed(line).starts_with("+-"); };
  auto rule = std::ranges::find_if(lines, is_rule);
  std::vector<TracedError> errors = python_chain({lines.begin(), rule});
  std::vector<TracedError> members;
  while (rule != lines.end()) {
    const auto next = std::find_if(rule + 1, lines.end(), is_rule);
    std::ranges::move(python_chain({rule + 1, next}), std::back_inserter(members));
    rule = next;
  }
  std::ranges::stable_sort(members, {}, [](const TracedError& member) { return place_of(member) + member.message; });
  std::ranges::move(members, std::back_inserter(errors));
  for (TracedError& error : errors) {
    if (scan::contains(error.message, " sub-exception")) error.message = error.message.substr(0, error.message.rfind(" ("));
  }
  return errors;
}

/// Of Java and Node, and of a logger that adds its own stack. A message may have several lines.
std::vector<TracedError> exception_errors(Lines lines) {
  std::vector<TracedError> errors;
  for (Stack& stack : stacks_in(lines)) {
    const auto names_cause = [](const std::string& line) {
      return scan::starts_with_any(scan::trimmed(line), {"Caused by: ", "[cause]: "});
    };
    if (errors.empty()) {
      const auto named = std::ranges::find_if(stack.heading, verdicts::names_exception);
      std::string_view message = named == stack.heading.end() ? lines.front() : *named;
      if (message.starts_with("Exception in thread \"")) message = scan::after(message, "\" ");
      errors.push_back({.message = std::string(message), .frames = std::move(stack.frames)});
    } else if (const auto cause = std::ranges::find_if(stack.heading, names_cause); cause != stack.heading.end()) {
      errors.push_back({.message = std::string(scan::after(*cause, ": ")), .frames = std::move(stack.frames)});
    }
  }
  return errors;
}

std::vector<TracedError> all_errors(Lines lines) {
  const std::string& first = lines.front();
  switch (verdicts::report_begun_by(first)) {
    case CrashReport::sanitizer: return {sanitizer_error(first, stacks_in(lines))};
    case CrashReport::rust_panic: return {rust_error(lines)};
    case CrashReport::c_assertion: return {c_assertion_error(first)};
    case CrashReport::go_panic:
      return {{.message = std::string(scan::before(scan::after(first, "http: "), " [recovered")),
               .frames = first_telling_frames(stacks_in(lines))}};
    case CrashReport::python_traceback:
    case CrashReport::none: break;
  }
  if (first.starts_with("terminate called after throwing") && lines.size() > 1 && scan::contains(lines[1], "what():"))
    return {{.message =
                 std::string(scan::trimmed(scan::after(first, "'"), "'")) + ":" + std::string(scan::after(lines[1], "what():"))}};
  const auto begins_traceback = [](const std::string& line) {
    return verdicts::report_begun_by(line) == CrashReport::python_traceback;
  };
  return std::ranges::any_of(lines, begins_traceback) ? python_errors(lines) : exception_errors(lines);
}

std::string recursion_among(const std::vector<TracedFrame>& frames) {
  std::map<std::string, std::size_t> counts;
  for (const TracedFrame& frame : frames) counts[frame.function] += is_telling(frame) ? 1U : 0U;
  std::string out;
  std::size_t shown = 0;
  for (const auto& [function, count] : counts) {
    if (count >= kMinRecurrences && shown++ < kMaxRecurringShown) out += (out.empty() ? " in the recursion of " : ", ") + function;
  }
  return out;
}

}  // namespace

std::vector<TracedError> read_errors(Lines lines) {
  if (lines.empty()) return {};
  std::vector<TracedError> errors = all_errors(lines);
  if (errors.empty()) errors.push_back({.message = lines.front()});
  for (TracedError& error : errors) {
    error.is_stack_overflow = scan::contains_any(
        error.message, {"stack overflow", "stack-overflow", "StackOverflowError", "RecursionError", "Maximum call stack size"});
  }
  return errors;
}

std::vector<TracedFrame> frames_of(const verdicts::Crash& crash) {
  std::vector<TracedFrame> frames;
  for (const verdicts::Frame& frame : crash.frames) frames.push_back(native_frame(frame));
  // The C library's trampoline lies between a handler and the function that was interrupted.
  const auto handler = std::ranges::adjacent_find(frames, [](const TracedFrame& frame, const TracedFrame& caller) {
    return is_telling(frame) && !is_telling(caller) &&
           scan::contains_any(ascii::to_lower(frame.function), {"sig", "segv", "crash", "fatal"});
  });
  if (handler != frames.end() && std::any_of(handler + 1, frames.end(), is_telling)) frames.erase(frames.begin(), handler + 1);
  return frames;
}

std::string place_of(const TracedError& error) {
  const std::vector<TracedFrame>& frames = error.frames;
  if (std::string recursion = error.is_stack_overflow ? recursion_among(frames) : ""; !recursion.empty()) return recursion;
  const auto innermost = std::ranges::find_if(frames, is_telling);
  if (innermost == frames.end()) return {};
  const auto is_other = [&](const TracedFrame& frame) { return is_telling(frame) && frame.function != innermost->function; };
  auto caller = std::find_if(innermost, frames.end(),
                             [&](const TracedFrame& frame) { return is_other(frame) && frame.owner == Owner::program; });
  if (caller == frames.end()) caller = std::find_if(innermost, frames.end(), is_other);
  return " in " + innermost->function + (caller == frames.end() ? "" : ", called by " + caller->function);
}

}  // namespace sim::explore
