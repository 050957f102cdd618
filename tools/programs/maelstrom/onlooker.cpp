#include "tools/programs/maelstrom/onlooker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/consistency/question.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/programs/maelstrom/program.hpp"

namespace sim::cli {

namespace {

class Onlooker final : public Sink {
 public:
  Onlooker(const MaelstromOptions& options, const Run& run, MaelstromResults& results)
      : options_(options), run_(run), results_(results) {}

  void write(const Record& record) override {
    if (record.kind == RecordKind::deliver) print_message("recv", record.node, *record.what);
  }

  void after_event() {
    const World& world = run_.world();
    const NodeId node = world.last().node;
    if (world.last().kind == EventKind::fault) return;
    if (world.last().kind == EventKind::start) note_start(node);
    if (starting_.contains(node) && world.up(node) && world.node(node).as<maelstrom::Node>()->ready()) starting_.erase(node);
    for (const Payload& told : world.told()) {
      if (const auto* op = told.as<maelstrom::Op>()) note_operation(node, *op);
      if (const auto* logged = told.as<maelstrom::Logged>()) add_to_log(node, logged->lines);
      if (const auto* split = told.as<maelstrom::Split>()) split_.insert(split->src);
      const auto* posted = told.as<maelstrom::Posted>();
      if (posted == nullptr) continue;
      const bool client = run_.protocol_of(node) == nullptr || run_.protocol_of(posted->to) == nullptr;
      ++(client ? results_.client_messages : results_.server_messages);
      if (options_.log_net_send) print_message("send", posted->to, posted->message);
    }
  }

  bool all_ready() const { return starting_.empty(); }
  /// Whether the clients have begun, though a node has not answered its first init.
  bool too_early() const { return !all_ready() && clients_begin_ > Time{} && run_.world().now() > clients_begin_; }
  Time clients_begin() const { return clients_begin_; }
  bool lost_a_split_request() const { return lost_a_split_request_; }

 private:
  const std::string& name_of(NodeId node) const { return run_.world().directory().node_names[index(node)]; }
  std::string clock() const { return fmt::format("{:12.6f}", static_cast<double>(run_.world().now().ns) / 1e9); }

  void note_start(NodeId node) {
    if (const auto* client = run_.world().node(node).as<maelstrom::Client>()) clients_begin_ = Time{} + client->workload.from;
    const auto* program = run_.world().node(node).as<maelstrom::Node>();
    if (program == nullptr) return;
    if (results_.logs.try_emplace(name_of(node)).second) starting_.insert(node);
    results_.client_messages += program->config().topology == maelstrom::Topology::none ? 2 : 4;
    results_.complete_final_reads = program->config().complete_final_reads;
    results_.exact_elements = program->config().exact_elements;
  }
  void note_operation(NodeId client, const maelstrom::Op& op) {
    results_.ledger.add(op, run_.world().now());
    const bool was_split = split_.erase(name_of(client)) != 0;
    if (op.code != maelstrom::kTimeout || std::exchange(timed_out_, true)) return;
    lost_a_split_request_ = was_split;
  }
  void print_message(std::string_view verb, NodeId to, const Payload& what) const {
    if (const auto* message = what.as<maelstrom::Message>())
      complain(fmt::format("{} {} {} -> {} {}", clock(), verb, message->src, name_of(to), message->body));
  }
  void add_to_log(NodeId node, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) {
      results_.logs[name_of(node)].append(line).append("\n");
      if (options_.log_stderr) complain(fmt::format("{} {}: {}", clock(), name_of(node), line));
    }
  }

  const MaelstromOptions& options_;
  const Run& run_;
  MaelstromResults& results_;
  std::set<NodeId> starting_;
  Time clients_begin_{};
  std::set<std::string> split_;  // the senders of split messages; a client only until its operation ends
  bool timed_out_ = false;
  bool lost_a_split_request_ = false;  // the first one that timed out
};

/// Whether Elle reports a finding of this name.
bool elle_finds(const check::Finding& finding) {
  constexpr std::array<std::string_view, 7> others{"internal",     "lost-update",     "duplicate-elements", "incompatible-order",
                                                   "dirty-update", "cyclic-versions", "future-read"};
  return finding.name.starts_with('G') || std::find(others.begin(), others.end(), finding.name) != others.end();
}

/// A sentence if Elle would not have found the violation of a model of transactions.
std::string beyond_elle(const std::string& claim, const maelstrom::Ledger& ledger) {
  const auto question = check::question_named(std::string_view(claim).substr(claim.find('.') + 1));
  if (!question || !question->consistency) return {};
  const auto judged = check::judge(*question, ledger.history());
  if (!judged || judged->findings.empty()) return {};
  const std::string& first = judged->findings.front().name;
  if (first == "unwritten-read" && question->model == check::ModelName::rw_register) {
    return "Expected: null, for a key that nobody has written. Maelstrom lets this pass, because Elle does not ask who wrote a "
           "value. If the node answers 0 for such a key, add --initial 0";
  }
  // Under the names of the models of sessions, Elle forbids nothing.
  const bool forbids = check::implies(*question->consistency, check::Consistency::read_uncommitted);
  if (forbids && std::any_of(judged->findings.begin(), judged->findings.end(), elle_finds)) return {};
  return fmt::format(
      "Maelstrom lets this pass: {} forbids {}, but Elle does not look for it. --consistency-models chooses the model",
      check::to_text(*question->consistency), first);
}

}  // namespace

MaelstromResults run_maelstrom_seed(const Scenario& scenario, std::uint64_t seed, const MaelstromOptions& options, bool may_stop) {
  const std::vector<std::string> loads = enum_names<maelstrom::Load>();
  MaelstromResults out{.load =
                           static_cast<maelstrom::Load>(std::find(loads.begin(), loads.end(), options.workload) - loads.begin())};
  Run run(scenario, seed);
  Onlooker onlooker(options, run, out);
  if (options.log_net_recv) run.world().watch(&onlooker);
  Progress progress;
  bool late = false;
  while (!(late && onlooker.all_ready()) && run.step()) {
    late = late || (may_stop && onlooker.too_early());
    onlooker.after_event();
    if (options.log_stderr || options.log_net_send || options.log_net_recv) continue;
    progress.show(static_cast<double>(run.world().now().ns), static_cast<double>(scenario.duration.ns),
                  run.world().counters().events, "events");
  }
  if (late) {
    // Other seeds take other times, so this one's is doubled.
    const Duration longest = onlooker.clients_begin() - Time{} + maelstrom::kSetupTime +
                             (out.load == maelstrom::Load::broadcast ? maelstrom::kTopologyTime : Duration{});
    const Duration taken = (run.world().now() - Time{} + 100_ms) / (100_ms).ns * (100_ms).ns;
    out.later_start = onlooker.all_ready() ? std::min(taken * 2, longest) : longest;
    return out;
  }
  out.report = run.report();
  out.left_out = left_out(scenario.plan, seed, scenario.faults_stop, scenario.node_names);
  const ClaimReport* violation = out.report.violation();
  if (violation == nullptr) return out;
  if (out.load >= maelstrom::Load::txn_list_append) out.stricter = beyond_elle(violation->name, out.ledger);
  if (out.stricter.empty() && onlooker.lost_a_split_request())
    out.stricter = fmt::format("The first request without an answer came in two parts. {}", maelstrom::kSplitIsStricter);
  return out;
}

}  // namespace sim::cli
