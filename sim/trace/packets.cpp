#include "sim/trace/packets.hpp"

#include <algorithm>

#include "sim/core/base64.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/scan.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"

namespace sim::packets {

namespace {

/// No string of JSON can hold it, since its quotes would be escaped.
constexpr std::string_view kPacketBegins = R"({"from_port":)";
constexpr std::string_view kBytesMember = R"(,"bytes":")";

constexpr const char* kFinLabel = "end of the connection (FIN)";
constexpr const char* kResetLabel = "reset of the connection (RST)";
constexpr const char* kRefusedLabel = "connection refused";

/// The packet in a line of a trace. That of a lost message lies within a segment of the engine. nullptr: there is none.
Value* packet_in(Value& line) {
  for (const char* path : {"value", "value/what"}) {
    if (is_packet(tree::at(line, path))) return &tree::reach(line, path);
  }
  return nullptr;
}

std::string label_of_data(const Value& packet) {
  if (tree::has(packet, "label")) return tree::text(packet, "label");
  // Without a label, two dots were most likely the end of a line.
  constexpr std::size_t kMinLine = 8;
  constexpr std::size_t kMaxLabel = 48;
  const std::string data = tree::text(packet, "data");
  const std::string_view line = scan::before(data, "..");
  return std::string(scan::beginning(line.size() < kMinLine ? data : line, kMaxLabel));
}

std::string label_of_segment(const Value& segment) {
  const std::string flag = tree::text(segment, "flag");
  if (flag == "syn") return "attempt to connect (SYN)";
  if (flag == "fin") return kFinLabel;
  if (flag == "rst") return kResetLabel;
  return label_of_data(tree::at(segment, "what"));
}

}  // namespace

Detail stored_detail(const Value& scenario) {
  const std::string name = tree::text(scenario, "stored_packets");
  if (name == enum_name(Detail::beginnings)) return Detail::beginnings;
  return name == enum_name(Detail::bytes) ? Detail::bytes : Detail::labels;
}

bool is_about_connection(std::string_view label) {
  return scan::starts_with_any(label, {"new connection ", "connection "}) || label.ends_with("(FIN)") || label.ends_with("(RST)");
}

bool is_packet(const Value& value) { return tree::has(value, "from_port") && tree::has(value, "to_port"); }

void reduce(std::string& line, Detail detail) {
  if (detail == Detail::bytes || !scan::contains(line, kPacketBegins)) return;
  Result<Value> parsed = parse_json(exports::valid(line));
  Value* const packet = parsed ? packet_in(*parsed) : nullptr;
  if (packet == nullptr || !tree::has(*packet, "command")) return;
  if (detail == Detail::labels) {
    tree::put(*packet, "label", tree::text(*packet, "command"));
    tree::erase(*packet, "data");
  } else {
    tree::put(*packet, "data", std::string(scan::beginning(tree::text(*packet, "data"), kBeginningBytes)));
  }
  tree::erase(*packet, "command");
  tree::erase(*packet, "bytes");
  line = parsed->to_json() + "\n";
}

bool is_same_line(std::string_view stored, std::string_view today) {
  if (stored == today) return true;
  if (!scan::contains(stored, kPacketBegins)) return false;
  Result<Value> stored_line = parse_json(stored);
  Result<Value> todays_line = parse_json(today);
  Value* const stored_packet = stored_line ? packet_in(*stored_line) : nullptr;
  Value* const todays_packet = todays_line ? packet_in(*todays_line) : nullptr;
  if (stored_packet == nullptr || todays_packet == nullptr) return false;
  // Releases mask and print data in different ways, so it is compared only up to a mask or a letter beyond ASCII.
  const std::string stored_data = tree::text(*stored_packet, "data");
  const std::string todays_data = tree::text(*todays_packet, "data");
  const auto [in_stored, in_todays] = std::ranges::mismatch(stored_data, todays_data);
  const auto is_masked = [](char c) { return c == '$' || c == '*' || static_cast<unsigned char>(c) >= 0x80U; };
  const bool differs = in_stored != stored_data.end() && in_todays != todays_data.end();
  if (differs && !is_masked(*in_stored) && !is_masked(*in_todays)) return false;
  for (const char* member : {"connection", "label", "command", "data", "bytes"}) {
    tree::erase(*stored_packet, member);
    tree::erase(*todays_packet, member);
  }
  return *stored_line == *todays_line;
}

std::string label_of(std::string_view type, std::string_view value) {
  if (type == "fin" || type == "HalfClosed") return kFinLabel;
  if (type == "reset") return kResetLabel;
  if (type == "refuse") return kRefusedLabel;
  if (type == "echo") return "ping";
  if (type == "echo_reply") return "answer to a ping";
  if (!scan::is_one_of(type, {"data", "datagram", "open", "Segment", "Disconnected"})) return {};
  // The data may be large, and comes last.
  constexpr std::string_view kAfterLabel = R"(,"command":)";
  const bool is_plain = value.starts_with(kPacketBegins) && scan::contains(value, kAfterLabel);
  const Result<Value> parsed = parse_json(exports::valid(is_plain ? std::string(scan::before(value, kAfterLabel)) + "}" : value));
  if (!parsed) return {};
  if (type == "open") return "new connection to port " + std::to_string(tree::integer(*parsed, "to_port"));
  if (type == "Segment") return label_of_segment(*parsed);
  if (type != "Disconnected") return label_of_data(*parsed);
  const std::string why = tree::text(*parsed, "why");
  if (why == "refused") return kRefusedLabel;
  if (why == "timed_out") return "connection timed out";
  return why == "closed" ? kFinLabel : kResetLabel;
}

std::optional<std::string> bytes_of(const Value& packet) {
  std::optional<std::string> bytes = from_base64(tree::text(packet, "bytes"));
  const bool is_whole = bytes && std::ssize(*bytes) == tree::integer(packet, "size");
  return is_whole ? bytes : std::nullopt;
}

std::string without_bytes(std::string_view json) {
  const std::size_t begin = json.find(kBytesMember, json.find(kPacketBegins));
  const std::size_t end = begin == scan::kNowhere ? begin : json.find('"', begin + kBytesMember.size());
  return end == scan::kNowhere ? std::string(json) : std::string(json.substr(0, begin)).append(json.substr(end + 1));
}

std::string_view data_in(std::string_view json) {
  constexpr std::string_view kDataMember = R"(,"data":")";
  const std::size_t begin = json.find(kDataMember, json.find(kPacketBegins));
  return begin == scan::kNowhere ? std::string_view() : scan::before(json.substr(begin + kDataMember.size()), kBytesMember);
}

bool is_reduced(std::string_view json) {
  return json.starts_with(kPacketBegins) && scan::contains(json, R"(,"size":)") && !scan::contains(json, kBytesMember);
}

std::string printable(std::string_view bytes) {
  const bool is_utf8 = exports::valid(bytes) == bytes;
  std::string text(bytes);
  for (char& c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < ' ' || byte == 0x7fU || (byte >= 0x80U && !is_utf8)) c = '.';
  }
  return text;
}

std::string text_of(const Value& packet) {
  const std::optional<std::string> bytes = bytes_of(packet);
  if (!bytes) return tree::text(packet, "data");
  std::string text;
  for (std::string_view rest = *bytes; !rest.empty();) {
    std::string_view line = scan::take_line(rest);
    if (line.ends_with('\r')) line.remove_suffix(1);
    text += printable(line) + "\n";
  }
  return text;
}

}  // namespace sim::packets
