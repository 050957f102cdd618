#include "tools/programs/project/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tools/host/os/programs.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/project/controller.hpp"

namespace sim::project {

namespace {

namespace json = maelstrom::json;

constexpr const char* kMonitor = "monitor";

maelstrom::Config program_for(const Config& config) {
  maelstrom::Config out{.bin = cli::first_allowed_program(), .talks_to = config.dependencies()};
  // These let runtimes such as .NET and the JVM start, and keep nodes that seed a generator with the time apart.
  out.stagger = 4_ms;
  out.call_takes = Duration{100};
  out.diagnostics = false;
  out.own_files = true;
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

}  // namespace

// With fewer nodes no failure is survived, so shrinking must not try them.
std::string Config::wrong(std::size_t nodes) const { return nodes < 3 ? "a group has at least 3 nodes" : ""; }

std::vector<std::string> Config::dependencies() const {
  std::vector<std::string> out = groups;
  if (!out.empty()) out.emplace_back(kControllerSystem);
  return out;
}

Node::Node(const Config& given) : program(program_for(given), {kMonitor}), config(given) {}

Node::Node(const LogConfig& given) : Node(static_cast<const Config&>(given)) { shows_log = true; }

void Node::start(Ctx& ctx) { after_step(ctx, program.start_with(ctx, settings_for(ctx, config))); }

void Node::on(Ctx& ctx, NodeId from, const Message& message) {
  ctx.tell(Received{from});
  if (ctx.group_of(from) != ctx.group() || !program.ready()) return after_step(ctx, program.request(ctx, message));
  after_step(ctx, program.deliver_both(ctx, message, next_question(ctx.name_of(from))));
}

void Node::on(Ctx& ctx, const maelstrom::Wake&) { after_step(ctx, program.wake(ctx)); }

Message Node::next_question(const std::string& after) {
  ++asked;
  questions[asked] = {.after = after, .from = committed + 1};
  const std::string from = shows_log ? fmt::format(",\"from\":{}", committed + 1) : "";
  return maelstrom::message_of(kMonitor, "status", fmt::format("\"msg_id\":{}{}", asked, from));
}

void Node::after_step(Ctx& ctx, const std::vector<maelstrom::Local>& answers) {
  for (const maelstrom::Local& answer : answers) take_status(ctx, answer.message);
  const std::size_t bytes = ctx.saved<maelstrom::Saved>().value.size();
  ctx.expect(kSmallDisk, bytes <= config.disk_bytes, [&] {
    return fmt::format("{} has saved {} bytes, and its disk has room for {}", ctx.name(), bytes, config.disk_bytes);
  });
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

  const Question question = open->second;
  questions.erase(open);
  const bool news = static_cast<std::uint64_t>(*its_term) != term || *its_leader != leader;
  term = static_cast<std::uint64_t>(*its_term);
  leader = *its_leader;
  leads = leader == ctx.name();
  heard[question.after] = std::max(heard[question.after], term);
  if (news && leads) expect_majority(ctx);
  if (news && !leader.empty()) ctx.tell(Named{term, leader});
  if (shows_log) take_entries(ctx, question.from, entries);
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
void Node::expect_majority(Ctx& ctx) const {
  std::set<std::string> voters{ctx.name()};
  for (const auto& [peer, in_term] : heard) {
    if (in_term >= term) voters.insert(peer);
  }
  for (const auto& [id, question] : questions) voters.insert(question.after);  // threads may answer in any order
  ctx.expect(kElectedByMajority, voters.size() >= ctx.majority(), [&] {
    return fmt::format("{} says that it leads term {}, but only {} can have voted for it. It needs {} of {}", ctx.name(), term,
                       fmt::join(voters, " and "), ctx.majority(), ctx.peers().size());
  });
}

}  // namespace sim::project
