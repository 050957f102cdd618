// Builds documents from events: what scalars mean, aliases, merge keys, and the limits.
#include <algorithm>
#include <charconv>
#include <initializer_list>
#include <map>
#include <utility>

#include "sim/core/json_number.hpp"
#include "sim/core/tree.hpp"
#include "tools/manifests/yaml/events.hpp"
#include "tools/manifests/yaml/yaml.hpp"

namespace sim::yaml {

namespace {

constexpr std::string_view kOwnTags = "tag:yaml.org,2002:";

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

std::optional<Value> number_of(std::string_view written) {
  if (written.find_first_of("+-.0123456789") != 0) return std::nullopt;
  std::string digits(written);
  std::erase(digits, '_');
  const bool negative = digits.starts_with('-');
  if (negative || digits.starts_with('+')) digits.erase(0, 1);
  if (digits.find_first_of(".0123456789") != 0) return std::nullopt;
  const char* const end = digits.data() + digits.size();
  const std::size_t letter = digits.size() > 2 && digits[0] == '0' ? std::string_view("xXoObB").find(digits[1]) : std::string::npos;
  const int base = letter < 2 ? 16 : letter < 4 ? 8 : letter < 6 ? 2 : digits[0] == '0' ? 8 : 10;
  std::uint64_t whole = 0;
  const auto as_whole = std::from_chars(digits.data() + (letter < 6 ? 2 : 0), end, whole, base);
  if (as_whole.ec == std::errc() && as_whole.ptr == end && whole <= INT64_MAX)
    return Value(static_cast<std::int64_t>(whole) * (negative ? -1 : 1));
  double real = 0;
  const auto as_real = std::from_chars(digits.data(), end, real);
  if (as_real.ec != std::errc() || as_real.ptr != end) return std::nullopt;
  return json_number(negative ? -real : real);
}

Value scalar_of(const Event& event) {
  const std::string_view text = event.text;
  const std::string_view type = event.tag.starts_with(kOwnTags) ? event.tag.substr(kOwnTags.size()) : event.tag;
  const bool typed = is_one_of(type, {"null", "bool", "int", "float"});
  if (!typed && (!event.plain || is_one_of(type, {"str", "binary", "!"}))) return text;
  if (is_one_of(text, {"", "~", "null", "Null", "NULL"})) return {};
  if (is_one_of(text, {"y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"})) return true;
  if (is_one_of(text, {"n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"})) return false;
  return number_of(text).value_or(Value(text));
}

/// A finished value, and its size with all aliases expanded.
struct Piece {
  Value value;
  Place place;
  std::size_t values = 1;
  std::size_t bytes = 0;
  std::size_t depth = 0;
};

class Builder {
 public:
  explicit Builder(std::string file) : file_(std::move(file)) {}

  std::optional<Problem> take(const Event& event) {
    Piece piece{{}, {event.line, {}, std::string(event.tag.starts_with(kOwnTags) ? "" : event.tag), {}}};
    switch (event.kind) {
      case Event::Kind::scalar:
        piece.value = scalar_of(event);
        piece.bytes = event.text.size();
        if (piece.value.text() == nullptr) piece.place.written = event.text;
        return finish(std::move(piece), std::string(event.anchor), event.plain && event.text == "<<");
      case Event::Kind::alias: return repeat(event);
      case Event::Kind::list:
      case Event::Kind::map:
        if (open_.size() == kDeepest) return too_deep(event.line);
        piece.value = event.kind == Event::Kind::list ? Value(Value::List()) : Value(Value::Map());
        open_.push_back({std::move(piece), std::string(event.anchor)});
        return std::nullopt;
      case Event::Kind::end: return close();
      case Event::Kind::end_of_document: anchors_.clear(); break;
    }
    return std::nullopt;
  }

  std::vector<Document> documents;

 private:
  /// A list or a map whose end has not come.
  struct Open {
    Piece piece;
    std::string anchor;
    std::optional<std::string> key{};  ///< read, and waiting for its value
    std::uint32_t key_line = 0;
    bool merges = false;  ///< that key is `<<`
    std::map<std::string, std::uint32_t> lines{};
    std::vector<Piece> merged{};
  };

  static Problem too_deep(std::uint32_t line) {
    return {line, "this is nested deeper than " + std::to_string(kDeepest) + " levels"};
  }

  /// Each copy counts, also the one that an anchor keeps: anchors inside one another multiply too.
  std::optional<Problem> count_copy(const Piece& piece, std::uint32_t line) {
    copied_values_ += piece.values;
    copied_bytes_ += piece.bytes;
    if (copied_values_ <= kMostAliasedValues && copied_bytes_ <= kMostAliasedBytes) return std::nullopt;
    return Problem{line, "anchors and aliases add more than " + std::to_string(kMostAliasedValues) + " values or " +
                             std::to_string(kMostAliasedBytes >> 20U) + " MiB to this file"};
  }

  std::optional<Problem> repeat(const Event& event) {
    const auto found = anchors_.find(event.anchor);
    if (found == anchors_.end())
      return Problem{event.line,
                     "this alias has no complete anchor before it in its document; a string that begins with * needs quotes"};
    if (open_.size() + found->second.depth > kDeepest) return too_deep(event.line);
    if (auto problem = count_copy(found->second, event.line)) return problem;
    Piece copy = found->second;
    copy.place.line = event.line;
    return finish(std::move(copy), {}, false);
  }

  std::optional<Problem> close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    // Keys of the map itself win over merged ones, and earlier maps over later ones.
    for (Piece& from : done.merged) {
      Value::Map& members = tree::map_at(from.value);
      for (std::size_t i = 0; i < members.size(); ++i) {
        if (!done.lines.emplace(members[i].first, 0).second) continue;
        tree::map_at(done.piece.value).push_back(std::move(members[i]));
        done.piece.place.inner.push_back(std::move(from.place.inner[i]));
      }
    }
    ++done.piece.depth;
    return finish(std::move(done.piece), done.anchor, false);
  }

  std::optional<Problem> finish(Piece piece, const std::string& anchor, bool merge_key) {
    if (!anchor.empty()) {
      if (auto problem = count_copy(piece, piece.place.line)) return problem;
      anchors_[anchor] = piece;
    }
    if (open_.empty()) {
      if (!piece.value.is_nil()) documents.push_back({file_, std::move(piece.value), std::move(piece.place)});
      return std::nullopt;
    }
    Open& into = open_.back();
    into.piece.values += piece.values;
    into.piece.bytes += piece.bytes;
    into.piece.depth = std::max(into.piece.depth, piece.depth);
    if (into.piece.value.list() != nullptr) {
      tree::list_at(into.piece.value).push_back(std::move(piece.value));
    } else if (!into.key) {
      return take_key(into, piece, merge_key);
    } else if (into.merges) {
      return take_merged(into, std::move(piece));
    } else {
      if (const auto [first, fresh] = into.lines.emplace(*into.key, into.key_line); !fresh) return duplicate(first->second, piece);
      tree::map_at(into.piece.value).emplace_back(*std::exchange(into.key, std::nullopt), std::move(piece.value));
      piece.place.line = into.key_line;
    }
    into.piece.place.inner.push_back(std::move(piece.place));
    return std::nullopt;
  }

  static std::optional<Problem> take_key(Open& into, const Piece& key, bool merge_key) {
    into.key_line = key.place.line;
    if (key.depth > 0) return Problem{into.key_line, "a key is a list or a map; expected a string"};
    into.key = tree::text(key.value, "", key.place.written);
    into.merges = merge_key;
    return std::nullopt;
  }

  /// Like the API server, it reports the line of the second value.
  Problem duplicate(std::uint32_t first, const Piece& value) const {
    std::string field;
    for (const Open& it : open_)
      field += it.key ? (field.empty() ? "" : ".") + *it.key : "[" + std::to_string(it.piece.place.inner.size()) + "]";
    return {value.place.line,
            field + ": duplicate key, in lines " + std::to_string(first) + " and " + std::to_string(open_.back().key_line)};
  }

  static std::optional<Problem> take_merged(Open& into, Piece piece) {
    into.key.reset();
    const auto before = static_cast<std::ptrdiff_t>(into.merged.size());
    if (piece.value.list() == nullptr) {
      into.merged.push_back(std::move(piece));
    } else {
      Value::List& maps = tree::list_at(piece.value);
      for (std::size_t i = 0; i < maps.size(); ++i) into.merged.push_back({std::move(maps[i]), std::move(piece.place.inner[i])});
    }
    const auto is_map = [](const Piece& it) { return it.value.map() != nullptr; };
    if (std::all_of(into.merged.begin() + before, into.merged.end(), is_map)) return std::nullopt;
    return Problem{into.key_line, "<<: expected a map, or a list of maps"};
  }

  std::string file_;
  std::vector<Open> open_;
  std::map<std::string, Piece, std::less<>> anchors_;
  std::size_t copied_values_ = 0;
  std::size_t copied_bytes_ = 0;
};

/// Whether "{{" stands outside of quotes and comments, in that line or one of its neighbours.
bool has_template_near(std::string_view text, std::uint32_t wanted) {
  for (std::uint32_t number = 1; !text.empty() && number <= wanted + 1; ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    if (number + 3 > wanted && line.find("{{") < line.find_first_of("\"'#")) return true;
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return false;
}

}  // namespace

Result<std::vector<Document>> read(std::string_view text, const std::string& file) {
  Builder builder(file);
  auto problem = read_events(text, [&](const Event& event) { return builder.take(event); });
  if (!problem) return std::move(builder.documents);
  if (problem->line == 0) return Error{file, problem->what};
  if (has_template_near(text, problem->line))
    problem->what = "this is a template, not YAML: render it first, as in `helm template CHART | simulate run -`";
  return Error{file + ": line " + std::to_string(problem->line), problem->what};
}

}  // namespace sim::yaml
