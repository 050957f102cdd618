#include "tools/traces/documents.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>

#include "sim/core/parse_json.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/compressed.hpp"
#include "tools/traces/protobuf.hpp"

namespace sim::imports {

namespace {

constexpr std::size_t kLargestDocument = std::size_t{256} << 20U;
constexpr std::size_t kLargestUnpacked = std::size_t{1} << 30U;
constexpr std::size_t kPiece = std::size_t{1} << 16U;
constexpr std::size_t kPrefix = 4;  // the length before each message of the Collector's `file` exporter, big-endian

/// A file in which one can look ahead.
class Bytes {
 public:
  Bytes(cli::InputFile& file, std::string_view head) : file_(file), buffer_(head) {}

  /// The next `size` bytes, or fewer at the end of the file. They are valid until the next call.
  std::string_view peek(std::size_t size) {
    if (buffer_.size() - at_ < size) buffer_.erase(0, std::exchange(at_, 0));
    while (buffer_.size() - at_ < size && !ended_) {
      const std::size_t filled = buffer_.size();
      buffer_.resize(filled + kPiece);
      buffer_.resize(filled + file_.read(buffer_.data() + filled, kPiece));
      ended_ = buffer_.size() == filled;
    }
    return std::string_view(buffer_).substr(at_, size);
  }
  void skip(std::size_t size) { at_ += size; }

 private:
  cli::InputFile& file_;
  std::string buffer_;
  std::size_t at_ = 0;
  bool ended_ = false;
};

/// Finds the end of a value by its brackets. The parser judges what lies between them.
class Brackets {
 public:
  /// Whether this character ends the value.
  bool ends(char c) {
    if (quoted_) {
      quoted_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
      return false;
    }
    quoted_ = c == '"';
    if (c == '{' || c == '[') ++depth_;
    return (c == '}' || c == ']') && --depth_ == 0;
  }
  bool inside() const { return depth_ > 0; }

 private:
  std::size_t depth_ = 0;
  bool quoted_ = false;
  bool escaped_ = false;
};

bool is_utf16(std::string_view head) { return head.starts_with("\xFF\xFE") || head.starts_with("\xFE\xFF"); }

/// OTLP begins with the tag of field 1, which is a line break too. No text has the tag of field 2, which holds the spans.
bool is_protobuf(std::string_view head) { return head.starts_with('\n') && head.find('\x12') != std::string_view::npos; }

std::size_t length_in(std::string_view prefix) {
  std::size_t length = 0;
  for (const char c : prefix.substr(0, kPrefix)) length = length << 8U | static_cast<unsigned char>(c);
  return length;
}

bool is_prefixed(std::string_view head) {
  if (head.size() <= kPrefix || length_in(head) > kLargestDocument || is_protobuf(head)) return false;
  const std::string_view message = head.substr(kPrefix, length_in(head));
  if (message.starts_with("{\"resource")) return message.size() < length_in(head) || message.ends_with('}');
  return cli::is_compressed(message) || (is_protobuf(message) && first_field_fits(message, length_in(head)));
}

TakeDocument adding_to(Recording& into) {
  return [&into](const Value& document) { return add_document(into, document); };
}

std::optional<Error> add_json(const TakeDocument& take, std::string_view text) {
  const auto value = parse_json(text);
  return value ? take(*value) : value.error();
}

Error within(const std::string& place, const Error& error) {
  return {error.where.empty() ? place : place + ": " + error.where, error.what};
}

/// `line` is that of the text's beginning.
std::optional<Error> add_json_at(const TakeDocument& take, std::string_view text, std::size_t line) {
  std::optional<Error> error = add_json(take, text);
  if (!error || line == 1) return error;
  std::string& where = error->where;
  if (!where.starts_with("line ")) return within(fmt::format("line {}", line), *error);
  std::size_t inner = 1;
  const char* rest = std::from_chars(where.data() + 5, where.data() + where.size(), inner).ptr;
  where = fmt::format("line {}{}", line + inner - 1, rest);
  return error;
}

std::optional<Error> read_json(Bytes& in, const TakeDocument& take, std::size_t line) {
  std::string text;
  Brackets brackets;
  for (std::string_view piece = in.peek(kPiece); !piece.empty(); piece = in.peek(kPiece)) {
    in.skip(piece.size());
    for (const char c : piece) {
      if (!brackets.inside() && c != '{' && c != '[') {
        line += c == '\n' ? 1 : 0;
        if (c == '\0' || std::isspace(static_cast<unsigned char>(c)) != 0) continue;
        return Error{
            fmt::format("line {}", line),
            "it is not JSON or OTLP's protobuf, plain or in gzip or zstd: expected traces of OpenTelemetry, Jaeger or Zipkin"};
      }
      text += c;
      if (!brackets.ends(c)) continue;
      if (auto error = add_json_at(take, text, line)) return error;
      line += static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
      text.clear();
    }
    if (text.size() > kLargestDocument)
      return Error{fmt::format("line {}", line), "one JSON value has more than 256 MiB: split it, or write one request a line"};
  }
  return text.empty() ? std::nullopt : add_json_at(take, text, line);
}

std::optional<Error> read_utf16(Bytes& in, Recording& into) {
  const std::string_view text = in.peek(cli::kMostText + 1);
  const auto value = text.size() > cli::kMostText ? Error{"", "it has more than 64 MiB"} : parse_lenient_json(text);
  return value ? add_document(into, *value)
               : Error{value.error().where, value.error().what + "; it is in UTF-16: save it as UTF-8"};
}

std::optional<Error> add_message(Recording& into, std::string_view message) {
  const auto plain = cli::is_compressed(message) ? cli::decompressed(message, kLargestDocument) : std::string(message);
  if (!plain) return plain.error();
  return plain->starts_with('{') ? add_json(adding_to(into), *plain) : add_protobuf(into, *plain);
}

std::optional<Error> read_prefixed(Bytes& in, Recording& into) {
  for (std::size_t number = 1; !in.peek(1).empty(); ++number) {
    const std::string place = fmt::format("message {}", number);
    const std::size_t length = length_in(in.peek(kPrefix));
    if (length > kLargestDocument) return Error{place, "its length is more than 256 MiB: the file is damaged"};
    const std::string_view whole = in.peek(kPrefix + length);
    if (whole.size() < kPrefix + length) return Error{place, "the file ends within it: copy the file when its writer has stopped"};
    if (const auto error = add_message(into, whole.substr(kPrefix))) return within(place, *error);
    in.skip(whole.size());
  }
  return std::nullopt;
}

/// A file that is emptied while its writer has it open gets NUL bytes in place of what it had. A length begins with some too, and
/// those stay. Returns whether any were skipped.
bool skip_hole(Bytes& in) {
  bool skipped = false;
  for (std::string_view head = in.peek(kPiece); head.starts_with('\0') && !is_prefixed(head); head = in.peek(kPiece)) {
    const std::size_t zeros = std::min(head.find_first_not_of('\0'), head.size());
    in.skip(zeros < kPrefix ? 1 : zeros - (kPrefix - 1));
    skipped = true;
  }
  return skipped;
}

/// Such a hole may end within a line, since writers have buffers. Returns whether the rest of a line was skipped.
bool skip_torn_line(Bytes& in) {
  const std::string_view head = in.peek(cli::kMostText);
  const std::size_t end = head.find('\n');
  if (end == std::string_view::npos || !head.substr(end + 1).starts_with("{\"")) return false;
  const std::string_view line = head.substr(0, end);
  if (line.ends_with('[') || line.ends_with(',') || parse_json(line)) return false;  // a list goes on, or the line is whole
  in.skip(end + 1);
  return true;
}

std::optional<Error> read_plain(Bytes& in, Recording& into) {
  const bool hole = skip_hole(in);
  if (hole) into.notes.insert("NUL bytes at the beginning of a file are skipped");
  const std::string_view head = in.peek(kPiece);
  if (is_utf16(head)) return read_utf16(in, into);
  if (is_prefixed(head)) return read_prefixed(in, into);
  if (is_protobuf(head)) {
    const std::string_view all = in.peek(kLargestDocument + 1);
    return all.size() > kLargestDocument ? Error{"", "one protobuf message has more than 256 MiB: split it"}
                                         : add_protobuf(into, all);
  }
  if (head.starts_with("\xEF\xBB\xBF")) in.skip(3);
  const bool torn = hole && skip_torn_line(in);
  if (torn) into.notes.insert("the rest of a line after those NUL bytes is skipped");
  return read_json(in, adding_to(into), torn ? 2 : 1);
}

std::optional<Error> read_compressed(Bytes& in, Recording& into) {
  const std::string_view all = in.peek(kLargestUnpacked + 1);
  auto plain = all.size() > kLargestUnpacked ? Error{"", "it has more than 1 GiB"} : cli::decompressed(all, kLargestUnpacked);
  if (!plain) return Error{"", "cannot read it: " + plain.error().what};
  cli::InputFile file = cli::InputFile::of_text(*std::move(plain));
  Bytes unpacked(file, {});
  return read_plain(unpacked, into);
}

}  // namespace

Result<cli::InputFile> open_traces(const std::string& path) {
  std::error_code none;
  if (!path.ends_with(".zst") || !std::filesystem::is_regular_file(path, none)) return cli::InputFile::open_raw(path);
  auto raw = cli::InputFile::open_raw(path);
  if (!raw) return raw;
  // InputFile unpacks piece by piece, so that such a file may be of any size.
  const bool zstd = Bytes(*raw, {}).peek(4) == "\x28\xB5\x2F\xFD";
  return zstd ? cli::InputFile::open(path) : cli::InputFile::open_raw(path);
}

bool is_binary(std::string_view head) {
  return cli::is_compressed(head) || is_protobuf(head) || head.starts_with('\0') || is_prefixed(head);
}

std::optional<Error> read_documents(cli::InputFile& file, Recording& into, std::string_view head) {
  Bytes in(file, head);
  std::optional<Error> error = cli::is_compressed(in.peek(kPiece)) ? read_compressed(in, into) : read_plain(in, into);
  if (!file.error().empty()) return Error{"", "cannot read it: " + file.error()};
  ++into.file;
  return error;
}

std::optional<Error> read_documents(cli::InputFile& file, const TakeDocument& take, std::string_view head) {
  Bytes in(file, head);
  if (in.peek(kPiece).starts_with("\xEF\xBB\xBF")) in.skip(3);
  std::optional<Error> error = read_json(in, take, 1);
  if (!file.error().empty()) return Error{"", "cannot read it: " + file.error()};
  return error;
}

}  // namespace sim::imports
