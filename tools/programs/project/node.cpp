#include "tools/programs/project/node.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cassert>
#include <set>
#include <utility>

#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/project/controller.hpp"

namespace sim::project {

namespace {

namespace json = maelstrom::json;

constexpr const char* kMonitor = "monitor";
/// The monitor counts periods of its timer and not time, so a paused node loses at most one of them.
constexpr std::uint32_t kPeriodsToAnswer = 2;
/// Preemptions alone can hold up an answer for some milliseconds.
constexpr Duration kMinStatusWithin = 100_ms;
constexpr std::size_t kMaxQuotedBytes = 100;

maelstrom::Config program_for(const Config& config) {
  maelstrom::Config out{.talks_to = config.dependencies()};
  // The lessons promise whole lines, and let a message have further members.
  out.exact_messages = false;
  out.split_reads = out.joined_reads = {};
  out.own_files = true;
  out.preemption = config.preemption;
  return out;
}

/// The members of `init` besides those of Maelstrom.
std::string settings_for(const Ctx& ctx, const Config& config) {
  std::string out = fmt::format("\"max_disk_bytes\":{}", config.disk_bytes);
  if (config.groups.empty()) return out;
  std::string groups = "{}";
  for (const std::string& group : config.groups) {
    std::string names = "[]";
    for (const NodeId id : ctx.members(group)) json::append(names, json::quoted(ctx.name_of(id)));
    json::append(groups, json::quoted(group) + ":" + names);
  }
  return fmt::format(R"({},"group":{},"groups":{},"owners":{})", out, json::quoted(ctx.group()), groups,
                     to_json(first_owners(config.groups)));
}

bool is_peer(const Ctx& ctx, const std::string& name) {
  return std::any_of(ctx.peers().begin(), ctx.peers().end(), [&](NodeId id) { return ctx.name_of(id) == name; });
}

void set_monitor_timer(Ctx& ctx, const Config& config) {
  if (config.monitors_threads()) ctx.set_timer(MonitorAsks{}, config.status_within / kPeriodsToAnswer);
}

}  // namespace

std::string how_elected(const std::string& leader, const std::string& trigger) {
  return trigger.empty() ? "" : fmt::format("\n{} led after {}", leader, trigger);
}

std::string Config::wrong(std::size_t nodes) const {
  // With fewer nodes no failure is survived, so shrinking must not try them.
  if (nodes < 3) return "a group has at least 3 nodes";
  if (preemption > Ratio::one()) return "\"preemption\" is a share, at most 100%";
  if (monitors_threads() && status_within < kMinStatusWithin) return "\"status_within\" is at least " + to_text(kMinStatusWithin);
  if (preemption > Ratio{} && !monitors_threads())
    return "\"preemption\" needs \"status_within\", or the monitor takes a late answer for the present state";
  return {};
}

std::vector<std::string> Config::dependencies() const {
  std::vector<std::string> out = groups;
  if (!out.empty()) out.emplace_back(kControllerSystem);
  return out;
}

Node::Node(const Config& given) : program(program_for(given), {kMonitor}), config(given) {}

Node::Node(const LogConfig& given) : Node(static_cast<const Config&>(given)) { shows_log = true; }

void Node::start(Ctx& ctx) {
  set_monitor_timer(ctx, config);
  after_step(ctx, program.start_with(ctx, settings_for(ctx, config)));
}

void Node::on(Ctx& ctx, NodeId from, const Message& message) {
  ctx.tell(Received{from});
  if (ctx.group_of(from) != ctx.group() || !program.ready()) return after_step(ctx, program.request(ctx, message));
  last_message = fmt::format("{}'s {}", ctx.name_of(from), maelstrom::clipped(message.body, kMaxQuotedBytes));
  after_step(ctx, program.deliver_both(ctx, message, next_question(ctx, ctx.name_of(from))));
}

void Node::on(Ctx& ctx, const maelstrom::Wake&) { after_step(ctx, program.wake(ctx)); }

void Node::on(Ctx& ctx, const MonitorAsks&) {
  set_monitor_timer(ctx, config);
  if (!program.ready()) return;  // `init` has a limit of its own
  ++silent_periods;
  if (silent_periods <= kPeriodsToAnswer) return ask(ctx);
  assert(silent_since);
  program.fail(ctx, kNoDeadlock,
               fmt::format("has stopped answering the monitor at {}. That looks like a deadlock: is a lock not released, taken "
                           "twice, or held during a wait?",
                           to_text(*silent_since)));
}

void Node::ask(Ctx& ctx) { after_step(ctx, program.deliver(ctx, next_question(ctx, {}))); }

// One thread may count the deciding vote after another has answered the monitor. The first heartbeats give that away.
bool Node::may_have_won() const { return leader.empty() && program.posted() > posted_when_asked && !silent_since; }

Message Node::next_question(const Ctx& ctx, const std::string& after) {
  ++asked;
  questions[asked] = {.after = after, .from = committed + 1, .trigger = last_message};
  posted_when_asked = program.posted();
  if (!silent_since) silent_since = ctx.steady_now();
  const std::string from = shows_log ? fmt::format(",\"from\":{}", committed + 1) : "";
  return maelstrom::message_of(kMonitor, "status", fmt::format("\"msg_id\":{}{}", asked, from));
}

void Node::after_step(Ctx& ctx, const std::vector<maelstrom::Local>& answers) {
  for (const maelstrom::Local& answer : answers) take_status(ctx, answer.message);
  const std::size_t bytes = ctx.saved<maelstrom::Saved>().value.size();
  ctx.expect(kSmallDisk, bytes <= config.disk_bytes, [&] {
    return fmt::format("{} has saved {} bytes, and its disk has room for {}", ctx.name(), bytes, config.disk_bytes);
  });
  if (config.monitors_threads() && program.ready() && may_have_won()) ask(ctx);
}

void Node::take_status(Ctx& ctx, const Message& answer) {
  const auto malformed = [&](std::string_view expected) {
    program.fail(ctx, maelstrom::kSpeaksTheProtocol,
                 fmt::format("has answered status with {}. Expected: {}", maelstrom::clipped(answer.body), expected));
  };
  const auto id = json::integer(json::member(answer.body, "in_reply_to"));
  const auto open = questions.find(static_cast<std::uint64_t>(id.value_or(0)));
  if (answer.type != "status_ok" || open == questions.end()) return malformed("one status_ok, with the msg_id as in_reply_to");
  const auto its_term = json::integer(json::member(answer.body, "term"));
  if (!its_term || *its_term < 0) return malformed("an integer as term");
  const std::string_view named = json::member(answer.body, "leader");
  const std::optional<std::string> its_leader = named == "null" ? std::string() : json::text(named);
  if (!its_leader || (!its_leader->empty() && !is_peer(ctx, *its_leader)))
    return malformed("a node of its group as leader, or null");
  const std::string_view entries = json::member(answer.body, "committed");
  const bool has_entries = entries.starts_with('[') || entries == "null";  // Go writes null for an empty list
  if (shows_log && !has_entries) return malformed("a list as committed");

  const Question question = close_question(ctx, open->first);
  take_view(ctx, question, {.term = static_cast<std::uint64_t>(*its_term), .leader = *its_leader});
  if (shows_log) take_entries(ctx, question.from, entries);
}

Node::Question Node::close_question(Ctx& ctx, std::uint64_t id) {
  Question question = std::move(questions.at(id));
  questions.erase(id);
  for (auto& [other_id, other] : questions) other.overtaken = true;
  silent_since.reset();
  silent_periods = 0;
  set_monitor_timer(ctx, config);
  // A program that sends something after each input would otherwise be asked without end.
  if (question.after.empty()) posted_when_asked = program.posted();
  return question;
}

void Node::take_view(Ctx& ctx, const Question& question, Named view) {
  if (!question.after.empty()) heard[question.after] = std::max(heard[question.after], view.term);
  if (view.term == term && view.leader == leader) return;
  if (config.monitors_threads() && view.leader == ctx.name()) view.trigger = question.trigger;
  // A thread can be preempted between reading the state and answering. What it has read was true once, so the claims still get it.
  const bool goes_back = view.term < term || (view.term == term && view.leader.empty());
  const bool is_stale = config.monitors_threads() && question.overtaken && goes_back;
  if (!is_stale) {
    term = view.term;
    leader = view.leader;
    leads = leader == ctx.name();
    if (leads) expect_majority(ctx, view.trigger);
  }
  if (!view.leader.empty()) ctx.tell(std::move(view));
}

void Node::take_entries(Ctx& ctx, std::uint64_t from, std::string_view list) {
  std::uint64_t index = from;
  for (const std::string_view value : json::elements(list)) {
    ctx.tell(Committed{index, std::string(value)});
    committed = std::max(committed, index);
    ++index;
  }
}

// Whatever a vote looks like, it is a message that arrives in the term that it is for.
void Node::expect_majority(Ctx& ctx, const std::string& trigger) const {
  std::set<std::string> voters{ctx.name()};
  for (const auto& [peer, in_term] : heard) {
    if (in_term >= term) voters.insert(peer);
  }
  for (const auto& [id, question] : questions) {
    if (!question.after.empty()) voters.insert(question.after);  // threads may answer in any order
  }
  ctx.expect(kElectedByMajority, voters.size() >= ctx.majority(), [&] {
    return fmt::format("{} says that it leads term {}, but only {} can have voted for it. It needs {} of {}{}", ctx.name(), term,
                       fmt::join(voters, " and "), ctx.majority(), ctx.peers().size(), how_elected(leader, trigger));
  });
}

}  // namespace sim::project
