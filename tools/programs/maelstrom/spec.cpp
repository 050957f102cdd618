#include "tools/programs/maelstrom/spec.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/check/measure_names.hpp"
#include "sim/check/spec.hpp"
#include "sim/check/surroundings.hpp"
#include "sim/check/tolerance.hpp"
#include "sim/consistency/elle.hpp"
#include "sim/consistency/question.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/maelstrom/ledger.hpp"
#include "tools/programs/maelstrom/program.hpp"
#include "tools/programs/maelstrom/service.hpp"

namespace sim::maelstrom {

namespace {

using Nodes = check::Cluster<Node>;

/// The operations of the clients of one system, by workload: those of each client until it has finished.
class Listener {
 public:
  struct Heard {
    Ledger ledger;
    std::set<NodeId> finished;
    bool complete = true;
  };

  /// Whether a client has finished in this event.
  bool hear(const Nodes& nodes, NodeId changed) {
    const Client* client = nodes.other<Client>(changed);
    if (client == nullptr || !serves(nodes, *client)) return false;
    Heard& heard = by_load[client->load];
    if (heard.finished.contains(changed)) return false;
    for (const Op& op : nodes.told<Op>()) {
      if (converges(client->load)) {
        heard.ledger.add(op, nodes.now());
      } else if (!op.outcome) {
        open_.insert_or_assign(changed, Invocation{op, nodes.now()});
      } else {
        const Invocation& invocation = open_.at(changed);
        heard.ledger.add(invocation.op, invocation.at);
        heard.ledger.add(op, nodes.now());
      }
    }
    for (const Finished& finished : nodes.told<Finished>()) {
      heard.finished.insert(changed);
      heard.complete = heard.complete && finished.complete;
    }
    return !nodes.told<Finished>().empty();
  }
  static std::vector<const Client*> clients_of(const Nodes& nodes, Load load) {
    std::vector<const Client*> out;
    for (const NodeId id : nodes.members("clients")) {
      const Client* client = nodes.other<Client>(id);
      if (client != nullptr && client->load == load && serves(nodes, *client)) out.push_back(client);
    }
    return out;
  }

  std::map<Load, Heard> by_load;

 private:
  struct Invocation {
    Op op;
    Time at;
  };
  /// By client. An operation that the end of the run cuts off must not count as one without success.
  std::map<NodeId, Invocation> open_;

  static bool serves(const Nodes& nodes, const Client& client) {
    const std::span<const NodeId> servers = nodes.members(client.workload.target);
    return !servers.empty() && !nodes.members().empty() && servers.front() == nodes.members().front();
  }
};

struct Available {
  Listener listener;
  check::Violation operator()(const Nodes& nodes, NodeId changed) {
    if (!listener.hear(nodes, changed)) return {};
    const Load load = nodes.other<Client>(changed)->load;
    const Listener::Heard& heard = listener.by_load[load];
    if (heard.finished.size() < Listener::clients_of(nodes, load).size()) return {};
    const Config& config = nodes.node(nodes.members().front()).config();
    const check::Violation few = heard.ledger.unavailable(config.availability);
    return few || !config.each_function_succeeds ? few : heard.ledger.function_without_success(load);
  }
};

struct Converges {
  Listener listener;
  std::map<Load, check::Violation> verdicts;

  void see(const Nodes& nodes, NodeId changed) { listener.hear(nodes, changed); }
  check::Violation operator()(const Nodes& nodes, NodeId) {
    for (Load load = Load::broadcast; converges(load); load = static_cast<Load>(static_cast<int>(load) + 1)) {
      if (!verdicts.contains(load)) {
        const std::vector<const Client*> clients = Listener::clients_of(nodes, load);
        const Listener::Heard& heard = listener.by_load[load];
        const bool all = heard.finished.size() >= clients.size();
        if (!all && nodes.now() < clients.front()->deadline()) return "the final reads have not ended";
        const bool complete = (all && heard.complete) || (!clients.empty() && clients.front()->catches_up());
        verdicts[load] = clients.empty() ? check::Violation() : judged(nodes, load, heard.ledger, complete);
      }
      if (verdicts[load]) return verdicts[load];
    }
    return {};
  }
  static check::Violation judged(const Nodes& nodes, Load load, const Ledger& ledger, bool complete) {
    std::vector<std::string> names;
    for (const NodeId id : nodes.members()) {
      names.resize(std::max<std::size_t>(names.size(), index(id) + 1));
      names[index(id)] = nodes.name(id);
    }
    const Config& config = nodes.node(nodes.members().front()).config();
    const check::Judgement judgement =
        ledger.convergence(load, complete, names, config.complete_final_reads, config.exact_elements);
    return judgement.verdict == check::Verdict::invalid ? check::Violation(judgement.explanation) : std::nullopt;
  }
};

/// It outlasts the crash of a node.
struct Remarks {
  std::map<std::string, std::set<std::string>> nodes_by_remark;

  void operator()(const Nodes& nodes, NodeId changed) {
    for (const Remarked& remarked : nodes.told<Remarked>()) nodes_by_remark[remarked.predicate].insert(nodes.name(changed));
  }
  Value value() const {
    Value::List out;
    for (const auto& [remark, names] : nodes_by_remark) out.emplace_back(fmt::format("{} {}", fmt::join(names, ", "), remark));
    return out;
  }
};

template <Load L>
check::WorkloadInfo workload(std::string doc) {
  return {enum_name(L), std::move(doc), check::WorkloadKind::own,
          [](const check::Workload& given) { return NodeBox(Client{.load = L, .workload = given}); }};
}

// Most programs keep their state in memory, and expect each request of a client, and each answer of a store, exactly once.
void tolerate_asynchrony(const Value& /*settings*/, std::size_t /*nodes*/, check::FaultTolerance& tolerance) {
  using check::FaultClass;
  tolerance.faults.keep_only(
      {FaultClass::pause, FaultClass::delay, FaultClass::reordering, FaultClass::loss, FaultClass::partition});
}

check::SystemInfo programs() {
  check::Spec<Node> spec("maelstrom", "a program in any language that speaks the protocol of Maelstrom");
  spec.tolerates(tolerate_asynchrony);
  spec.config<Config>(
      {{"bin", "the path of the program. The command line must allow it: --allow"},
       {"args", "its arguments"},
       {"env", "names of environment variables that it gets, besides those of language runtimes"},
       {"topology", "the neighbours in the message topology, which the workload broadcast needs; none: no such message"},
       {"talks_to", "other systems whose nodes it may name as dest"},
       {"availability", "the share of the operations that must succeed"},
       {"cpu_seconds", "after this CPU time without a wait, the program counts as looping"},
       {"most_messages", "with more messages than this within a second, a node counts as flooding"},
       {"real_time", "run it through pipes in real time, as where ptrace is missing"},
       {"exact_messages", "refuse what Maelstrom refuses: other members in a message or an answer, an unknown src, an empty line"},
       {"stagger", "the mean time between the starts of two nodes"},
       {"call_takes", "the virtual time of a system call, at most 10us"},
       {"diagnostics", "false: .NET is told to open no pipes for a debugger"},
       {"preemption", "the share of system calls before which a thread is preempted, for up to 4 ms"},
       {"split_reads", "the share of messages that reach stdin in two parts"},
       {"joined_reads", "the share of messages that wait up to 2 ms for the next one"},
       {"complete_final_reads", "each final read of a set has all elements, and some final read succeeds; false: as in Maelstrom"},
       {"initial", "JSON that a transaction may read from an unwritten register, besides null"},
       {"each_function_succeeds", "as in Maelstrom, a function without a success is a violation after one attempt; false: after 8"},
       {"exact_elements", "a read of a set has no element that was not added, and in g-set none twice; false: as in Maelstrom"},
       {"topology_within", "the time for the answer to topology; 0s: what init has left of its 10s"},
       {"own_files",
        "what a node writes to files is seen by nobody else, and is gone after a crash; false: all share the machine's"}});
  spec.costs(kCosts).watches_all();
  spec.conformance(kKeepsRunning, "no node exits, loops, or floods its output or the network");
  spec.conformance(kSpeaksTheProtocol, "each line on stdout is a message, and each answer has the form of its workload");
  spec.conformance(kCanBeSimulated, "the program can be started, and needs no system call that is not simulated");
  spec.conformance(kEchoes, "each echo is answered with its own text");
  spec.always("available", "when the clients have finished, enough operations have succeeded, and some of each function",
              Available{}, check::when_told());
  spec.eventually("converges", "the final reads have all elements, the right sum, or all messages", Converges{}, kConvergence);
  spec.observe(check::kRemarks, "what the programs have done that is not simulated", Remarks{});
  spec.history("linearizable-kv", "lin-kv").history("unique-ids", "unique-ids").history("kafka", "kafka");
  for (const auto& [model, load] :
       {std::pair(check::ModelName::list_append, Load::txn_list_append), {check::ModelName::rw_register, Load::txn_rw_register}}) {
    for (const check::Consistency consistency : check::askable(model))
      spec.history(to_text(check::Question{.model = model, .consistency = consistency}), enum_name(load));
    for (const check::ElleModel& further : check::elle_models())
      spec.history(to_text(check::Question{.model = model, .consistency = further.name()}), enum_name(load));
  }
  check::SystemInfo out = spec.info();
  out.admit = cli::admit_programs;
  out.workloads = {workload<Load::lin_kv>("read, write and cas of keys"),
                   workload<Load::echo>("a string, which must come back"),
                   workload<Load::unique_ids>("generate an id"),
                   workload<Load::broadcast>("broadcast a number, and read all"),
                   workload<Load::g_set>("add an element, and read all"),
                   workload<Load::g_counter>("add to a counter, and read it"),
                   workload<Load::pn_counter>("the same, also with negative numbers"),
                   workload<Load::kafka>("send to logs, poll them, and commit offsets"),
                   workload<Load::txn_list_append>("transactions on lists, with at most in_flight steps"),
                   workload<Load::txn_rw_register>("transactions on registers, with at most in_flight steps")};
  return out;
}

// The stores are a part of the test, not of what is tested.
void tolerate_nothing(const Value& /*settings*/, std::size_t /*nodes*/, check::FaultTolerance& tolerance) {
  tolerance.faults.keep_only({});
}

check::SystemInfo services() {
  check::Spec<Service> spec("maelstrom-service", "the stores that such programs can use: lin-kv, seq-kv, lww-kv and lin-tso");
  spec.tolerates(tolerate_nothing);
  spec.config<ServiceConfig>({{"lww_creates", "whether lww-kv knows create_if_not_exists. In Maelstrom it does not"}});
  spec.conformance("has-a-known-name", "the name of each node is that of a service");
  check::SystemInfo out = spec.info();
  out.wrong_references = [](const Value&, const check::Surroundings& around) -> std::string {
    const std::vector<std::string> known(kServices.begin(), kServices.end());
    for (const std::string& name : around.self().nodes) {
      if (std::find(known.begin(), known.end(), name) == known.end())
        return "the node \"" + name + "\" is no service, " + expected_one_of(name, known);
    }
    return {};
  };
  return out;
}

}  // namespace

}  // namespace sim::maelstrom

void faultline_add_maelstrom(sim::check::Catalog& catalog) {
  catalog.add(sim::maelstrom::programs());
  catalog.add(sim::maelstrom::services());
}
