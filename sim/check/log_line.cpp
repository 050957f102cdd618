#include "sim/check/log_line.hpp"

#include <optional>
#include <utility>

#include "sim/core/ascii.hpp"
#include "sim/core/scan.hpp"

namespace sim::verdicts {

namespace {

using Level = LogLine::Level;

/// A level is among the first tokens of a plain line, behind a date, a host and a thread.
constexpr std::size_t kMaxTokensBeforeLevel = 10;

Level level_named(std::string_view word) {
  const std::string name = ascii::to_lower(word);
  if (scan::is_one_of(name, {"fatal", "panic", "dpanic", "crit", "critical", "emerg", "alert", "ftl"})) return Level::fatal;
  if (scan::is_one_of(name, {"error", "err", "eror", "severe"})) return Level::error;
  const bool is_info = scan::is_one_of(name, {"trace", "debug", "dbg", "info", "inf", "notice", "warn", "warning", "wrn"});
  return is_info ? Level::info : Level::unknown;
}

/// As glog and MongoDB write it.
Level level_of_letter(char letter) {
  if (letter == 'F') return Level::fatal;
  if (letter == 'E') return Level::error;
  return letter == 'I' || letter == 'W' || letter == 'D' ? Level::info : Level::unknown;
}

// ---- JSON and logfmt ------------------------------------------------------------------------------------------------

Level level_in_field(std::string_view value) {
  if (value.size() == 1) return level_of_letter(value.front());
  // The numbers of pino and Bunyan.
  if (value == "60") return Level::fatal;
  if (value == "50") return Level::error;
  return scan::is_one_of(value, {"10", "20", "30", "40"}) ? Level::info : level_named(value);
}

/// `text` begins with the opening quote.
std::string take_quoted(std::string_view& text) {
  std::string out;
  scan::take(text, 1);
  while (!text.empty() && text.front() != '"') {
    const std::string_view next = scan::take(text, text.front() == '\\' ? 2 : 1);
    if (next == "\\n") {
      out += '\n';
    } else if (next == "\\t") {
      out += '\t';
    } else if (next == "\\u") {
      scan::take(text, 4);
      out += '?';
    } else {
      out += next.back();
    }
  }
  scan::take(text, 1);
  return out;
}

struct LogField {
  std::string key{};
  std::string value{};
};

/// The next member that has a scalar value, at any depth.
std::optional<LogField> take_json_member(std::string_view& text) {
  const auto is_blank = [](char c) { return c == ' '; };
  while (true) {
    scan::take(text, text.find('"'));
    if (text.empty()) return std::nullopt;
    std::string key = take_quoted(text);
    scan::take_while(text, is_blank);
    if (!text.starts_with(':')) continue;
    scan::take(text, 1);
    scan::take_while(text, is_blank);
    if (text.starts_with('{') || text.starts_with('[')) continue;
    std::string value = text.starts_with('"') ? take_quoted(text) : std::string(scan::take(text, text.find_first_of(",} ")));
    return LogField{.key = std::move(key), .value = std::move(value)};
  }
}

/// Nothing: the text has ended, or goes on with something that is no pair.
std::optional<LogField> take_logfmt_pair(std::string_view& text) {
  scan::take_while(text, [](char c) { return c == ' '; });
  const std::string_view key = scan::take(text, text.find_first_of("= "));
  if (key.empty() || !text.starts_with('=')) return std::nullopt;
  scan::take(text, 1);
  std::string value = text.starts_with('"') ? take_quoted(text) : std::string(scan::take(text, text.find(' ')));
  return LogField{.key = std::string(key), .value = std::move(value)};
}

/// Nothing: no field is a message or an error.
std::optional<LogLine> read_fields(std::string_view text) {
  const auto take_field = text.starts_with('{') ? take_json_member : take_logfmt_pair;
  LogLine line;
  std::string errors;
  while (std::optional<LogField> field = take_field(text)) {
    const std::string key = ascii::to_lower(field->key);
    if (scan::is_one_of(field->value, {"", "null", "nil", "<nil>", "false"})) continue;
    if (scan::is_one_of(key, {"level", "lvl", "levelname", "log.level", "@level", "@l", "severity", "s"})) {
      if (line.level == Level::unknown) line.level = level_in_field(field->value);
    } else if (key == "name" && level_named(field->value) != Level::unknown) {  // Loguru's level is an object
      if (line.level == Level::unknown) line.level = level_named(field->value);
    } else if (scan::is_one_of(key, {"@x", "stack", "stacktrace", "stack_trace", "error.stack_trace", "exc_info", "traceback"}) ||
               (key == "exception" && scan::contains(field->value, "\n"))) {
      line.stack = std::move(field->value);
    } else if (scan::is_one_of(key, {"msg", "message", "@message", "@m", "@mt", "event"})) {
      line.message += (line.message.empty() ? "" : ": ") + field->value;
    } else if (scan::is_one_of(key, {"err", "error", "error.message", "errmsg", "exception", "reason", "cause"})) {
      errors += ": " + field->value;
    } else if (scan::is_one_of(key, {"code", "errno"})) {
      errors += ": " + key + " " + field->value;
    }
  }
  line.message += line.message.empty() ? scan::after(errors, ": ") : std::string_view(errors);
  if (line.message.empty()) return std::nullopt;
  return line;
}

// ---- plain lines ----------------------------------------------------------------------------------------------------

/// Up to the next blank, but what stands in brackets is one token: "[pool 1]".
std::string_view take_token(std::string_view& text) {
  const std::size_t bracket = text.starts_with('[') ? text.substr(0, 80).find(']') : scan::kNowhere;
  const std::string_view token = scan::take(text, bracket == scan::kNowhere ? text.find_first_of(" \t") : bracket + 1);
  scan::take_while(text, [](char c) { return c == ' ' || c == '\t'; });
  return token;
}

/// Whether it is a part of a date, a process, a thread, a logger or a place in the source.
bool is_decoration(std::string_view token) {
  if (names_exception(token)) return false;
  if (!scan::has_letter(token) || scan::is_digit(token.front()) || token.front() == '[' || token.front() == '(') return true;
  if (token.ends_with(']') || token.ends_with("]:") || scan::contains_any(token, {".go:", "::"})) return true;
  return scan::is_one_of(scan::trimmed(token, ","),
                         {"Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
                          "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "UTC", "GMT", "AM",  "PM"});
}

std::string without_decoration(std::string_view text) {
  for (std::string_view rest = text; !rest.empty(); text = rest) {
    const std::string_view token = take_token(rest);
    const bool is_logger = scan::contains(token, ".") && scan::starts_with_any(rest, {"- ", ": "});
    if (rest.empty() || (!is_logger && !is_decoration(token))) break;
  }
  return std::string(text);
}

LogLine read_plain(std::string_view text) {
  if (text.size() > 6 && text[5] == ' ' && text.substr(1, 4).find_first_not_of("0123456789") == scan::kNowhere) {
    if (const Level level = level_of_letter(text.front()); level != Level::unknown)
      return {.level = level, .message = std::string(scan::after(text, "] "))};
  }
  bool has_words = false;
  std::string_view rest = text;
  for (std::size_t i = 0; i < kMaxTokensBeforeLevel && !rest.empty(); ++i) {
    const std::string_view from_token = rest;
    const std::string_view token = take_token(rest);
    const std::string_view word = scan::trimmed(scan::before(token, ":"), "[]<> ");
    const bool is_capitals = std::all_of(word.begin(), word.end(), scan::is_upper);
    // In "write error: ..." and "error reading ...", the word belongs to the message.
    const bool follows_date = i > 0 && !has_words;
    const bool stands_out = is_capitals || token.starts_with('[') || follows_date || (i == 0 && token.ends_with(':'));
    if (scan::is_one_of(token, {"LOG:", "DETAIL:", "HINT:", "STATEMENT:"}))
      return {.level = Level::info, .message = std::string(rest)};  // PostgreSQL
    if (const Level level = stands_out ? level_named(word) : Level::unknown; level != Level::unknown) {
      const bool is_joined = !token.starts_with('[') && scan::contains(token, ":");  // Python: "ERROR:root:..."
      return {.level = level, .message = without_decoration(is_joined ? scan::trimmed(scan::after(from_token, ":")) : rest)};
    }
    has_words = has_words || !is_decoration(token);
  }
  return {.message = without_decoration(text)};
}

bool has_word_of_error(std::string_view message) {
  const std::string lower = ascii::to_lower(message);
  if (scan::contains_any(lower, {"can't", "couldn't", "could not", "no such", "not found", "no space", "out of memory", "too many",
                                 "terminate called"}))
    return true;
  std::string_view previous;
  for (std::string_view rest = lower; !rest.empty();) {
    const std::string_view word = scan::take_word(rest);
    const bool is_denied = previous == "0" || previous == "no" || scan::starts_with_any(rest, {"=0", "=nil", "=<nil>", "=null"});
    const bool is_telling =
        word.ends_with("error") || word.ends_with("exception") || scan::starts_with_any(word, {"assert", "corrupt"}) ||
        scan::is_one_of(word, {"fatal", "panic", "panicked", "fail", "fails", "failed", "failure", "cannot", "unable", "invalid",
                               "denied", "refused", "bad", "wrong", "mismatch", "unexpected"});
    if (is_telling && !is_denied) return true;
    previous = word;
  }
  return false;
}

/// Whether it only says that the program ends.
bool is_farewell(std::string_view message) {
  const std::string lower = ascii::to_lower(message);
  for (std::string_view rest = lower; !rest.empty();) {
    const std::string_view word = scan::take_word(rest);
    const bool is_empty_word =
        word.empty() || scan::has_digit(word) ||
        scan::starts_with_any(word, {"exit", "abort", "terminat", "shut", "stop", "quit"}) ||
        scan::is_one_of(word,
                        {"a",       "above",   "an",         "and",           "application", "because", "bye",      "cannot",
                         "code",    "command", "continue",   "details",       "down",        "due",     "during",   "encountered",
                         "error",   "errors",  "failed",     "failure",       "fatal",       "for",     "giving",   "has",
                         "is",      "log",     "main",       "now",           "occurred",    "of",      "previous", "process",
                         "program", "root",    "see",        "server",        "service",     "start",   "startup",  "status",
                         "the",     "to",      "unexpected", "unrecoverable", "up",          "will",    "with"});
    if (!is_empty_word) return false;
  }
  return true;
}

bool begins_sanitizer_report(std::string_view text) {
  if (text.starts_with("WARNING: ThreadSanitizer: ") || text == "WARNING: DATA RACE") return true;
  if (text.starts_with("=="))
    return (scan::contains(text, "==ERROR: ") && scan::contains(text, "Sanitizer: ")) ||
           scan::contains(text, "==WARNING: MemorySanitizer: ");
  const std::size_t place_ends = text.find(": runtime error: ");  // FILE:LINE:COLUMN, from UndefinedBehaviorSanitizer
  return place_ends != scan::kNowhere && place_ends > 0 && text.find(' ') > place_ends && scan::is_digit(text[place_ends - 1]);
}

/// Loggers colour their levels even if nobody sees it.
std::string without_colours(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    out += scan::take(text, text.find("\x1b["));
    scan::take_while(text, [](char c) { return !scan::is_letter(c); });
    scan::take(text, 1);
  }
  return out;
}

}  // namespace

LogLine read_log_line(std::string_view text) {
  const std::string plain = without_colours(scan::trimmed(text.substr(0, kMaxLogLineBytes)));
  std::optional<LogLine> line = read_fields(plain);
  return line ? *std::move(line) : read_plain(plain);
}

bool tells_of_error(const LogLine& line) {
  if (line.level == Level::info) return false;
  if (!line.stack.empty()) return true;
  return (line.level != Level::unknown || has_word_of_error(line.message)) && !is_farewell(line.message);
}

bool only_announces_end(const LogLine& line) {
  const std::string lower = ascii::to_lower(line.message);
  const bool cleans_up =
      scan::starts_with_any(lower, {"closing ", "cleaning ", "stopping ", "flushing "}) && !scan::contains(lower, ":");
  const bool ends_trace_of_node = lower.starts_with("node.js v");
  return cleans_up || ends_trace_of_node || is_farewell(line.message);
}

bool may_tell_reason(const LogLine& line) {
  const bool is_phrase = scan::contains(scan::trimmed(line.message), " ");  // a single word is rather a value
  return line.level == Level::unknown && is_phrase && !only_announces_end(line);
}

bool is_transient_error(std::string_view message) {
  return scan::contains_any(
      ascii::to_lower(message),
      {"refused",     "econn",           "connection reset", "reset by peer",   "broken pipe",      "epipe",
       "timed out",   "timeout",         "etimedout",        "deadline",        "unreachable",      "no route",
       "unavailable", "retry",           "reconnect",        "cannot reach",    "to connect",       "not connect",
       "n't connect", "disconnect",      "connection clos",  "connection lost", "lost connection",  "connectionerror",
       "hang up",     "name resolution", "no such host",     "context cancel",  "connection error", "connection failed"});
}

bool names_exception(std::string_view text) {
  if (text.starts_with("Exception in thread ")) return true;
  const std::string_view type =
      scan::take_while(text, [](char c) { return scan::is_alnum(c) || c == '.' || c == '$' || c == '_'; });
  return (type.ends_with("Error") || type.ends_with("Exception")) && (text.empty() || scan::starts_with_any(text, {":", " ["}));
}

CrashReport report_begun_by(std::string_view text) {
  if (begins_sanitizer_report(text)) return CrashReport::sanitizer;
  if (text.starts_with("thread '") && scan::contains(text, " panicked at ")) return CrashReport::rust_panic;
  if (scan::starts_with_any(text, {"panic: ", "fatal error: "}) || scan::contains(text, ": panic serving "))
    return CrashReport::go_panic;
  if (scan::contains(text, ": Assertion `") && text.ends_with("' failed.")) return CrashReport::c_assertion;
  return text.ends_with("Traceback (most recent call last):") ? CrashReport::python_traceback : CrashReport::none;
}

}  // namespace sim::verdicts
