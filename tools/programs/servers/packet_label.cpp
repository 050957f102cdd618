#include "tools/programs/servers/packet_label.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <vector>

#include "sim/core/numerals.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/utf8.hpp"

namespace sim::servers {

namespace {

using Label = std::optional<PacketLabel>;

bool is_text(std::string_view bytes) {
  const auto is_control = [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7fU; };
  return std::ranges::none_of(bytes, is_control) && exports::valid(bytes) == bytes;
}

/// Such as GET or select, in capitals. Empty: it is no such word, and so may be data.
std::string as_keyword(std::string_view word) {
  constexpr std::size_t kMaxLetters = 24;
  std::string keyword;
  for (const char c : word) {
    if (!scan::is_lower(c) && !scan::is_upper(c) && c != '.') return {};
    keyword += scan::is_lower(c) ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return keyword.size() <= kMaxLetters ? keyword : "";
}

PacketLabel same_label(const std::string& text) { return {.text = text, .command = text}; }

/// A client may send several commands at once.
Label joined_labels(const std::vector<PacketLabel>& labels) {
  constexpr std::size_t kMaxShown = 4;
  if (labels.empty()) return std::nullopt;
  PacketLabel all = labels.front();
  for (std::size_t i = 1; i < std::min(labels.size(), kMaxShown); ++i) {
    all.text += "; " + labels[i].text;
    all.command += "; " + labels[i].command;
  }
  const std::string more = labels.size() > kMaxShown ? fmt::format("; and {} more", labels.size() - kMaxShown) : "";
  return PacketLabel{.text = all.text + more, .command = all.command + more};
}

// ---- HTTP/1 ---------------------------------------------------------------------------------------------------------

/// With a star for each segment that may be an id or a token.
std::string path_without_arguments(std::string_view target) {
  constexpr std::size_t kMaxWordBytes = 20;
  std::string_view path = target.substr(0, target.find_first_of("?#;"));
  if (scan::contains(path, "://")) path = scan::after(path, "://");
  scan::take(path, path.find('/'));
  std::string out;
  while (!scan::take(path, 1).empty()) {
    const std::string_view segment = scan::take(path, path.find('/'));
    const bool is_version = segment.size() == 2 && segment.front() == 'v';
    const bool is_word = std::ranges::all_of(segment, [](char c) { return scan::is_lower(c) || c == '-' || c == '_' || c == '.'; });
    out += "/" + std::string(is_version || (is_word && segment.size() <= kMaxWordBytes) ? segment : "*");
  }
  return out;
}

Label http_label(std::string_view data) {
  const std::string_view line = scan::trimmed(scan::take_line(data));
  if (!is_text(line)) return std::nullopt;
  const std::string_view first = scan::before(line, " ");
  const std::string_view rest = scan::after(line, " ");
  if (scan::is_one_of(first, {"HTTP/1.0", "HTTP/1.1"})) {
    const std::string_view status = scan::before(rest, " ");
    if (status.size() != 3 || !std::ranges::all_of(status, scan::is_digit)) return std::nullopt;
    return PacketLabel{.text = std::string(rest), .command = std::string(status)};
  }
  if ((!rest.ends_with(" HTTP/1.1") && !rest.ends_with(" HTTP/1.0")) || as_keyword(first) != first) return std::nullopt;
  const std::string_view target = scan::before(rest, " ");
  return PacketLabel{.text = fmt::format("{} {}", first, target),
                     .command = fmt::format("{} {}", first, path_without_arguments(target))};
}

// ---- Redis ----------------------------------------------------------------------------------------------------------

/// Reads values of RESP. The last one may be cut off.
class RespReader {
 public:
  explicit RespReader(std::string_view data) : rest_(data) {}

  bool is_done() const { return rest_.empty(); }
  char next_type() const { return rest_.front(); }

  /// Appends the scalars of the next value. False: it is no RESP.
  bool read(std::vector<std::string>& words, int depth = 0) {
    constexpr int kMaxDepth = 8;
    const std::size_t end = rest_.find("\r\n");
    if (end == scan::kNowhere || end == 0 || depth > kMaxDepth) return false;
    const char type = rest_.front();
    const std::string_view line = rest_.substr(1, end - 1);
    rest_.remove_prefix(end + 2);
    std::int64_t count = 0;
    const char* const line_end = line.data() + line.size();
    const bool has_count = !line.empty() && std::from_chars(line.data(), line_end, count).ptr == line_end;
    if (scan::contains("+-,#(", {&type, 1}) || (type == ':' && has_count)) {
      words.emplace_back(line);
      return is_text(line);
    }
    const bool is_string = scan::contains("$=!", {&type, 1});
    const bool is_aggregate = scan::contains("*~>%", {&type, 1});
    if ((type == '_' && line.empty()) || ((is_string || is_aggregate) && count == -1)) {
      words.emplace_back("(nil)");
      return true;
    }
    if (!has_count || count < 0 || (!is_string && !is_aggregate)) return false;
    if (is_string) return read_string(words, static_cast<std::size_t>(count));
    for (std::int64_t i = 0; i < count && !is_done(); ++i) {
      if (!read(words, depth + 1)) return false;
      if (type == '%' && !is_done() && !read(words, depth + 1)) return false;
    }
    return true;
  }

 private:
  bool read_string(std::vector<std::string>& words, std::size_t size) {
    const std::string_view bytes = scan::take(rest_, size);
    if (!is_text(bytes) || bytes.size() < size) {
      words.push_back("(" + plural(size, "byte") + ")");
    } else {
      words.push_back(bytes.empty() || scan::contains(bytes, " ") ? fmt::format("\"{}\"", bytes) : std::string(bytes));
    }
    return std::string_view("\r\n").starts_with(scan::take(rest_, 2));
  }

  std::string_view rest_;
};

Label redis_request(const std::vector<std::string>& words) {
  const std::string command = words.empty() ? "" : as_keyword(words.front());
  if (command.empty()) return std::nullopt;
  return PacketLabel{.text = fmt::format("{}", fmt::join(words, " ")), .command = command};
}

/// As redis-cli shows it.
PacketLabel redis_reply(char type, const std::vector<std::string>& words) {
  const std::string text = fmt::format("{}", fmt::join(words, " "));
  const std::string first_word(scan::before(text, " "));
  const std::string code = as_keyword(first_word) == first_word ? first_word : "";
  if (text == "(nil)") return same_label(text);
  if (type == '+') return {.text = text, .command = code.empty() ? "(status)" : code};
  if (type == '-' || type == '!') return {.text = "(error) " + text, .command = "(error) " + code};
  if (type == ':') return {.text = "(integer) " + text, .command = "(integer)"};
  if (scan::contains("*~>%", {&type, 1})) return {.text = "[" + text + "]", .command = "(array)"};
  return {.text = text, .command = "(string)"};
}

Label redis_label(std::string_view data, Direction direction) {
  std::vector<PacketLabel> labels;
  for (RespReader reader(data); !reader.is_done();) {
    const char type = reader.next_type();
    std::vector<std::string> words;
    if (!reader.read(words)) break;
    const Label label = direction == Direction::reply ? redis_reply(type, words) : type == '*' ? redis_request(words) : Label();
    if (!label) break;
    labels.push_back(*label);
  }
  return joined_labels(labels);
}

// ---- PostgreSQL -----------------------------------------------------------------------------------------------------

/// In the network's byte order. Missing bytes count as none.
std::uint32_t take_number(std::string_view& bytes, std::size_t size) {
  std::uint32_t number = 0;
  for (const char byte : scan::take(bytes, size)) number = number << 8U | static_cast<unsigned char>(byte);
  return number;
}

std::string_view take_c_string(std::string_view& bytes) {
  const std::string_view text = scan::take(bytes, bytes.find('\0'));
  scan::take(bytes, 1);
  return text;
}

/// The values of a DataRow, or the parameters of a Bind.
std::string take_values(std::string_view& body) {
  constexpr std::uint32_t kNull = 0xffffffffU;
  std::vector<std::string> values;
  for (std::uint32_t left = take_number(body, 2); left > 0 && !body.empty(); --left) {
    const std::uint32_t size = take_number(body, 4);
    const std::string_view value = size == kNull ? "NULL" : scan::take(body, size);
    values.push_back(is_text(value) ? std::string(value) : "(" + plural(value.size(), "byte") + ")");
  }
  return fmt::format("{}", fmt::join(values, ", "));
}

PacketLabel statement_label(std::string_view sql) {
  std::string text;
  for (const char c : scan::trimmed(sql, " \t\r\n")) {
    const bool is_blank = scan::contains(" \t\r\n", {&c, 1});
    if (!is_blank || !text.ends_with(' ')) text += is_blank ? ' ' : c;
  }
  const std::string verb = as_keyword(text.substr(0, text.find_first_of(" ;(")));
  return {.text = text.empty() ? "empty statement" : text, .command = verb.empty() ? "statement" : verb};
}

/// An ErrorResponse or a NoticeResponse. Its code is the SQLSTATE.
PacketLabel error_label(std::string_view body) {
  std::string_view severity;
  std::string_view code;
  std::string_view message;
  while (!body.empty() && body.front() != '\0') {
    const char field = scan::take(body, 1).front();
    const std::string_view value = take_c_string(body);
    if (field == 'S') severity = value;
    if (field == 'C') code = value.substr(0, 5);
    if (field == 'M') message = value;
  }
  const std::string command = fmt::format("{} {}", as_keyword(severity), code);
  return {.text = fmt::format("{}: {}", command, message), .command = command};
}

void add_frontend_message(char type, std::string_view body, std::vector<PacketLabel>& labels) {
  if (type == 'Q') labels.push_back(statement_label(take_c_string(body)));
  if (type == 'p') labels.push_back(same_label("authentication"));
  if (type == 'X') labels.push_back(same_label("terminate"));
  if (type == 'P') {
    take_c_string(body);  // the statement's name
    labels.push_back(statement_label(take_c_string(body)));
  }
  if (type != 'B') return;
  take_c_string(body);  // the portal's name
  const std::string_view statement = take_c_string(body);
  scan::take(body, std::size_t{2} * take_number(body, 2));  // the formats
  const std::string values = take_values(body);
  if (labels.empty()) labels.push_back({.text = fmt::format("EXECUTE {}", statement), .command = "EXECUTE"});
  if (!values.empty()) labels.back().text += " with " + values;
}

/// `first_row` is that of the result which is not complete yet.
void add_backend_message(char type, std::string_view body, std::vector<PacketLabel>& labels, std::string& first_row) {
  if (type == 'E' || type == 'N') labels.push_back(error_label(body));
  if (type == 'R' && labels.empty()) labels.push_back(same_label("authentication"));
  if (type == 'D' && first_row.empty()) first_row = take_values(body);
  if (type == 'C') {
    labels.push_back(statement_label(take_c_string(body)));
    if (!first_row.empty()) labels.back().text += " (" + first_row + ")";
    first_row.clear();
  }
  if (type != 'A') return;
  take_number(body, 4);  // the process
  const std::string_view channel = take_c_string(body);
  labels.push_back({.text = fmt::format("NOTIFY {} {}", channel, take_c_string(body)), .command = "NOTIFY"});
}

/// The first message of a client has no type.
Label startup_label(std::string_view data) {
  constexpr std::uint32_t kMajorVersion = 3;
  constexpr std::uint32_t kCancelRequest = 80877102;
  constexpr std::uint32_t kSslRequest = 80877103;
  constexpr std::uint32_t kGssRequest = 80877104;
  const std::size_t size = data.size();
  if (size < 8 || take_number(data, 4) != size) return std::nullopt;
  const std::uint32_t code = take_number(data, 4);
  if (code == kCancelRequest) return same_label("cancel request");
  if (code == kSslRequest || code == kGssRequest) return same_label("request for encryption");
  if (code >> 16U != kMajorVersion) return std::nullopt;
  PacketLabel label = same_label("startup");
  while (!data.empty()) {
    const std::string_view name = take_c_string(data);
    const std::string_view value = take_c_string(data);
    if (name == "user" || name == "database") label.text += fmt::format(" {}={}", name, value);
  }
  return label;
}

Label postgres_label(std::string_view data, Direction direction) {
  constexpr std::uint32_t kMaxLength = 1U << 24U;  // so the first byte of a length is 0, which text never has
  constexpr std::size_t kHeaderBytes = 5;
  const bool is_request = direction == Direction::request;
  if (Label startup = is_request ? startup_label(data) : std::nullopt) return startup;
  std::vector<PacketLabel> labels;
  std::string first_row;
  char type = 0;
  while (data.size() >= kHeaderBytes) {
    type = scan::take(data, 1).front();
    const std::uint32_t length = take_number(data, 4);
    const bool is_known = scan::contains(is_request ? "BCDEFHPQSXcdfp" : "123ACDEGHIKNRSTVWZcdnstv", {&type, 1});
    if (!is_known || length < 4 || length >= kMaxLength) return std::nullopt;
    const std::string_view body = scan::take(data, length - 4);
    if (is_request) add_frontend_message(type, body, labels);
    if (!is_request) add_backend_message(type, body, labels, first_row);
  }
  if (labels.empty() && !is_request && type == 'Z') return same_label("ready for a query");
  return joined_labels(labels);
}

}  // namespace

PacketLabel label_of_packet(std::string_view data, Direction direction) {
  constexpr std::size_t kMinLineBytes = 3;
  const std::string size = plural(data.size(), "byte");
  data = data.substr(0, kMaxLabelledBytes);
  if (Label label = http_label(data)) return *label;
  if (Label label = redis_label(data, direction)) return *label;
  if (Label label = postgres_label(data, direction)) return *label;
  data = scan::trimmed(data, " \t\r\n");
  const std::string_view line = scan::trimmed(scan::take_line(data));
  return {.text = line.size() >= kMinLineBytes && is_text(line) ? std::string(line) : size, .command = size};
}

}  // namespace sim::servers
