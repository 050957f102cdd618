// The packets of real servers as a capture, for Wireshark and tshark. The format is pcapng (draft-ietf-opsawg-pcapng).
//
// Each packet stands at the time of its arrival, so a lost one appears only when TCP has sent it again. The simulator has no
// headers, so these are made up: node n has the address 10.0.0.n, and sequence numbers count the bytes that have arrived.
#include <algorithm>
#include <map>
#include <tuple>

#include "sim/core/numerals.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/core/utf8.hpp"
#include "sim/export/parts.hpp"
#include "sim/trace/packets.hpp"

namespace sim::exports {

namespace {

/// In the network's byte order. The section's header says that the file has it too.
class Octets {
 public:
  Octets& u8(std::uint64_t value) { return integer(value, 1); }
  Octets& u16(std::uint64_t value) { return integer(value, 2); }
  Octets& u32(std::uint64_t value) { return integer(value, 4); }
  Octets& u64(std::uint64_t value) { return integer(value, 8); }
  Octets& bytes(std::string_view more) {
    text_ += more;
    return *this;
  }
  Octets& padded(std::string_view more) { return bytes(more).bytes(std::string((4 - more.size() % 4) % 4, '\0')); }
  /// An option, or a record of names.
  Octets& option(std::uint16_t code, std::string_view value) { return u16(code).u16(value.size()).padded(value); }

  const std::string& text() const { return text_; }

 private:
  Octets& integer(std::uint64_t value, unsigned size) {
    while (size-- > 0) text_ += static_cast<char>(value >> (8 * size));
    return *this;
  }

  std::string text_;
};

/// RFC 1071. It replaces the two zeros at `offset`. `covered` precedes the packet in the sum.
std::string with_checksum(std::string packet, std::size_t offset, const std::string& covered = {}) {
  const std::string all = covered + packet;
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < all.size(); ++i) sum += std::uint64_t{static_cast<unsigned char>(all[i])} << (i % 2 == 0 ? 8U : 0U);
  while (sum > 0xffffU) sum = (sum & 0xffffU) + (sum >> 16U);
  return packet.replace(offset, 2, Octets().u16(~sum).text());
}

std::uint32_t address_of(std::uint32_t node) { return 0x0a000001U + node; }

enum class IpProtocol : std::uint8_t { tcp = 6, udp = 17 };

class CaptureFile {
 public:
  CaptureFile(const Timeline& timeline, const std::string& comment, Writer& out) : out_(out) {
    constexpr std::uint16_t kComment = 1;
    constexpr std::uint16_t kLinkTypeRaw = 101;
    constexpr std::uint16_t kTimeResolution = 9;
    constexpr std::uint16_t kRecordOfIpv4 = 1;
    write(Block::section_header, Octets().u32(0x1a2b3c4d).u16(1).u16(0).u64(UINT64_MAX).option(kComment, comment).option(0, ""));
    write(Block::interface, Octets().u16(kLinkTypeRaw).u16(0).u32(0).option(kTimeResolution, "\x09").option(0, ""));
    Octets names;
    for (std::uint32_t node = 0; node < timeline.nodes.size(); ++node)
      names.option(kRecordOfIpv4, Octets().u32(address_of(node)).bytes(one_line(timeline.nodes[node].name)).u8(0).text());
    write(Block::name_resolution, names.option(0, ""));
  }

  /// `segment` has zeros for its checksum, at `checksum_offset`.
  void add(Time at, std::uint32_t from, std::uint32_t to, IpProtocol protocol, const Octets& segment, std::size_t checksum_offset) {
    constexpr std::size_t kHeaderBytes = 20;
    constexpr std::uint16_t kDoNotFragment = 0x4000;
    constexpr std::uint8_t kTimeToLive = 64;
    is_empty_ = false;
    const std::size_t size = segment.text().size();
    const auto number = static_cast<std::uint8_t>(protocol);
    const std::string addresses = Octets().u32(address_of(from)).u32(address_of(to)).text();
    Octets header;
    header.u8(0x45).u8(0).u16(kHeaderBytes + size).u16(0).u16(kDoNotFragment).u8(kTimeToLive).u8(number).u16(0).bytes(addresses);
    const std::string pseudo_header = Octets().bytes(addresses).u16(number).u16(size).text();
    const std::string packet = with_checksum(header.text(), 10) + with_checksum(segment.text(), checksum_offset, pseudo_header);
    write(Block::packet,
          Octets().u32(0).u64(static_cast<std::uint64_t>(at.ns)).u32(packet.size()).u32(packet.size()).padded(packet));
  }

  bool is_empty() const { return is_empty_; }

 private:
  enum class Block : std::uint32_t { interface = 1, name_resolution = 4, packet = 6, section_header = 0x0a0d0d0a };

  void write(Block type, const Octets& body) {
    const std::size_t size = body.text().size() + 12;
    out_ += Octets().u32(static_cast<std::uint32_t>(type)).u32(size).bytes(body.text()).u32(size).text();
  }

  Writer& out_;
  bool is_empty_ = true;
};

/// Turns the messages of a run into packets.
class Capturer {
 public:
  Capturer(const Timeline& timeline, CaptureFile& file) : timeline_(timeline), file_(file) {}

  void see(const Timeline::Message& message) {
    const Result<Value> value = parse_json(valid(timeline_.value_of(message)));
    if (!value || !timeline_.nodes[message.to].has_packets) return;
    const std::string& type = timeline_.text(message.type);
    if (type == "HalfClosed" || type == "Disconnected") return see_end(message, *value);
    if (!packets::is_packet(*value)) return;
    const std::string data = packets::bytes_of(*value).value_or("");
    if (type == "datagram") return send_datagram(message, *value, data);
    const bool is_on_port = tree::has(*value, "connection") && tree::integer(*value, "to_port") != 0;
    if (is_on_port) return see_segment(message, *value, type, data);
    if (!data.empty()) ++others_;
  }

  /// Those with data that are neither TCP nor UDP.
  std::uint64_t others() const { return others_; }

 private:
  static constexpr unsigned kFin = 0x01;
  static constexpr unsigned kSyn = 0x02;
  static constexpr unsigned kReset = 0x04;
  static constexpr unsigned kPush = 0x08;
  static constexpr unsigned kAck = 0x10;
  /// The length of an IP packet has 16 bits.
  static constexpr std::size_t kMaxSegmentBytes = 65'000;

  /// One end of a connection.
  struct Socket {
    std::uint32_t node = 0;
    std::uint16_t port = 0;
    std::uint32_t next = 0;  ///< the sequence number
    bool has_ended = false;
  };
  using SocketKey = std::tuple<std::int64_t, std::uint32_t, std::uint32_t>;  // the connection, the node and its peer

  Socket& socket_of(std::int64_t connection, std::uint32_t node, std::uint32_t peer, std::int64_t port) {
    // By another first number, Wireshark knows a new connection between the same ports.
    const auto first = static_cast<std::uint32_t>(mix(static_cast<std::uint64_t>(connection), node));
    const Socket socket{.node = node, .port = static_cast<std::uint16_t>(port), .next = first};
    return sockets_.try_emplace({connection, node, peer}, socket).first->second;
  }

  void see_segment(const Timeline::Message& message, const Value& packet, std::string_view type, std::string_view data) {
    const std::int64_t connection = tree::integer(packet, "connection");
    Socket& from = socket_of(connection, message.from, message.to, tree::integer(packet, "from_port"));
    Socket& to = socket_of(connection, message.to, message.from, tree::integer(packet, "to_port"));
    if (type == "open") send(message.ended, from, to, kSyn);
    if (type == "accept") {
      send(message.ended, from, to, kSyn | kAck);
      send(message.ended, to, from, kAck);
    }
    if (type == "refuse" || type == "reset") send(message.ended, from, to, kReset | kAck);
    if (type == "fin") send(message.ended, from, to, kFin | kAck);
    for (std::size_t offset = 0; type == "data" && offset < data.size(); offset += kMaxSegmentBytes)
      send(message.ended, from, to, kPush | kAck, data.substr(offset, kMaxSegmentBytes));
  }

  /// The engine tells a node that its peer has gone. No packet says that it has timed out.
  void see_end(const Timeline::Message& message, const Value& news) {
    const std::int64_t connection = tree::integer(news, "connection/number");
    const auto from = sockets_.find({connection, message.from, message.to});
    const std::string why = tree::text(news, "why", "closed");
    if (from == sockets_.end() || why == "timed_out") return;
    send(message.ended, from->second, sockets_.at({connection, message.to, message.from}),
         kAck | (why == "closed" ? kFin : kReset));
  }

  void send(Time at, Socket& from, const Socket& to, unsigned flags, std::string_view data = {}) {
    if (from.has_ended && (flags & kReset) == 0) return;
    // With the largest scale, no window ever looks full.
    const std::string options = (flags & kSyn) != 0 ? Octets().u8(1).u8(3).u8(3).u8(14).text() : "";
    const std::size_t header_words = 5 + options.size() / 4;
    Octets segment;
    segment.u16(from.port).u16(to.port).u32(from.next).u32((flags & kAck) != 0 ? to.next : 0);
    segment.u8(header_words << 4U).u8(flags).u16(UINT16_MAX).u16(0).u16(0).bytes(options).bytes(data);
    file_.add(at, from.node, to.node, IpProtocol::tcp, segment, 16);
    from.next += static_cast<std::uint32_t>(data.size()) + ((flags & (kSyn | kFin)) != 0 ? 1 : 0);
    from.has_ended = from.has_ended || (flags & (kFin | kReset)) != 0;
  }

  void send_datagram(const Timeline::Message& message, const Value& packet, std::string_view data) {
    constexpr std::size_t kHeaderBytes = 8;
    constexpr std::size_t kMaxDatagramBytes = 65'507;
    const auto port = [&](const char* name) { return static_cast<std::uint16_t>(tree::integer(packet, name)); };
    data = data.substr(0, kMaxDatagramBytes);  // only a trace that was edited has more
    Octets datagram;
    datagram.u16(port("from_port")).u16(port("to_port")).u16(kHeaderBytes + data.size()).u16(0).bytes(data);
    file_.add(message.ended, message.from, message.to, IpProtocol::udp, datagram, 6);
  }

  const Timeline& timeline_;
  CaptureFile& file_;
  std::map<SocketKey, Socket> sockets_;
  std::uint64_t others_ = 0;
};

}  // namespace

std::string write_pcap(const Selection& selection, Writer& out) {
  const Timeline& timeline = *selection.timeline;
  std::vector<const Timeline::Message*> arrived;
  for (const std::uint32_t i : selection.messages) {
    if (timeline.messages[i].event != 0 && selection.covers(timeline.messages[i].ended)) arrived.push_back(&timeline.messages[i]);
  }
  std::ranges::sort(arrived, {}, &Timeline::Message::event);
  CaptureFile file(timeline, shortened(joined(title_of(selection) + ".", selection.notice), 1'000), out);
  Capturer capturer(timeline, file);
  for (const Timeline::Message* message : arrived) capturer.see(*message);
  if (file.is_empty()) return joined(selection.notice, "No packet arrives in this part of the run.");
  if (capturer.others() == 0) return selection.notice;
  return joined(selection.notice, "It lacks " + plural(capturer.others(), "packet") + " of Unix sockets or ICMP.");
}

}  // namespace sim::exports
