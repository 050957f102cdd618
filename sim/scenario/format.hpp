// Format: the fields of a scenario file in one table, for the reader, its error messages and the schema.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace sim::format {

/// The newest format of scenario files. A file that states none has format 1.
inline constexpr std::int64_t kNumber = 1;

/// One field of an object. `type` is one of: text, count, boolean, duration, ratio, drift, latency, target. It may also be a word
/// that the schema defines ("systems", "clients", ...).
struct Field {
  std::string_view name;
  std::string_view type;
  std::string_view doc;
  bool required = false;
};

inline constexpr std::array kScenario{
    Field{"$schema", "text", "The path of the JSON Schema, for editors."},
    Field{"format", "format", "The version of the file format. A newer one than the program knows is refused. Default: 1."},
    Field{"name", "text", "A short name, in kebab-case.", true},
    Field{"description", "text", "What the scenario shows, and what to look for in its report."},
    Field{"captions", "captions", "Texts that the viewer steps through, each at a moment of the run."},
    Field{"labels", "labels",
          "What the viewer writes on arrows, by the name of the message. Fields are in braces: \"term {term}\"."},
    Field{"remarks", "texts", "Lines that every report lists as assumed."},
    Field{"not_simulated", "texts", "Lines that every report lists as not checked."},
    Field{"systems", "systems", "The systems that run, each a protocol and its nodes.", true},
    Field{"network", "network", "The links between nodes. Default: 1ms to 5ms of latency, no loss."},
    Field{"clocks", "clocks", "Clock offset and drift, by node or system. Default: exact clocks."},
    Field{"clients", "clients", "Groups of clients, and what they do."},
    Field{"hosts", "hosts",
          "Hosts that nodes share, or that have limited cores or memory, by name. Default: one unlimited host per node."},
    Field{"zones", "zones", "Availability zones, by name: each is a list of nodes."},
    Field{"regions", "regions", "Regions, by name: each is a list of zones or nodes."},
    Field{"faults", "faults", "The faults to inject."},
    Field{"nemesis", "nemesis", "Random faults at random times. \"default\": all that the systems tolerate; \"none\": off."},
    Field{"swarm", "swarm", "Each seed leaves out some faults and operations."},
    Field{"draws", "by-order|by-time",
          "Whether random choices are keyed by their order or by virtual time. With \"by-time\", which `simulate shrink` sets, "
          "removing an event does not change later choices. Default: by-order."},
    Field{"maybe", "maybe", "How often protocols take the rare paths that they mark with ctx.maybe(). Default: never."},
    Field{"atlas", "boolean",
          "Faults that destroy durable data hit only a minority of each system, the same in the whole run. Default: true."},
    Field{"core", "majority|tolerated",
          "\"majority\": when faults stop, only a random majority of each system is repaired. \"tolerated\": only the faults that "
          "a system tolerates for good stay. Default: all nodes are repaired."},
    Field{"final_reads", "boolean",
          "For real servers: in the quiet time, a client reads at each node, and again after the leader has been replaced. "
          "Default: true, if a client can make them."},
    Field{"duration", "duration", "How long the run lasts, in virtual time.", true},
    Field{"quiet", "duration",
          "The fault-free end of the run, in which liveness is judged; with \"0s\" it is not judged. Default: 5s, at most half of "
          "the duration."},
    Field{"ends_when_decided", "boolean",
          "For real servers: the run ends before its duration once service has returned and all tests are done. Default: false."},
    Field{
        "stored_packets", "labels|beginnings|bytes",
        "What a bundle holds of each packet of real servers: a label without arguments, its whole label and first 96 bytes, or all "
        "of its bytes. Default: labels."},
    Field{"storm_limit", "count",
          "After so many events of a storm (messages that multiply, or a loop in which no time passes), the run ends undecided. "
          "Default: 1000000, and at least 10000."},
    Field{"within", "bounds",
          "Exact time bounds of claims, by full name. Default: stock claims ask only that the system recovers."},
    Field{
        "liveness", "patient|strict",
        "\"patient\": a system that is stuck fails, and one that is slow does not. \"strict\": slow fails too. Default: patient."},
    Field{"promises", "promises", "Your own bounds on measures (SLOs), by name."},
    Field{"checks", "checks", "Full names of the claims to check, for example \"raft.election-safety\". Default: all."},
    Field{"skip", "checks", "Full names of claims to leave out. The report lists them as not checked."},
    Field{"requires", "checks", "Full names of `sometimes` claims. A sweep fails unless each is reached by some seed."},
    Field{"explore", "config", "Bounds for `simulate explore`, by the names of its options."},
    Field{"expect", "text", "\"violation of CLAIM\" if the scenario must fail. Default: \"no violation\"."},
};

inline constexpr std::array kPromise{
    Field{
        "measure", "text",
        "SYSTEM.errors, .failed-attempts, .p99 (any percentile), .max, .outage, .per-second or .ok of the requests to a system or "
        "Service, or of all \"clients\"; a measure of a system; \"cost\"; or \"messages.sent\".",
        true},
    Field{"below", "quantity", "An exclusive upper bound: a number, a percentage such as \"0.1%\", or a duration."},
    Field{"at_most", "quantity", "An inclusive upper bound."},
    Field{"above", "quantity", "An exclusive lower bound."},
    Field{"at_least", "quantity", "An inclusive lower bound."},
    Field{"window", "duration", "For requests: the bound holds in each window of this length. Default: over the whole run."},
    Field{"from", "duration", "For requests: earlier ones do not count. Default: 0s."},
    Field{"until", "duration", "For requests: later ones do not count. Default: the end of the run."},
};

inline constexpr std::array kSystem{
    Field{"name", "text", "The name of the system in the rest of the file. Default: the protocol's name."},
    Field{"protocol", "protocol", "The protocol that its nodes run (see: simulate list).", true},
    Field{"nodes", "nodes",
          "The number of nodes, or a list of their names; 0 if another system starts them. Required without `beside`."},
    Field{
        "beside", "names",
        "For a proxy, instead of `nodes`: earlier systems, or \"clients\". Each of their processes gets one node as its sidecar."},
    Field{"through", "names", "The systems of proxies that this system's calls pass through."},
    Field{"config", "config", "Settings of the protocol (see: simulate describe PROTOCOL)."},
    Field{"mutant", "text", "A known bug to plant (see: simulate describe PROTOCOL)."},
    Field{"fsync", "latency", "The latency of an fsync. Default: 1ms."},
    Field{"cost", "duration", "The service time of each event. Later events queue. Default: 0s."},
    Field{"limits", "limits", "CPU and memory limits of each node, as in Linux cgroups. Default: none."},
    Field{"tolerates", "tolerance",
          "Lasting faults and liars that the system is meant to survive. Default: what its protocol declares."},
};

inline constexpr std::array kTolerance{
    Field{"stopped", "count", "So many nodes may stop for good."},
    Field{"lasting_partitions", "boolean", "Any links between a minority and the other nodes may stay cut for good."},
    Field{"liars", "count", "So many nodes may be Byzantine."},
};

inline constexpr std::array kHost{
    Field{"nodes", "target", "The nodes that run on this host. They share its disk, clock and network card, and crash together."},
    Field{"cores", "count", "The number of cores. Default: 0, no limit."},
    Field{"speed", "ratio", "The relative speed of a core. Default: 100%."},
    Field{"memory", "count", "Memory in bytes. Default: 0, no limit."},
};

inline constexpr std::array kLink{
    Field{"latency", "latency", "The one-way latency. Default: uniform from 1ms to 5ms."},
    Field{"loss", "ratio", "The share of messages that are lost. Default: 0."},
    Field{"duplicate", "ratio", "The share of messages that arrive twice. Default: 0."},
    Field{"corrupt", "ratio", "The share of messages that arrive with a flipped bit. Default: 0."},
    Field{"fifo", "boolean", "Each link delivers messages in the order sent. Default: false."},
    Field{"bandwidth", "count", "Bytes per second in each direction; messages queue. Default: 0, no limit."},
};

inline constexpr std::array kNetworkOnly{
    Field{"within_host", "link", "Links between nodes of one host. Default: 20us, no loss."},
    Field{"between_zones", "link", "Links between zones of one region. Default: like all others."},
    Field{"between_regions", "link", "Links between regions. Default: like those between zones."},
    Field{"links", "links", "Overrides for particular links."},
    Field{"latency_files", "names", "Files of measured round-trip times between regions, or their directory."},
    Field{"checksum", "boolean", "Receivers drop corrupt messages. Default: true."},
};

inline constexpr std::array kLinkOnly{
    Field{"from", "target", "The nodes at one end.", true},
    Field{"to", "target", "The nodes at the other end.", true},
    Field{"one_way", "boolean", "Applies only to messages from `from` to `to`. Default: false."},
};

inline constexpr std::array kClock{
    Field{"offset", "duration", "The initial offset, which may be negative. Default: 0s."},
    Field{"drift", "drift", "The drift, which may be negative: \"200ppm\" gains 200 us per second. Default: 0."},
};

inline constexpr std::array kClientsOnly{
    Field{"count", "count", "The number of clients. Default: 1."},
    Field{"near", "text", "The zone or region of the clients. Its faults do not hit them. Default: far from all nodes."},
    Field{"through", "names", "The system of proxies in front of their target. Default: none."},
    Field{"workload", "workload",
          "What the clients do (see: simulate describe PROTOCOL). Default: the first workload of their target."},
    Field{"arrivals", "arrivals", "Recorded requests to replay: the path of a file, or an object."},
    Field{"steps", "steps", "The operations of one client, in place of random ones. At most 10,000."},
};

/// The verbs of a fault. Each is the name of a FaultKind. An object has exactly one verb, and its value is the target.
inline constexpr std::array kFaultVerbs{
    Field{"crash", "target",
          "The host loses power: memory and timers are gone, and unsynced writes may be lost. Ends with a restart."},
    Field{"kill", "target", "The process dies: memory and timers are gone, but all writes survive. Ends with a restart."},
    Field{"pause", "target", "The process is paused, as in a long garbage collection. Messages and timers wait."},
    Field{"slow", "target", "Each event takes the node `delay` to handle. Later events queue."},
    Field{"partition", "target", "Messages between the target and `against` are dropped."},
    Field{"clog", "target", "Messages between the target and `against` are held until the fault ends."},
    Field{"link", "target", "The links between the target and `against` are degraded."},
    Field{"disk", "target", "The disk fails in the way that `effect` says."},
    Field{"clock", "target", "The clock jumps by `offset` and drifts by `drift`. The jump is undone at the end."},
    Field{"stop", "target", "A graceful shutdown: the process is killed after `grace`. Ends with a restart."},
    Field{"upgrade", "target", "A rolling upgrade to a version with other `config` or `mutant`. Disks are kept."},
    Field{"spawn", "text", "Adds `count` nodes to this system, each like its first node and on its own host."},
    Field{"retire", "target", "Removes a node from its system's membership. Its process keeps running."},
    Field{"replace", "target", "Adds a node and retires the target, in one step."},
    Field{"transfer", "target", "Asks the node to hand over its role, as in a leadership transfer."},
    Field{"restart", "target", "Nodes that are down start again."},
    Field{"resume", "target", "Paused nodes continue."},
    Field{"heal", "heal", "All partitions, clogs and link faults end."},
    Field{"fire", "target", "A timer that the node has set fires now."},
    Field{"deliver", "target", "A message in flight to the node arrives now."},
    Field{"drop", "target", "A message in flight to the node is lost."},
    Field{"preempt", "target", "Real servers: one thread is preempted at a system call while the others keep running."},
    Field{"reset", "target", "Real servers: one TCP connection is reset while data is in flight on it."},
    Field{"segment", "target", "Real servers: TCP data arrives one segment at a time, so reads are short."},
    Field{"twin", "target", "A second copy of the node runs under the same identity. Claims no longer judge either."},
};

/// The time of a fault in `faults`.
inline constexpr std::array kFaultTimes{
    Field{"at", "beginning",
          "When the fault begins: a time, or \"before-start\" of the nodes. With `every` or `when` the earliest time, otherwise "
          "required."},
    Field{"every", "duration", "The fault repeats as a Poisson process with this mean interval. Default: once."},
    Field{"until", "duration", "With `every`: no fault begins at or after this time. Default: when faults stop."},
};

/// The settings of a fault, in `faults` and in a nemesis.
inline constexpr std::array kFault{
    Field{"to", "target", "transfer: the successor, a node of the same system. Default: the target chooses."},
    Field{"when", "cue", "The fault waits until a node sends or gets a message, takes a role, or restarts."},
    Field{"then", "chain", "Further faults that follow each occurrence of this one, in order. At most 8."},
    Field{"message", "names",
          "partition, clog, link, deliver, drop: only messages of this name (see: simulate describe PROTOCOL)."},
    Field{"timer", "names", "fire: only timers of this name."},
    Field{"fields", "object", "Only messages or timers whose fields have these values, such as {\"term\": 2}."},
    Field{"skip", "count", "So many of the first matching messages or timers are spared. Default: 0."},
    Field{"from", "target", "deliver, drop: the sender. Default: any."},
    Field{"keep", "count", "retire: the system keeps at least this many members. Default: 1."},
    Field{"for", "lasting",
          "How long the fault lasts; \"forever\" includes the quiet time. Default: until faults stop; for upgrade, 1s of downtime "
          "per node."},
    Field{"flap", "duration", "The fault alternates between on and off, each for this time. Default: always on."},
    Field{"shape", "shape",
          "How several nodes are hit: together, rolling, swizzle, or for a partition ring or bridge. Default: together; for "
          "upgrade, rolling."},
    Field{
        "step", "duration",
        "rolling: the time between two nodes. swizzle: the time for all nodes. twin: the mean time between two random partitions."},
    Field{
        "against", "target",
        "partition, clog, link: the other side. Default: the rest of the target's systems or, if there is none, all other nodes."},
    Field{"one_way", "boolean", "partition, clog, link: hits only messages from the target to the other side. Default: false."},
    Field{"config", "config", "upgrade: the settings that differ in the new version. Default: none."},
    Field{"mutant", "text", "upgrade: the mutant of the new version, or \"\" for none. Default: that of the system."},
    Field{"grace", "grace",
          "stop, upgrade: the grace period, as a duration or a percentage of `for`. Default: 10s, at most half of `for`."},
    Field{"wipe", "boolean", "crash: the disk is lost too. Default: false."},
    Field{"in_save", "boolean", "crash: waits for the node's next disk write, and strikes before it is durable. Default: false."},
    Field{"new_address", "boolean",
          "crash, kill, stop, restart of containers: another container takes the address meanwhile. Default: false."},
    Field{"at_call", "call",
          "crash, kill of real servers: true waits for a system call that changes a file. A string, also for preempt, selects the "
          "first call whose description contains it."},
    Field{"instructions", "count",
          "preempt: strikes up to this many instructions after a system call. Default: 0, before the call."},
    Field{"timers_first", "boolean", "pause: on resuming, overdue timers fire before queued messages are handled. Default: false."},
    Field{"loss", "ratio", "link: the additional share of lost messages. Default: 0."},
    Field{"burst", "duration",
          "link: losses come in bursts of this length, and `loss` is their share of the time. Default: no bursts."},
    Field{"duplicate", "ratio", "link: the additional share of duplicated messages. Default: 0."},
    Field{"corrupt", "ratio", "link: the additional share of messages with a flipped bit. Default: 0."},
    Field{"delay", "latency",
          "link: the added latency of a message. Slow disk: that of an fsync; slow: the service time of an event."},
    Field{"jitter", "duration", "link: a random added latency up to this, which reorders messages. Default: 0s."},
    Field{"bandwidth", "count", "link: a limit in bytes per second. Default: unchanged."},
    Field{"effect", "effect", "disk: slow, stall, full, lie, eio, rot, sector, misdirected-write or misdirected-read."},
    Field{
        "count", "count",
        "How many records or places (disk), new nodes (spawn) or messages (partition, clog, link). Default: 1, but all messages."},
    Field{"offset", "duration", "clock: the jump, which may be negative. Default: 0s."},
    Field{"drift", "drift", "clock: the drift, such as \"200ppm\", which may be negative. Default: 0."},
};

/// What only a fault in `then` has.
inline constexpr std::array kChainOnly{
    Field{"after", "latency", "In a chain: the time since the beginning of the fault before. Default: 0s."},
    Field{"after_end", "latency", "In a chain, in place of `after`: the time since the end of the fault before."},
    Field{"ends_previous", "boolean", "In a chain: the faults before end when this one begins. Default: false."},
};

inline constexpr std::array kCue{
    Field{"sends", "names", "A message of this name leaves the node."},
    Field{"gets", "names", "The node has handled a message of this name."},
    Field{"becomes", "names", "The node takes this role."},
    Field{"starts", "boolean", "The node starts again after it was down."},
    Field{"node", "target", "The nodes to watch. Default: the fault's target."},
    Field{"to", "target", "sends: the receiver. Default: any."},
    Field{"from", "target", "gets: the sender. Default: any."},
    Field{"fields", "object", "The values that fields of the message must have."},
    Field{"skip", "count", "So many of the first such events do not count. Default: 0."},
    Field{"after", "latency", "The time from the event to the fault. Default: 0s, before any other event."},
};

inline constexpr std::array kCaption{
    Field{"text", "text", "What has happened until this moment.", true},
    Field{"at", "duration", "Its moment. With `when` the earliest time, otherwise required."},
    Field{"when", "cue", "Its moment is the first such event after the caption before, or `after` that event."},
    Field{"from", "duration", "Where its span begins. Default: at the moment of the caption before."},
};

inline constexpr std::array kNemesis{
    Field{"without", "classes", "Classes of faults to leave out."},
    Field{"only", "classes", "The only classes of faults to keep."},
    Field{"every", "duration", "Mean time between two faults. Required with `mix`."},
    Field{"at", "duration", "No fault begins before this time, unless an entry of your `mix` has its own `at`. Default: 0s."},
    Field{"until", "duration", "No fault begins at or after this time. Default: when faults stop."},
    Field{"mix", "mix",
          "The faults, each as in `faults`. Those without `at` and `every` are chosen by `weight`. Default: the ready-made mix."},
    Field{"swarm", "boolean", "Each kind of fault in `mix` is left out in half of the seeds. Default: false."},
    Field{"shared_keys", "boolean",
          "All clients of real servers move to a fresh key once one has made `writes_per_key` writes. Default: false."},
};

inline constexpr std::array kMixOnly{
    Field{"weight", "count", "The relative frequency of this fault in the mix. Default: 1."},
    Field{"room", "latency", "For this time after it begins, the nemesis chooses no other fault by weight. Default: 0s."},
    Field{"swarm", "boolean", "With false, the swarm of the nemesis never leaves this fault out. Default: true."},
};

inline constexpr std::array kSwarm{
    Field{"faults", "boolean", "Each kind of fault, and each disk effect, is left out in half of the seeds. Default: true."},
    Field{"operations", "boolean", "Each operation of the clients is left out in half of the seeds. Default: true."},
    Field{"config", "swarm_config",
          "Settings that each seed chooses, by the name of the system: from a list, or from {\"from\": A, \"to\": B}."},
    Field{"healed_only", "texts", "Settings of `config` that vary only in seeds without a `core`."},
};

inline constexpr std::array kMaybe{
    Field{"on", "ratio", "The share of seeds in which a rare path is enabled. Default: 25%."},
    Field{"fires", "ratio", "The probability that an enabled path is taken. Default: 25%."},
};

inline constexpr std::array kTarget{
    Field{"random", "count",
          "A number of random nodes, drawn for each occurrence; or \"minority\", \"half\", \"majority\" or \"zone\"."},
    Field{"role", "text",
          "The nodes that have this role when the fault begins, for example \"leader\". \"busiest\": the leader that the traffic "
          "suggests."},
    Field{"of", "text", "The system to choose from. Default: the first."},
};

}  // namespace sim::format
