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
    Field{"$schema", "text", "The file with the schema of this format, for editors."},
    Field{"format", "format", "The format of this file. A program refuses a format that is newer than itself. Default: 1."},
    Field{"name", "text", "A short name, in kebab-case.", true},
    Field{"description", "text", "What the scenario shows, and what to look for in its report."},
    Field{"remarks", "texts", "Lines that every report lists as assumed."},
    Field{"not_simulated", "texts", "Lines that every report lists as not checked."},
    Field{"systems", "systems", "The systems that run, each a protocol and its nodes.", true},
    Field{"network", "network", "How messages travel."},
    Field{"clocks", "clocks", "Clocks that are wrong, by the name of the node."},
    Field{"clients", "clients", "Groups of clients, and what they do."},
    Field{"hosts", "hosts", "Machines that several nodes share, or that have few cores or little memory, by name."},
    Field{"zones", "zones", "Data centres: lists of nodes, by the name of the zone. A fault can hit a whole zone."},
    Field{"regions", "regions", "Parts of the world: lists of zones or nodes, by the name of the region."},
    Field{"faults", "faults", "What goes wrong, and when."},
    Field{"nemesis", "nemesis", "Random faults at random times. \"default\": a strong mix for real servers."},
    Field{"swarm", "swarm", "Each seed leaves out some faults and operations."},
    Field{"draws", "by-order|by-time",
          "What random choices depend on, besides the seed: their order, or the time. \"by-time\": if an event is left out, later "
          "choices stay the same. `simulate shrink` sets this. Default: by-order."},
    Field{"maybe", "maybe", "How often protocols take the rare paths that they mark with ctx.maybe(). Default: never."},
    Field{"atlas", "boolean",
          "Faults that destroy durable data hit only a minority of each system, the same in the whole run. Default: true."},
    Field{"core", "core",
          "\"majority\": when faults stop, only a random majority of each system is repaired. Default: all nodes are repaired."},
    Field{"duration", "duration", "How long the run lasts, in virtual time.", true},
    Field{"quiet", "duration",
          "The last part of the run, which has no faults. Liveness is judged there. \"0s\": not judged. Default: \"5s\", at most "
          "half of the duration."},
    Field{
        "within", "bounds",
        "Exact bounds for claims about time, by full name. Default: they follow the settings, the size and the delays of the run."},
    Field{"promises", "promises", "Your own claims, by name: each is a bound on a measure, such as errors below 0.1%."},
    Field{"checks", "checks", "Full names of the claims to check, for example \"raft.election-safety\". Default: all."},
    Field{"skip", "checks", "Full names of claims that are not checked. The report lists them. Default: none."},
    Field{"requires", "checks",
          "Full names of `sometimes` claims. A sweep fails if none of its seeds reaches one of them. Default: none."},
    Field{"explore", "config", "Bounds for `simulate explore`, by the names of its options. Other commands do not use them."},
    Field{"expect", "text", "\"no violation\", or \"violation of CLAIM\" if the scenario must fail."},
};

inline constexpr std::array kPromise{
    Field{
        "measure", "text",
        "SYSTEM.errors, .failed-attempts, .p99 (any percentile), .max, .outage, .per-second or .ok of the requests to a system or "
        "Service, or of all \"clients\"; a measure of a system; \"cost\"; or \"messages.sent\".",
        true},
    Field{"below", "quantity", "The measure must be less than this: a number, a share such as \"0.1%\", or a time."},
    Field{"at_most", "quantity", "It must be less than this, or equal."},
    Field{"above", "quantity", "It must be more than this."},
    Field{"at_least", "quantity", "It must be more than this, or equal."},
    Field{"window", "duration", "For requests: the bound holds in each window of this length. Default: over the whole run."},
    Field{"from", "duration", "For requests: earlier ones do not count. Default: 0s."},
    Field{"until", "duration", "For requests: later ones do not count. Default: the end of the run."},
};

inline constexpr std::array kSystem{
    Field{"name", "text", "The name of the system in the rest of the file. Default: the protocol's name."},
    Field{"protocol", "protocol", "The protocol that its nodes run (see: simulate list).", true},
    Field{"nodes", "nodes",
          "How many nodes, or a list of their names. 0: another system starts them. Required, unless there is `beside`."},
    Field{
        "beside", "names",
        "For a proxy, instead of `nodes`: earlier systems, or \"clients\". Each of their processes gets one node as its sidecar."},
    Field{"through", "names",
          "Systems of proxies. Messages between this system and those that a proxy stands in front of pass it."},
    Field{"config", "config", "Settings of the protocol (see: simulate describe PROTOCOL)."},
    Field{"mutant", "text", "A known bug to plant (see: simulate describe PROTOCOL)."},
    Field{"fsync", "latency", "How long a disk needs to make writes durable. \"0s\": no time. Default: 1ms."},
    Field{"cost", "duration", "How long each event keeps a node busy. Later events wait in a queue. Default: 0s."},
    Field{"limits", "limits", "How much of its host each node may use. Default: no limits."},
};

inline constexpr std::array kHost{
    Field{"nodes", "target", "The nodes that run on this host. They share its disk, clock and network card, and crash together."},
    Field{"cores", "count", "The number of processor cores. Default: 0, no limit."},
    Field{"speed", "ratio", "The speed of a core. Default: 100%."},
    Field{"memory", "count", "Bytes. Default: 0, no limit."},
};

inline constexpr std::array kLink{
    Field{"latency", "latency", "How long a message travels. Default: uniform from 1ms to 5ms."},
    Field{"loss", "ratio", "The share of messages that never arrive. Default: 0."},
    Field{"duplicate", "ratio", "The share of messages that arrive twice. Default: 0."},
    Field{"corrupt", "ratio", "The share of messages that arrive with one wrong bit. Default: 0."},
    Field{"fifo", "boolean", "true: messages of one link arrive in the order in which they were sent. Default: false."},
    Field{"bandwidth", "count", "Bytes per second in each direction. Messages wait in a queue. Default: 0, no limit."},
};

inline constexpr std::array kNetworkOnly{
    Field{"within_host", "link", "Links between nodes of one host. Default: 20us, and nothing is lost."},
    Field{"between_zones", "link", "Links between zones of one region. Default: like all others."},
    Field{"between_regions", "link", "Links between regions. Default: like those between zones."},
    Field{"links", "links", "Links that differ from the others."},
    Field{"latency_files", "names", "Files with round trips between regions, or their folder. They become `links`."},
    Field{"checksum", "boolean", "true: receivers drop corrupt messages. false: they get them. Default: true."},
};

inline constexpr std::array kLinkOnly{
    Field{"from", "target", "The nodes at one end.", true},
    Field{"to", "target", "The nodes at the other end.", true},
    Field{"one_way", "boolean", "true: only messages in the direction from `from` to `to`. Default: false."},
};

inline constexpr std::array kClock{
    Field{"offset", "duration", "The error of the clock when the run begins. It may be negative. Default: 0s."},
    Field{"drift", "drift",
          "The error of its speed: with \"200ppm\" the clock gains 200 us per second. It may be negative. Default: 0."},
};

inline constexpr std::array kClientsOnly{
    Field{"count", "count", "The number of clients. Default: 1."},
    Field{"near", "text", "The zone or region of the clients. Its faults do not hit them. Default: far from all nodes."},
    Field{"through", "names", "A system of proxies in front of their target. Messages in both directions pass it. Default: none."},
    Field{"workload", "workload",
          "What the clients do (see: simulate describe PROTOCOL). Default: the first workload of their target."},
    Field{"arrivals", "arrivals", "Recorded requests that the clients replay: the path of a CSV file, or an object."},
};

/// The verbs of a fault. Each is the name of a FaultKind. An object has exactly one verb, and its value is the target.
inline constexpr std::array kFaultVerbs{
    Field{"crash", "target",
          "The host loses power. Memory and timers are gone, and writes that are not durable may be lost. Ends with a restart."},
    Field{"kill", "target",
          "The process dies, its host goes on. Memory and timers are gone, all writes survive. Ends with a restart."},
    Field{"pause", "target", "The process is paused, as in a long garbage collection. Messages and timers wait."},
    Field{"slow", "target", "Each event keeps the node busy for the time `delay`. Later events wait in a queue."},
    Field{"partition", "target", "No message passes between the target and `against`."},
    Field{"clog", "target", "Messages between the target and `against` are held. They leave when the fault ends."},
    Field{"link", "target",
          "Bad links between the target and `against`: `loss`, `duplicate`, `corrupt`, `delay`, `jitter`, `bandwidth`."},
    Field{"disk", "target", "The disk fails in the way that `effect` says."},
    Field{"clock", "target", "The clock jumps by `offset` and drifts by `drift`. At the end it jumps back."},
    Field{"stop", "target",
          "An operator stops the process. It may end by itself within `grace`, then it is killed. Ends with a start."},
    Field{"upgrade", "target",
          "An operator installs a new version, with `config` and `mutant`, on one node after the other. The disks stay."},
    Field{"spawn", "text",
          "An operator adds `count` nodes to this system, each like its first node and on its own host. Not for fixed members."},
    Field{"retire", "target", "An operator takes a node out of its system, unless only `keep` are left. Its process runs on."},
    Field{"replace", "target", "An operator adds a node and retires this one, in one step."},
    Field{"transfer", "target", "An operator asks the node to hand its role over, as in a transfer of leadership."},
    Field{"restart", "target", "Nodes that are down start again."},
    Field{"resume", "target", "Paused nodes continue."},
    Field{"heal", "heal", "\"all\": all partitions, clogs and bad links end."},
    Field{"preempt", "target", "Real servers: one thread is held at a system call, as long as `for` says. The others run on."},
    Field{"reset", "target", "Real servers: one TCP connection is reset while data is in flight on it."},
    Field{"segment", "target", "Real servers: TCP data arrives one segment at a time, so reads are short."},
};

/// The time of a fault in `faults`.
inline constexpr std::array kFaultTimes{
    Field{"at", "beginning",
          "The fault begins at this time, or \"before-start\" of the nodes. With `every`: none begins before this time."},
    Field{"every", "duration", "The fault repeats at random times. This is the mean time between two of them."},
    Field{"until", "duration", "With `every`: no fault begins at or after this time. Default: when faults stop."},
};

/// The settings of a fault, in `faults` and in a nemesis.
inline constexpr std::array kFault{
    Field{"to", "target", "transfer: the node that is to take the role over. Default: the asked node chooses."},
    Field{"keep", "count", "retire: the system keeps at least this many members. Default: 1."},
    Field{"for", "lasting",
          "How long the fault lasts; \"forever\": also in the quiet time. Default: until faults stop. upgrade: how long each node "
          "is down. Default: 1s."},
    Field{"flap", "duration", "The fault is on for this time, then off for this time, and so on. Default: always on."},
    Field{"shape", "shape",
          "How several nodes are hit. together: all at once. rolling: one after the other, `step` apart. swizzle: one by one in a "
          "random order, within `step`. ring, bridge: only for partition. Default: together, for upgrade rolling."},
    Field{"step", "duration", "rolling: the time between two nodes. swizzle: the time for all nodes."},
    Field{"against", "target",
          "partition, clog, link: the other side. Default: the other nodes of the target's system. If there are none: everybody "
          "else."},
    Field{"one_way", "boolean", "partition, clog, link: true: only messages from the target to the other side. Default: false."},
    Field{"config", "config", "upgrade: the settings that differ in the new version. Default: none."},
    Field{"mutant", "text", "upgrade: a known bug of the new version. \"\": none. Default: like the system."},
    Field{"grace", "grace",
          "stop, upgrade: the time to end by itself, or a share of the time that the fault lasts. Default: 10s, at most half of "
          "`for`."},
    Field{"wipe", "boolean", "crash: true: the disk is lost too. Default: false."},
    Field{"in_save", "boolean",
          "crash: true: wait for the node's next write to its disk, and crash before it is durable. Default: false."},
    Field{"at_call", "call",
          "crash, kill of real servers: true: wait for a system call that changes a file; seeds take the places in turn. A string, "
          "also for preempt: the first call whose description has it. `for` counts from then."},
    Field{"instructions", "count",
          "preempt: the thread is held up to this many instructions after a call. Default: 0, before the call."},
    Field{"timers_first", "boolean",
          "pause: true: afterwards, late timers fire before the waiting messages are handled. Default: false."},
    Field{"loss", "ratio", "link: the share of messages that are lost in addition."},
    Field{"burst", "duration", "link: losses come in bursts of this length. `loss` is then the share of time that bursts take."},
    Field{"duplicate", "ratio", "link: the share of messages that arrive twice, in addition."},
    Field{"corrupt", "ratio", "link: the share of messages that arrive with one wrong bit, in addition."},
    Field{"delay", "latency",
          "link: each message takes this much longer. disk slow: each fsync does. slow: the time that each event takes."},
    Field{"jitter", "duration", "link: each message takes a random time longer, at most this. So messages overtake each other."},
    Field{"bandwidth", "count", "link: bytes per second, at most. Messages wait in a queue."},
    Field{"effect", "effect",
          "disk: how it fails: slow, stall, full, lie, eio, rot, sector, misdirected-write or misdirected-read."},
    Field{"count", "count", "disk: how many records or places are damaged. spawn: the number of new nodes. Default: 1."},
    Field{"offset", "duration", "clock: how far the clock jumps. It may be negative."},
    Field{"drift", "drift", "clock: how much faster the clock runs, for example \"200ppm\". It may be negative."},
};

inline constexpr std::array kNemesis{
    Field{"every", "duration", "Mean time between two faults.", true},
    Field{"at", "duration", "No fault begins before this time. Default: 0s."},
    Field{"until", "duration", "No fault begins at or after this time. Default: when faults stop."},
    Field{"mix", "mix", "The faults, each as in `faults`. Those without `at` and `every` are chosen by `weight`.", true},
    Field{"swarm", "boolean", "true: each kind of fault in `mix` is left out in half of the seeds. Default: false."},
    Field{"shared_keys", "boolean", "true: the clients of real servers move on to fresh keys together. Default: false."},
};

inline constexpr std::array kMixOnly{
    Field{"weight", "count", "How often this fault is chosen, compared with the others. Default: 1."},
};

inline constexpr std::array kSwarm{
    Field{"faults", "boolean", "Each kind of fault is left out in half of the seeds. Default: true."},
    Field{"operations", "boolean", "Each operation of the clients is left out in half of the seeds. Default: true."},
    Field{"config", "swarm_config",
          "Settings that each seed chooses, by the name of the system: from a list, or from {\"from\": A, \"to\": B}."},
};

inline constexpr std::array kMaybe{
    Field{"on", "ratio", "The share of seeds in which a rare path is switched on. Default: 25%."},
    Field{"fires", "ratio", "How often a path that is switched on is taken. Default: 25%."},
};

inline constexpr std::array kTarget{
    Field{"random", "count",
          "This number of random nodes, chosen anew each time; or \"minority\", \"half\", \"majority\" or \"zone\"."},
    Field{"role", "text", "The nodes that have this role when the fault begins, for example \"leader\"."},
    Field{"of", "text", "The system to choose from. Default: the first."},
};

}  // namespace sim::format
