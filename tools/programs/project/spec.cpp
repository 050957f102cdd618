// The protocols `project`, `project-log` and `project-controller`, as the module that the labs of the course project name.
#include "sim/check/spec.hpp"

#include "sim/modules/module.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/maelstrom/spec.hpp"
#include "tools/programs/project/broadcaster.hpp"
#include "tools/programs/project/claims.hpp"
#include "tools/programs/project/client.hpp"
#include "tools/programs/project/controller.hpp"

namespace sim::project {

namespace {

constexpr std::string_view kRightForm = "each line on stdout is a message, and each answer has the form that the lesson gives";
constexpr std::string_view kPatience = "each request is answered in time, as long as a majority works";

std::string_view role_of(const Node& node) { return node.leads ? "leader" : "follower"; }
std::uint64_t term_of(const Node& node) { return node.term; }

struct LargestDisk {
  std::size_t bytes = 0;
  void operator()(const Group& group, NodeId changed) {
    if (group.other<Node>(changed) != nullptr) bytes = std::max(bytes, group.saved<maelstrom::Saved>(changed).value.size());
  }
  Value value() const { return static_cast<std::int64_t>(bytes); }
};

template <Load L>
check::WorkloadInfo workload(std::string doc) {
  return {enum_name(L), std::move(doc), check::WorkloadKind::own,
          [](const check::Workload& given) { return NodeBox(Client{.load = L, .workload = given}); }};
}

/// What all parts have. C is the type of the settings.
template <class C>
check::Spec<Node> group_spec(std::string_view name, std::string_view summary) {
  using check::when_told;
  check::Spec<Node> spec(name, summary);
  spec.config<C>({{"messages_per_second", "the budget of messages, for each follower and each second that has begun"},
                  {"messages_per_request", "what each request that a node gets adds to it, for each follower"},
                  {"bytes_per_message", "the budget of bytes, for each message of that budget"},
                  {"disk_bytes", "the longest value that a node may save"},
                  {"groups", "with shards: the systems that are groups, in the controller's order"},
                  {"preemption", "the share of system calls before which a thread is preempted, for up to 4 ms"},
                  {"status_within", "the time for an answer to the monitor. 0s: any, and it asks only after a peer's message"}});
  spec.costs(maelstrom::kCosts).watches_all();
  spec.role<role_of>({"leader", "follower"}).epoch<term_of>("term");
  spec.conformance(maelstrom::kKeepsRunning, "no node exits, loops, or floods its output");
  spec.conformance(maelstrom::kSpeaksTheProtocol, kRightForm);
  spec.conformance(maelstrom::kCanBeSimulated, "the program can be started, and needs no system call that is not simulated");
  spec.conformance(kNoDeadlock, "no node keeps its monitor waiting beyond status_within");
  spec.conformance(kElectedByMajority, "a node leads a term only if it has heard from a majority in that term");
  spec.conformance(kAnswersInTime, kPatience);
  spec.conformance(kSmallDisk, "what a node saves fits on its disk");
  spec.always("one-leader", "each term has at most one leader", OneLeader{}, when_told<Named>());
  spec.always("keeps-leader", "as long as nothing fails, the leader stays", KeepsLeader{});
  spec.always("leader-in-time", "a majority that works soon has a leader", LeaderInTime{});
  spec.always("few-messages", "the nodes keep to their budget of messages", Traffic{}, when_told<Received, maelstrom::Posted>());
  spec.eventually("has-leader", "when nothing fails, all nodes soon name the same leader", &lacks_leader, kRecovery);
  spec.observe("messages", "that the nodes have sent, except to clients", Traffic{});
  spec.observe("disk-bytes", "the longest value that a node has saved", LargestDisk{});
  return spec;
}

check::SystemInfo store_group() {
  auto spec = group_spec<Config>("project", "a group of nodes that run a student's program: the first one that --allow names");
  spec.history("linearizable-kv", enum_name(Load::store));
  check::SystemInfo out = spec.info();
  out.admit = cli::admit_programs;
  out.workloads = {workload<Load::store>("read, write, append and cas of keys")};
  return out;
}

check::SystemInfo log_group() {
  auto spec = group_spec<LogConfig>("project-log", "the same, and the nodes show their committed entries");
  spec.always("logs-agree", "an index has the same value at all nodes, and for the client that was told it", LogsAgree{},
              check::when_told<Proposed, Committed>());
  spec.eventually("all-catch-up", "when nothing fails, each node soon commits what clients were told", AllCatchUp{}, kRecovery);
  check::SystemInfo out = spec.info();
  out.admit = cli::admit_programs;
  out.workloads = {workload<Load::log>("propose a value, and wait for its index"),
                   {"log-broadcast", "propose values to all nodes, and wait for nothing", check::WorkloadKind::own,
                    [](const check::Workload& given) { return NodeBox(Broadcaster{.workload = given}); }}};
  return out;
}

check::SystemInfo controller() {
  check::Spec<Controller> spec("project-controller", "moves shards between the groups of a project. Call its system shards");
  spec.config<ControllerConfig>({{"groups", "the systems that own shards"},
                                 {"moves", "the number of configurations after the first one"},
                                 {"every", "the mean time between two of them"}});
  spec.conformance(maelstrom::kSpeaksTheProtocol, kRightForm);
  spec.conformance(kAnswersInTime, kPatience);
  spec.history("linearizable-kv", enum_name(Load::shards));
  check::SystemInfo out = spec.info();
  out.workloads = {workload<Load::shards>("read, write, append and cas of keys, each at the group that owns its shard")};
  return out;
}

}  // namespace

}  // namespace sim::project

FAULTLINE_MODULE(catalog) {
  catalog.add(sim::project::store_group());
  catalog.add(sim::project::log_group());
  catalog.add(sim::project::controller());
}
