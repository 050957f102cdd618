// Packets: the messages of real servers, in the form that traces give them.
//
//   {"from_port":32768,"to_port":6379,"connection":1,"size":35,
//    "label":"SADD numbers 50","command":"SADD","data":"*3..$4..","bytes":"KjMN"}
//
// `data` has a dot for each byte that cannot be printed, and `bytes` has all of them in base64.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/core/describe.hpp"
#include "sim/core/value.hpp"

namespace sim::packets {

/// What a stored run keeps of each packet.
enum class Detail : std::uint8_t {
  labels,      ///< its command stands as its label
  beginnings,  ///< its label, and the first kBeginningBytes of its data
  bytes,
};
SIM_DESCRIBE_ENUM(Detail, labels, beginnings, bytes)

inline constexpr std::size_t kBeginningBytes = 96;

/// That of a scenario's document.
Detail stored_detail(const Value& scenario);

/// Removes from a line of a trace what that detail leaves out. A line without a packet stays as it is.
void reduce(std::string& line, Detail detail);

/// Whether today's line says what the stored one says. That may have less of a packet, or come from a release without labels.
bool is_same_line(std::string_view stored, std::string_view today);

/// What a message of that type and JSON says: "POST /orders", "end of the connection (FIN)". Empty: it is Faultline's own.
std::string label_of(std::string_view type, std::string_view value);

/// Whether it is the label of a packet without data, which opens or closes a connection.
bool is_about_connection(std::string_view label);

bool is_packet(const Value& value);

/// Nothing: the trace does not have all of them.
std::optional<std::string> bytes_of(const Value& packet);

/// The JSON of any message, without what nobody can read.
std::string without_bytes(std::string_view json);

/// The member `data` in the JSON of a packet, with its escapes. Empty: it has none, or it is another message.
std::string_view data_in(std::string_view json);

/// Whether a trace has lost some of the data of the packet with this JSON.
bool is_reduced(std::string_view json);

/// As `tcpdump -A` shows bytes: a dot for each that cannot be printed. Text in UTF-8 keeps its letters.
std::string printable(std::string_view bytes);

/// All that the trace has of its data, with line breaks where they are known.
std::string text_of(const Value& packet);

}  // namespace sim::packets
