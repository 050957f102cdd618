// Sentry and Drain replace values by a list of regular expressions. These are rules for the shapes of words instead, and one mask
// stands for all: a random id may look like a number in one run and like a hash in the next.
#include "sim/shrink/masking.hpp"

#include <algorithm>

#include "sim/core/ascii.hpp"
#include "sim/core/scan.hpp"

namespace sim::explore {

namespace {

constexpr std::string_view kValue = "N";
constexpr std::size_t kMaxQuotedBytes = 400;
constexpr std::size_t kMaxListItemBytes = 60;

bool is_hex_digit(char c) { return scan::is_digit(c) || (ascii::to_lower(c) >= 'a' && ascii::to_lower(c) <= 'f'); }
bool is_vowel(char c) { return std::string_view("aeiouy").find(ascii::to_lower(c)) != scan::kNowhere; }
bool is_ascii_letter(char c) { return scan::is_lower(c) || scan::is_upper(c); }
/// A token is a word, a number, a path, an address, or `key=value`.
bool is_in_token(char c) { return scan::is_alnum(c) || std::string_view("_-./+=:@%~$").find(c) != scan::kNowhere; }

/// Whether it consists of syllables or acronyms, as "readFileSync" and "IOException" do.
bool is_camel_case(std::string_view word) {
  std::size_t humps = 0;
  for (std::string_view rest = word; !rest.empty(); ++humps) {
    const std::string_view capitals = scan::take_while(rest, scan::is_upper);
    const std::string_view tail = scan::take_while(rest, scan::is_lower);
    const bool has_vowel = std::ranges::any_of(tail, is_vowel) || (!capitals.empty() && is_vowel(capitals.back()));
    if (capitals.size() + tail.size() < 2 || (!tail.empty() && !has_vowel) || (capitals.size() > 1 && tail.size() == 1))
      return false;
    if (capitals.size() > 2 && !tail.empty()) ++humps;
  }
  return word.size() >= 3 * humps;
}

bool is_pronounceable(std::string_view word) {
  std::size_t consonants = 0;
  for (const char c : word) {
    consonants = is_vowel(c) ? 0 : consonants + 1;
    if (consonants == 6) return false;
  }
  const auto rare = std::ranges::count_if(word, [](char c) { return std::string_view("jqxz").find(c) != scan::kNowhere; });
  return rare < 2 && (word.size() < 8 || 6 * static_cast<std::size_t>(std::ranges::count_if(word, is_vowel)) > word.size());
}

/// An id without a digit. Words in capitals are constants, such as ENOSPC.
bool looks_random(std::string_view word) {
  if (word.size() < 6 || !std::ranges::all_of(word, is_ascii_letter)) return false;
  if (std::ranges::all_of(word, is_hex_digit)) return true;
  if (std::ranges::all_of(word, scan::is_upper)) return false;
  return std::ranges::any_of(word.substr(1), scan::is_upper) ? !is_camel_case(word) : !is_pronounceable(word);
}

/// A UUID, a MAC or IPv6 address, or base64. Their parts may look like words.
bool is_encoded(std::string_view token) {
  if (token.size() < 12) return false;
  if (std::ranges::all_of(token, [](char c) { return is_hex_digit(c) || c == '-' || c == ':'; })) return true;
  if (token.find_first_of(".:@") != scan::kNowhere || token.substr(0, token.size() - 2).find('=') != scan::kNowhere) return false;
  // In random text a capital follows a small letter at every sixth place, and a word has few such humps.
  std::size_t capitals = 0;
  std::size_t humps = 0;
  for (std::size_t i = 1; i < token.size(); ++i) {
    if (scan::is_upper(token[i])) ++capitals;
    if (scan::is_upper(token[i]) && (scan::is_lower(token[i - 1]) || scan::is_digit(token[i - 1]))) ++humps;
  }
  const bool is_mixed = humps > 0 && std::ranges::any_of(token, scan::is_lower) && 6 * capitals >= token.size();
  return token.ends_with("==") || (is_mixed && (scan::has_digit(token) || token.find_first_of("+/=-_") != scan::kNowhere));
}

/// Behind or before a dash, in "web-lblgq" or "N-wqLg": the suffix of a pod, or a short piece of an id that has a dash in it.
bool is_piece_of_id(std::string_view word) {
  if (word.size() == 5 && std::ranges::all_of(word, scan::is_lower) && std::ranges::none_of(word, is_vowel)) return word != "https";
  const bool is_mixed = std::ranges::any_of(word, scan::is_lower) && std::ranges::any_of(word.substr(1), scan::is_upper);
  return is_mixed && !is_camel_case(word);
}

bool is_part_of_date(std::string_view word) {
  return scan::is_one_of(
      word, {"Jan",      "Feb",     "Mar",      "Apr",    "May",   "Jun",  "Jul",  "Aug",    "Sep",       "Oct",     "Nov",
             "Dec",      "January", "February", "March",  "April", "June", "July", "August", "September", "October", "November",
             "December", "Mon",     "Tue",      "Wed",    "Thu",   "Fri",  "Sat",  "Sun",    "Monday",    "Tuesday", "Wednesday",
             "Thursday", "Friday",  "Saturday", "Sunday", "AM",    "PM",   "UTC",  "GMT"});
}

bool is_unit_name(std::string_view word) {
  return scan::is_one_of(
      word, {"ns",   "us",    "ms", "s",    "sec",   "secs", "second", "seconds", "milliseconds", "min", "minute", "minutes", "h",
             "hour", "hours", "B",  "byte", "bytes", "kB",   "KB",     "KiB",     "MB",           "MiB", "GB",     "GiB"});
}

/// Whether a small number behind it says which error has happened.
bool introduces_code(std::string_view word) {
  return scan::is_one_of(ascii::to_lower(word), {"code", "errno", "error", "status", "signal", "http", "exit"});
}

class Masker {
 public:
  Masker(const NodeNames& names, Folders folders) : names_(names), folders_(folders) {}

  std::string mask(std::string_view text) && {
    while (!text.empty()) {
      if (const std::size_t size = names_.length_in(text); size > 0) {
        scan::take(text, size);
        add_word("NODE");
      } else if (const std::size_t quoted = quoted_value_size(text); quoted > 0) {
        add_quoted(scan::take(text, quoted));
      } else if (is_in_token(text.front())) {
        add_token(scan::take_while(text, is_in_token), text);
      } else {
        const char sign = scan::take(text, 1).front();
        const bool is_blank = static_cast<unsigned char>(sign) <= ' ' || sign == '\x7f';
        if (!is_blank || !out_.ends_with(' ')) out_ += is_blank ? ' ' : sign;
      }
    }
    return std::string(scan::trimmed(out_));
  }

 private:
  /// With its quotes. 0: none begins here. A phrase in quotes is no value: it is the message of another error.
  std::size_t quoted_value_size(std::string_view text) const {
    if (text.front() != '"' && text.front() != '\'') return 0;
    const bool is_apostrophe = !out_.empty() && scan::is_alnum(out_.back()) && last_word_ != "b";
    const std::size_t end = text.substr(0, kMaxQuotedBytes).find(text.front(), 1);
    if (is_apostrophe || end == scan::kNowhere) return 0;
    const auto blanks = std::ranges::count(text.substr(0, end), ' ');
    return blanks >= 2 || (blanks == 1 && scan::is_lower(text[1])) ? 0 : end + 1;
  }

  void add_quoted(std::string_view quoted) {
    const std::string_view value = quoted.substr(1, quoted.size() - 2);
    out_ += quoted.front();
    if (introduces_code(last_word_) || last_word_ == "err" || (value.starts_with('/') && !is_encoded(value))) {
      add_words(without_folders(value));
    } else {
      out_ += "...";
    }
    out_ += quoted.back();
  }

  void add_token(std::string_view token, std::string_view rest) {
    const std::string_view body = token.substr(0, token.find_last_not_of(".:") + 1);
    const std::string_view key = scan::before(body, "=");
    const bool is_pair = key.size() + 1 < body.size() && !key.empty() && !body.ends_with('=');
    const bool is_key = body.ends_with('=') && scan::starts_with_any(rest, {"\"", "'"});
    if (!is_key && is_encoded(body)) {
      add_value();
    } else if (is_pair && !introduces_code(key) && key != "err") {
      add_words(key);
      out_ += '=';
      add_value();
    } else {
      add_words(without_folders(body));
    }
    out_ += token.substr(body.size());
  }

  /// "/home/ann/db/log.c:12" becomes ".../log.c:12". Any name in a temporary folder is a value, but for that of a source file.
  std::string without_folders(std::string_view path) const {
    if (folders_ == Folders::kept || !scan::starts_with_any(path, {"/", "../", "file:///"})) return std::string(path);
    const std::string_view name = scan::after_last(path, "/");
    const bool is_temporary = scan::starts_with_any(path, {"/tmp/", "/var/tmp/", "/dev/shm/"});
    if (is_temporary && !scan::contains(name, ":")) return ".../0";
    return (name.size() + 1 == path.size() ? "/" : ".../") + std::string(name);
  }

  void add_words(std::string_view token) {
    const bool has_digit = scan::has_digit(token);
    while (!token.empty()) {
      const std::string_view signs = scan::take_while(token, [](char c) { return !scan::is_alnum(c); });
      if (signs != "-" || !scan::has_digit(token.substr(0, 1)) || (!out_.empty() && scan::is_alnum(out_.back()))) out_ += signs;
      if (const std::size_t size = names_.length_in(token); size > 0) {
        scan::take(token, size);
        add_word("NODE");
        continue;
      }
      const std::string_view word = scan::take_while(token, scan::is_alnum);
      if (word.empty()) return;
      const bool is_code = introduces_code(last_word_) && word.size() <= 3 && !scan::has_letter(word) && token.empty();
      const bool is_type = word.ends_with("Error") || word.ends_with("Exception");
      const bool is_hex = has_digit && word.size() >= 4 && std::ranges::all_of(word, is_hex_digit);
      const bool is_unit = last_word_ == kValue && is_unit_name(word);
      const bool is_joined = signs == "-" || signs == "_" || scan::starts_with_any(token, {"-", "_"});
      const bool is_random = looks_random(word) || (is_joined && is_piece_of_id(word));
      if (!is_code && !is_type && (scan::has_digit(word) || is_hex || is_unit || is_part_of_date(word) || is_random)) {
        add_value();
      } else {
        add_word(word);
      }
    }
  }

  void add_word(std::string_view word) {
    out_ += word;
    last_word_ = word;
  }

  /// Values with only signs between them are one: a date, an address with its port, a list.
  void add_value() {
    const std::size_t end = out_.find_last_not_of(" -+:/.,_") + 1;
    if (last_word_ == kValue && end > 0 && out_[end - 1] == kValue.back()) return out_.resize(end);
    add_word(kValue);
  }

  const NodeNames& names_;
  Folders folders_;
  std::string out_;
  std::string last_word_;
};

/// GNU's tools write curly quotes if the locale has them.
std::string with_straight_quotes(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const bool is_curly = scan::starts_with_any(text, {"‘", "’"});
    out += is_curly ? '\'' : text.front();
    scan::take(text, is_curly ? std::string_view("‘").size() : 1);
  }
  return out;
}

/// The size of the masked item with which `head` ends and `tail` begins. 0: there is none.
std::size_t repeated_item_size(std::string_view head, std::string_view tail) {
  for (std::size_t size = std::min({head.size(), tail.size(), kMaxListItemBytes}); size > 0; --size) {
    const std::string_view item = tail.substr(0, size);
    if (!head.ends_with(item) || !scan::contains_any(item, {kValue, "..."})) continue;
    const bool begins_word = size == head.size() || !scan::is_alnum(head[head.size() - size - 1]);
    if (begins_word && (size == tail.size() || !scan::is_alnum(tail[size]))) return size;
  }
  return 0;
}

}  // namespace

NodeNames::NodeNames(std::span<const std::string> names) : sorted_(names.begin(), names.end()) { std::ranges::sort(sorted_); }

std::size_t NodeNames::length_in(std::string_view text) const {
  std::size_t longest = 0;
  for (std::size_t n = 1; n <= text.size(); ++n) {
    const auto next = std::lower_bound(sorted_.begin(), sorted_.end(), text.substr(0, n));
    if (next == sorted_.end() || !next->starts_with(text.substr(0, n))) break;
    if (next->size() != n) continue;
    const std::size_t behind = std::min(text.find_first_not_of(".-", n), text.size());  // these may end a sentence
    if (behind == text.size() || (!scan::is_alnum(text[behind]) && text[behind] != '_')) longest = n;
  }
  return longest;
}

std::string mask_log_text(std::string_view text, const NodeNames& names, Folders folders) {
  return with_lists_as_one(Masker(names, folders).mask(with_straight_quotes(text.substr(0, kMaxMaskedBytes))));
}

std::string with_lists_as_one(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    std::size_t repeated = 0;
    for (const std::string_view separator : {", and ", ", ", " and ", " or ", " -> ", ",", " "}) {
      if (repeated > 0 || !text.starts_with(separator)) continue;
      if (const std::size_t size = repeated_item_size(out, text.substr(separator.size())); size > 0)
        repeated = separator.size() + size;
    }
    if (constexpr std::string_view kRest = " and N more"; text.starts_with(kRest)) repeated = kRest.size();
    if (repeated == 0) out += text.front();
    scan::take(text, std::max<std::size_t>(repeated, 1));
  }
  return out;
}

}  // namespace sim::explore
