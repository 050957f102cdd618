// Network: decides the fate of each message between two nodes. It is a pure value; the engine calls it once per message.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/pair_table.hpp"
#include "sim/core/payload.hpp"
#include "sim/core/random.hpp"

namespace sim {

/// The shapes of a random duration.
enum class LatencyKind : std::uint8_t { fixed, uniform, exponential, log_normal, pareto };
SIM_DESCRIBE_ENUM(LatencyKind, fixed, uniform, exponential, log_normal, pareto)

/// A distribution of durations, for links and disks.
struct Latency {
  LatencyKind kind = LatencyKind::fixed;
  Duration least{};     ///< the minimum, for all kinds except log-normal; fixed: the value itself
  Duration greatest{};  ///< uniform: the maximum
  Duration mean{};      ///< exponential: mean of the part above the minimum
  Duration median{};    ///< log-normal
  Ratio shape{};        ///< log-normal: sigma; pareto: alpha (above 1 it has a mean)
  SIM_DESCRIBE(Latency, kind, least, greatest, mean, median, shape)

  static constexpr Latency fixed(Duration value) { return {.least = value}; }
  static constexpr Latency uniform(Duration least, Duration greatest) {
    return {.kind = LatencyKind::uniform, .least = least, .greatest = greatest};
  }
  bool is_zero() const { return kind == LatencyKind::fixed && least == Duration{}; }
  Duration sample(Rng& rng) const;
  /// A value in the middle of the distribution.
  Duration usual() const;
};

/// How one direction of one link behaves.
struct Link {
  Latency latency = Latency::uniform(1_ms, 5_ms);
  Ratio loss{};                        ///< share of messages that never arrive
  Ratio duplicate{};                   ///< share of messages that arrive twice; the copy has its own latency
  Ratio corrupt{};                     ///< share of messages that arrive with a flipped bit
  bool fifo = false;                   ///< no message overtakes another; false: only latency decides
  std::uint64_t bytes_per_second = 0;  ///< bandwidth; messages wait for the wire; 0: unlimited
  SIM_DESCRIBE(Link, latency, loss, duplicate, corrupt, fifo, bytes_per_second)
};

/// The place of a host. Zones are numbered over all regions.
struct Place {
  std::uint32_t zone = 0;
  std::uint32_t region = 0;
  SIM_DESCRIBE(Place, zone, region)
};

/// The distance between two hosts.
enum class Distance : std::uint8_t {
  host,    ///< both nodes are on the same host: the loopback
  zone,    ///< two hosts in one zone
  region,  ///< two zones in one region
  world,   ///< two regions
};
SIM_DESCRIBE_ENUM(Distance, host, zone, region, world)

/// The default loopback of a host.
inline constexpr Link kLoopback{.latency = Latency::fixed(20_us)};

/// If a disturbance limits the bandwidth of a link, the link keeps as many messages as it can send in this time. It loses the
/// others. So little is still on its way when the disturbance ends.
inline constexpr Duration kSlowedKeeps = 1_s;

/// A temporary fault for messages from one set of hosts to another. Messages between two nodes of one host never use a network
/// card, and are never disturbed.
struct Disturbance {
  std::vector<std::uint8_t> from;  ///< by host: 1 if it belongs to the first set; hosts beyond the end do not
  std::vector<std::uint8_t> to;    ///< by host: 1 if it belongs to the second set
  bool both_ways = true;
  bool cut = false;   ///< all messages are lost
  bool clog = false;  ///< messages are held, and sent again when the disturbance ends
  Ratio loss{};       ///< added to the link's own
  Ratio duplicate{};
  Ratio corrupt{};
  Duration delay{};                    ///< added to the link's own
  Duration jitter{};                   ///< an added random delay from 0 to this
  Duration burst{};                    ///< length of bursts: in a share `loss` of them, all messages are lost; 0: no bursts
  std::uint64_t bytes_per_second = 0;  ///< maximum; 0: the link's own bandwidth. See kSlowedKeeps
  std::vector<std::uint16_t> ring{};   ///< replaces `from` and `to`: by host, its place in a ring, from 1; 0: none
  std::uint16_t ring_size = 0;
  std::uint16_t ring_reach = 0;  ///< how many places away a host can see, in each direction
  SIM_DESCRIBE(Disturbance, from, to, both_ways, cut, clog, loss, duplicate, corrupt, delay, jitter, burst, bytes_per_second, ring,
               ring_size, ring_reach)

  bool hits(HostId sender, HostId receiver) const {
    if (sender == receiver) return false;
    if (ring_size > 0) return too_far(at(ring, sender), at(ring, receiver));
    return (at(from, sender) != 0 && at(to, receiver) != 0) || (both_ways && at(from, receiver) != 0 && at(to, sender) != 0);
  }
  /// The host that counts for one at the site of another: the site, unless the disturbance is aimed at the host itself.
  HostId stand_in(HostId host, HostId site) const {
    return at(ring, host) != 0 || at(from, host) != 0 || (at(to, host) != 0 && at(from, site) == 0) ? host : site;
  }

 private:
  template <class T>
  static T at(const std::vector<T>& by_host, HostId host) {
    return index(host) < by_host.size() ? by_host[index(host)] : T{};
  }
  bool too_far(std::uint16_t a, std::uint16_t b) const {
    if (a == 0 || b == 0) return false;
    const int apart = a < b ? b - a : a - b;
    return std::min(apart, ring_size - apart) > ring_reach;
  }
};

/// The fate of a message.
enum class Fate : std::uint8_t { delivered, lost, cut, clogged };

struct Route {
  Fate fate = Fate::delivered;
  Time arrives{};               ///< if it is delivered
  bool corrupt = false;         ///< it arrives with a flipped bit
  std::optional<Time> again{};  ///< arrival time of the duplicate, if there is one
  Duration queued{};            ///< how long it waits for the wire, behind earlier messages
};

/// The size of a message: what it states (wire_bytes), or the length of its text. Only a link with a bandwidth asks for it, so most
/// texts are never written.
class MessageSize {
 public:
  MessageSize(std::uint64_t bytes) : bytes_(bytes) {}  // NOLINT(google-explicit-constructor)
  /// `text` must be empty, and is empty again afterwards. Its memory is reused.
  MessageSize(const Payload& what, std::string& text) : what_(&what), text_(&text) {}

  std::uint64_t bytes() {
    if (!bytes_ && what_->type().wire_bytes != nullptr) bytes_ = what_->wire_bytes();
    if (!bytes_) {
      what_->json(*text_);
      bytes_ = text_->size();
      text_->clear();
    }
    return *bytes_;
  }
  /// Whether somebody knows it.
  bool known() const { return bytes_.has_value(); }

 private:
  const Payload* what_ = nullptr;
  std::string* text_ = nullptr;
  std::optional<std::uint64_t> bytes_;
};

/// All links of a world. Every message has its own random stream, named by its sender, its receiver and its number among the
/// sender's messages. Loss, duplication, corruption and latency have fixed places in this stream. So changing one decision does
/// not change the others.
///
/// The link between two nodes depends on their distance, unless the pair has its own link. By default, each node has its own
/// host, and all hosts are in one zone. put_node() and put_host() change this.
class Network {
 public:
  Network() = default;
  /// `standard` is the link between any two hosts.
  Network(std::uint64_t seed, const Link& standard);

  /// From now on, the streams of messages come from another seed.
  void reseed(std::uint64_t seed) { key_ = Rng(seed, "net", 0).key(); }

  /// From now on, the streams of messages are named by the time of sending and by their type, and not by their number.
  void draw_by_time() {
    by_time_ = true;
    plain_ = false;
  }
  bool draws_by_time() const { return by_time_; }

  /// Sets the link between nodes at this distance.
  void set_link(Distance distance, const Link& link);
  /// Sets one direction of the link between two nodes.
  void set_link(NodeId from, NodeId to, const Link& link);
  const Link& link(NodeId from, NodeId to) const;
  /// How long a message that is sent now waits for the wire.
  Duration backlog(NodeId from, NodeId to, Time now) const;
  /// No link loses a greater share of its messages by itself.
  Ratio greatest_loss() const { return greatest_loss_; }

  /// Sets the host of a node. By default, each node has its own host with the same number.
  void put_node(NodeId node, HostId host);
  /// A node that has joined a process has the links of that process.
  void put_into_process(NodeId node, NodeId process);
  /// Sets the place of a host.
  void put_host(HostId host, Place place);
  /// The host stands at the site of another. It has that host's disturbances, and the links of its node `like`.
  void put_at_site(HostId host, HostId site, NodeId like);
  Distance distance(HostId from, HostId to) const;
  HostId host_of(NodeId node) const { return index(node) < hosts_.size() ? hosts_[index(node)] : HostId{index(node)}; }

  /// Adds a disturbance with a number that the caller chooses. The next functions remove one, or all.
  void disturb(std::uint32_t number, Disturbance disturbance);
  void calm(std::uint32_t number);
  void calm_all();
  /// Adds a disturbance that hits only the messages for which the caller of route() selects it.
  void disturb_selected(std::uint32_t number, Disturbance disturbance);
  /// Whether that one lies on the way between these nodes.
  bool can_select(std::uint32_t number, NodeId from, NodeId to) const;
  /// From now on, no disturbance affects messages between two of these hosts. By host: 1 if it is one of them.
  void spare(std::vector<std::uint8_t> hosts) { spared_ = std::move(hosts); }
  /// Whether some hosts are spared, and these two nodes are not both on them.
  bool outside_core(NodeId a, NodeId b) const { return !spared_.empty() && !spared(host_of(a), host_of(b)); }
  bool disturbed_by(std::uint32_t number) const;
  bool disturbed() const { return !disturbances_.empty() || !selective_.empty(); }
  /// Whether a disturbance affects messages in that direction.
  bool disturbed(NodeId from, NodeId to) const;
  /// Whether a message sent now would be held.
  bool clogged(NodeId from, NodeId to) const;
  /// Whether one of these selected disturbances would hold it.
  bool clogged_by(std::span<const std::uint32_t> selected) const;
  /// Whether it would be held, or lost to a partition.
  bool blocked(NodeId from, NodeId to) const;

  /// Whether it would be held, or lost for certain.
  bool dead(NodeId from, NodeId to) const;

  /// Whether every message arrives exactly once, unchanged, after the latency of its link. Then the caller needs only flight().
  bool plain() const { return plain_; }
  /// The latency of the n-th message of `from`, while the network is plain.
  Duration flight(NodeId from, NodeId to, std::uint64_t n) const {
    const Latency& latency = links_[static_cast<std::size_t>(Distance::zone)].latency;
    if (latency.kind == LatencyKind::fixed) return latency.least;
    Rng rng(message_key(from, to, n), kLatencyDraw);
    return latency.sample(rng);
  }
  /// The fate of the n-th message of `from`.
  Route route(NodeId from, NodeId to, std::uint64_t n, Time now, MessageSize& size);
  Route route(NodeId from, NodeId to, std::uint64_t n, Time now, MessageSize& size, std::span<const std::uint32_t> selected);
  Route route(NodeId from, NodeId to, std::uint64_t n, Time now, std::uint64_t bytes) {
    MessageSize size(bytes);
    return route(from, to, n, now, size);
  }

  friend void hash_into(Digest& d, const Network& network);

 private:
  static constexpr std::uint64_t kLatencyDraw = 16;  // place of the latency in a message's stream
  std::uint64_t message_key(NodeId from, NodeId to, std::uint64_t n) const {
    return Rng::derive(key_, std::uint64_t{index(from)} << 32U | index(to), n);
  }
  void see_if_plain();
  NodeId process_of(NodeId node) const { return index(node) < processes_.size() ? processes_[index(node)] : node; }

  struct Wire {  // state of the link between two hosts, if it needs one
    Time last_arrival{};
    Time free_at{};
  };
  /// The combined effect of all disturbances on one message.
  struct Trouble {
    bool cut = false;
    bool clog = false;
    bool burst = false;
    std::uint64_t loss = 0;
    std::uint64_t duplicate = 0;
    std::uint64_t corrupt = 0;
    Duration delay{};
    Duration jitter{};
    std::uint64_t bytes_per_second = 0;
  };
  Trouble trouble(const Link& link, NodeId from, NodeId to, Time now) const;
  bool spared(HostId from, HostId to) const {
    return index(from) < spared_.size() && index(to) < spared_.size() && spared_[index(from)] != 0 && spared_[index(to)] != 0;
  }
  bool hits(const Disturbance& d, HostId from, HostId to) const;
  struct Site {
    HostId host{};
    NodeId like{};
  };
  const Site* site_of(HostId host) const {
    return index(host) < sites_.size() && sites_[index(host)] ? &*sites_[index(host)] : nullptr;
  }
  Time arrival(const Link& link, std::uint64_t bytes_per_second, NodeId from, NodeId to, Time now, Duration latency,
               MessageSize& size);
  void note_needs(const Link& link);

  std::uint64_t key_ = 0;
  std::array<Link, 4> links_{};  // by distance
  bool all_alike_ = true;        // all nodes are linked by the link of a zone
  bool plain_ = false;
  bool by_time_ = false;  // see draw_by_time()
  bool has_wires_ = false;
  Ratio greatest_loss_{};
  std::vector<HostId> hosts_;               // by node; nodes beyond the end have a host with their own number
  std::vector<NodeId> processes_;           // by node; nodes beyond the end are their own
  std::vector<Place> places_;               // by host; hosts beyond the end are in zone 0
  std::vector<std::optional<Site>> sites_;  // by host
  PairTable<Link> exceptions_;
  std::vector<std::pair<std::uint32_t, Disturbance>> disturbances_;
  std::vector<std::pair<std::uint32_t, Disturbance>> selective_;  // see disturb_selected()
  std::vector<std::uint8_t> spared_;                              // by host
  PairTable<Wire> wires_;                                         // by host; only for links that are FIFO or have a bandwidth
};

}  // namespace sim
