#include "tools/programs/maelstrom/program.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>

#include "sim/check/error_finder.hpp"
#include "sim/check/finding.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/programs/maelstrom/json_text.hpp"
#include "tools/programs/maelstrom/schemas.hpp"

namespace sim::maelstrom {

namespace {

/// The client that sends `init` and `topology`. The others are called c1, c2 and so on.
constexpr std::string_view kSetupClient = "c0";
constexpr Duration kLongestHoldBack = 2_ms;
constexpr std::size_t kLogLines = 12;

std::string names_of(const Ctx& ctx, const std::vector<std::size_t>& peers) {
  std::string out = "[]";
  for (const std::size_t i : peers) json::append(out, json::quoted(ctx.name_of(ctx.peers()[i])));
  return out;
}

std::vector<Message> setup_of(const Ctx& ctx, Topology topology, std::string_view more) {
  const std::size_t count = ctx.peers().size();
  std::vector<std::size_t> all(count);
  for (std::size_t i = 0; i < count; ++i) all[i] = i;
  std::string init = fmt::format(R"("node_id":{},"node_ids":{},"msg_id":1)", json::quoted(ctx.name()), names_of(ctx, all));
  if (!more.empty()) init += fmt::format(",{}", more);
  if (const Saved saved = ctx.saved<Saved>(); !saved.value.empty()) init += ",\"saved\":" + saved.value;
  std::vector<Message> out{message_of(std::string(kSetupClient), "init", init)};
  if (topology == Topology::none) return out;
  std::string map = "{}";
  for (const std::size_t i : all)
    json::append(map, json::quoted(ctx.name_of(ctx.peers()[i])) + ":" + names_of(ctx, neighbours_in(topology, i, count)));
  out.push_back(message_of(std::string(kSetupClient), "topology", "\"topology\":" + map + ",\"msg_id\":2"));
  return out;
}

/// Each node starts in the first half of a slot of its own, so no two clocks agree at the start. Any node may be the first.
Duration start_delay(Ctx& ctx, Duration stagger) {
  const std::span<const NodeId> peers = ctx.peers();
  const auto own = static_cast<std::uint64_t>(std::find(peers.begin(), peers.end(), ctx.self()) - peers.begin());
  const std::uint64_t slot = (own + ctx.choose_for_run("first-to-start", peers.size())) % peers.size();
  return stagger * static_cast<std::int64_t>(slot) + ctx.jitter({}, stagger / 2);
}

}  // namespace

std::vector<std::size_t> neighbours_in(Topology topology, std::size_t node, std::size_t count) {
  std::vector<std::size_t> out;
  if (topology == Topology::total) {
    for (std::size_t i = 0; i < count; ++i) out.push_back(i);
  } else if (topology == Topology::line) {
    out = {node - 1, node + 1};
  } else if (topology == Topology::grid) {
    std::size_t side = 1;
    while (side * side < count) ++side;
    out = {node + side, node - side, (node + 1) % side == 0 ? node : node + 1, node % side == 0 ? node : node - 1};
  } else if (topology != Topology::none) {
    const std::size_t children = topology == Topology::tree2 ? 2 : topology == Topology::tree3 ? 3 : 4;
    if (node > 0) out.push_back((node - 1) / children);
    for (std::size_t i = 1; i <= children; ++i) out.push_back(node * children + i);
  }
  std::erase_if(out, [&](std::size_t other) { return other == node || other >= count; });  // also those that wrapped around
  return out;
}

std::string Config::wrong() const {
  if (bin.empty()) return "\"bin\" is missing: the path of the program";
  if (availability > Ratio::one()) return "\"availability\" is a share of all operations, at most 100%";
  if (std::max({preemption, split_reads, joined_reads}) > Ratio::one())
    return "\"preemption\", \"split_reads\" and \"joined_reads\" are shares, at most 100%";
  if (call_takes > 10_us || stagger > 1_s) return "\"call_takes\" is at most 10us, and \"stagger\" at most 1s";
  if (!initial.empty() && !json::compact(initial)) return "\"initial\" is a string with JSON, such as \"0\"";
  if (cpu_seconds == 0 || most_messages == 0) return "\"cpu_seconds\" and \"most_messages\" are at least 1";
  const auto has_value = [](const std::string& name) { return name.find('=') != std::string::npos; };
  return std::any_of(env.begin(), env.end(), has_value) ? "\"env\" has only names: the values come from your environment" : "";
}

guest::Command Config::command() const {
  return {.program = bin,
          .arguments = args,
          .variables = env,
          .cpu_seconds = cpu_seconds,
          .real_time = real_time,
          .call_takes = call_takes.ns,
          .preemption = static_cast<std::uint32_t>(preemption.billionths),
          .diagnostics = diagnostics,
          .own_files = own_files};
}

std::vector<Local> Program::start(Ctx& ctx) { return start_with(ctx, {}); }

std::vector<Local> Program::start_with(Ctx& ctx, std::string_view members) {
  guest::Command command = config_.command();
  command.context = cli::context_or_default(ctx.program_context());
  if (command.program.empty()) command.program = command.context->first_allowed();
  journal_ = Journal(std::move(command), ctx.choose("process", std::uint64_t{1} << 62U), ctx.name());
  setup_ = setup_of(ctx, config_.topology, members);
  setup_due_ = ctx.steady_now() + kSetupTime;
  if (config_.stagger == Duration{}) return deliver(ctx, setup_.front());
  const Duration delay = start_delay(ctx, config_.stagger);
  phase_ = Phase::unborn;
  setup_due_ = setup_due_ + delay;
  ctx.set_timer(Wake{}, delay);
  return {};
}

std::vector<Local> Program::deliver(Ctx& ctx, const Message& message) {
  const bool joins = !unsent_.empty();
  unsent_ += line_of(ctx, message);
  if (phase_ != Phase::running) return {};
  const std::size_t kept = joins || !ready() ? 0 : hold_back(ctx, message, unsent_.size());
  std::string input = unsent_.substr(0, unsent_.size() - kept);
  unsent_.erase(0, input.size());
  if (!input.empty()) return feed(ctx, std::move(input));
  set_wake(ctx);
  return {};
}

std::vector<Local> Program::deliver_both(Ctx& ctx, const Message& first, const Message& second) {
  unsent_ += line_of(ctx, first);
  return deliver(ctx, second);
}

// A pipe keeps no boundaries. Returns how many bytes at the end of a line wait for a moment, or for the next message.
std::size_t Program::hold_back(Ctx& ctx, const Message& message, std::size_t bytes) {
  const auto happens = [&](Ratio share) { return share > Ratio{} && ctx.stream("pipe").chance(share); };
  const bool splits = happens(config_.split_reads);
  if (!splits && !happens(config_.joined_reads)) return 0;
  unsent_due_ = ctx.steady_now() + ctx.jitter({}, kLongestHoldBack);
  if (!splits) return bytes;
  ctx.tell(Split{message.src});
  return 1 + ctx.choose("split", bytes - 1);
}

std::vector<Local> Program::request(Ctx& ctx, const Message& message) {
  if (ready()) return deliver(ctx, message);
  held_.push_back(message);
  return {};
}

std::vector<Local> Program::wake(Ctx& ctx) {
  std::string input;
  if (phase_ == Phase::unborn) {
    phase_ = Phase::starting;
    input = line_of(ctx, setup_.front());
  } else if (phase_ == Phase::running && ctx.steady_now() >= unsent_due_) {
    input = std::exchange(unsent_, {});
  }
  std::vector<Local> out = feed(ctx, std::move(input));
  if (!ready() && ctx.steady_now() >= setup_due_) {
    const bool own_time = setup_.front().type == "topology" && config_.topology_within > Duration{};
    fail(ctx, kSpeaksTheProtocol,
         fmt::format("has not answered {0} within {1}. It must write {0}_ok with in_reply_to as one line, and flush its stdout",
                     setup_.front().type, to_text(own_time ? config_.topology_within : kSetupTime)));
  }
  return out;
}

std::string Program::line_of(const Ctx& ctx, const Message& message) {
  return fmt::format(R"({{"id":{},"src":{},"dest":{},"body":{}}})", lines_in_++, json::quoted(message.src),
                     json::quoted(ctx.name()), message.body) +
         "\n";
}

// The answer to `init` brings more input, in the same event.
std::vector<Local> Program::feed(Ctx& ctx, std::string input) {
  std::vector<Local> locals;
  const Time now = ctx.steady_now();
  for (bool first = true; !failed_ && (first || !input.empty()); first = false) {
    if (!input.empty()) amid_line_ = !input.ends_with('\n');
    guest::Step step = journal_.step({.steady = now.ns, .wall = ctx.now().ns}, std::exchange(input, {}));
    for (const verdicts::Remark& remark : step.run_remarks) ctx.tell(remark);
    if (step.has_diverged()) {
      failed_ = true;
      ctx.tell(verdicts::GaveUp{
          .claim = std::string(kCanBeSimulated), .limit = verdicts::Limit::diverged, .reason = ctx.name() + " " + step.end});
    }
    keep_log(ctx, std::move(step.log));
    for (std::string& remark : step.remarks) ctx.tell(Remarked{std::move(remark)});
    for (std::size_t i = 0; i < step.out.size() && !failed_; ++i) take_line(ctx, step.out[i], locals, input);
    if (step.wait_status) fail_by_exit(ctx, step);
    if (!step.end.empty()) fail(ctx, step.unsupported ? kCanBeSimulated : kKeepsRunning, step.end);
    wake_ = step.wake ? std::optional(Time{*step.wake}) : std::nullopt;
    // A program that waits before it answers init may be waiting for a peer.
    if (phase_ == Phase::starting && (!step.out.empty() || !wake_ || *wake_ > now + 1_ms)) {
      phase_ = Phase::running;
      input += std::exchange(unsent_, {});
    }
    set_wake(ctx);
  }
  return locals;
}

void Program::set_wake(Ctx& ctx) const {
  const Time now = ctx.steady_now();
  std::optional<Time> next = wake_;
  if (!ready()) next = std::min(next.value_or(setup_due_), setup_due_);
  if (phase_ == Phase::running && !unsent_.empty()) next = std::min(next.value_or(unsent_due_), unsent_due_);
  if (next && !failed_) {
    ctx.set_timer(Wake{}, std::max(*next, now) - now);
  } else {
    ctx.cancel_timer(Wake{});
  }
}

// Of a long trace of a crash, the first lines say what has happened in Go and Java, and the last ones in Python.
void Program::keep_log(Ctx& ctx, std::vector<std::string> lines) {
  if (lines.empty()) return;
  verdicts::ErrorFinder errors = errors_ ? *errors_ : verdicts::ErrorFinder();
  for (const std::string& line : lines) errors.add(line, line, ctx.steady_now());
  errors_ = std::make_shared<const verdicts::ErrorFinder>(std::move(errors));
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool between = i >= kLogLines / 2 && i + kLogLines / 2 <= lines.size() && lines.size() > kLogLines;
    if (between && i > kLogLines / 2) continue;
    log_.push_back(between ? fmt::format("({} more lines)", lines.size() - kLogLines + 1) : clipped(lines[i], 300));
    ctx.note(log_.back());
  }
  log_.erase(log_.begin(), log_.end() - static_cast<std::ptrdiff_t>(std::min(log_.size(), kLogLines)));
  ctx.tell(Logged{std::move(lines)});
}

void Program::take_line(Ctx& ctx, const std::string& line, std::vector<Local>& locals, std::string& input) {
  if (line.find_first_not_of(" \t\r") == std::string::npos) {
    if (config_.exact_messages) fail(ctx, kSpeaksTheProtocol, "wrote an empty line to stdout, which Maelstrom refuses");
    return;
  }
  const auto text = json::compact(line);
  if (!text)
    return fail(ctx, kSpeaksTheProtocol, "wrote a line to stdout that is no JSON (logs belong on stderr): " + clipped(line));
  std::optional<std::string> src;
  std::optional<std::string> dest;
  std::string_view body;
  for (const auto& [key, value] : json::members(*text)) {
    if (key == "\"src\"") src = json::text(value);
    if (key == "\"dest\"") dest = json::text(value);
    if (key == "\"body\"") body = value;
  }
  if (!src || !dest || !body.starts_with('{'))
    return fail(ctx, kSpeaksTheProtocol,
                "wrote a line that is no message, with the texts src and dest and the object body: " + clipped(line));
  if (const std::int64_t second = (ctx.steady_now() - Time{}).ns / (1_s).ns; std::exchange(second_, second) != second) sent_ = 0;
  last_sent_ = clipped(line);
  if (++sent_ > config_.most_messages) {
    return fail(ctx, kKeepsRunning,
                fmt::format("floods the network: it sent more than {} messages within a second. Do they go round in circles?",
                            config_.most_messages));
  }
  Message message{.type = clipped(json::text(json::member(body, "type")).value_or(""), 60), .src = *src, .body = std::string(body)};
  if (const std::string refused = config_.exact_messages ? refusal_of(ctx, *text, *dest, message) : ""; !refused.empty())
    return fail(ctx, kSpeaksTheProtocol, "sent a message that Maelstrom refuses: it has " + refused);
  if (!config_.initial.empty() && message.type == "txn_ok") message.body = with_null_for(config_.initial, body);
  if (const auto node = node_named(ctx, *dest)) {
    ++posted_;
    return post(ctx, *node, std::move(message));
  }
  if (*dest == kSetupClient) return take_setup_reply(ctx, message, input);
  if (*dest == "disk" && message.type == "save" && !json::member(body, "value").empty())
    return ctx.save(Saved{std::string(json::member(body, "value"))});
  if (std::find(locals_.begin(), locals_.end(), *dest) != locals_.end()) return locals.push_back({*dest, std::move(message)});
  fail(ctx, kSpeaksTheProtocol,
       *dest == "disk" ? "sent the disk something other than the type save with a value: " + last_sent_
                       : fmt::format("sent a message to {}, but nobody in this scenario has that name", json::quoted(*dest)));
}

// A node may pass a request on in its client's name.
std::string Program::refusal_of(const Ctx& ctx, std::string_view line, const std::string& dest, const Message& message) const {
  if (message.src != ctx.name() && message.src != kSetupClient && !node_named(ctx, message.src))
    return fmt::format("the src {}, which is nobody's name. init gives a node its own", json::quoted(clipped(message.src, 40)));
  if (std::string refused = refused_in_envelope(line); !refused.empty()) return refused;
  const std::optional<NodeId> to = node_named(ctx, dest);
  const bool to_client = to ? ctx.group_of(*to) == "clients" : dest == kSetupClient;
  return to_client ? refused_in_answer(message, config_.topology != Topology::none) : "";
}

void Program::take_setup_reply(Ctx& ctx, const Message& reply, std::string& input) {
  if (ready() || json::member(reply.body, "in_reply_to") != json::member(setup_.front().body, "msg_id")) return;
  if (const std::string& asked = setup_.front().type; reply.type != asked + "_ok")
    return fail(ctx, kSpeaksTheProtocol,
                fmt::format("answered {0} with something other than {0}_ok: {1}", asked, clipped(reply.body)));
  setup_.erase(setup_.begin());
  if (!ready()) {
    if (config_.topology_within > Duration{}) setup_due_ = ctx.steady_now() + config_.topology_within;
    input += line_of(ctx, setup_.front());
    return;
  }
  for (const Message& message : std::exchange(held_, {})) input += line_of(ctx, message);
}

std::optional<NodeId> Program::node_named(const Ctx& ctx, const std::string& name) const {
  const auto among = [&](std::span<const NodeId> nodes) {
    const auto found = std::find_if(nodes.begin(), nodes.end(), [&](NodeId id) { return ctx.name_of(id) == name; });
    return found == nodes.end() ? std::nullopt : std::optional(*found);
  };
  std::optional<NodeId> out = among(ctx.peers());
  if (!out) out = among(ctx.members("clients"));
  for (std::size_t i = 0; !out && i < config_.talks_to.size(); ++i) out = among(ctx.members(config_.talks_to[i]));
  return out;
}

verdicts::Failure Program::failure(const Ctx& ctx, std::string_view claim, const std::string& predicate) const {
  verdicts::ProcessEvidence evidence{.log = log_, .log_part = verdicts::LogPart::last_of_stderr};
  if (amid_line_) evidence.remarks.push_back(fmt::format("Its last input ended within a line. {}", kSplitIsStricter));
  if (!last_sent_.empty()) evidence.remarks.push_back("Its last message: " + last_sent_);
  return {.claim = std::string(claim),
          .kind = verdicts::FailureKind::misbehaved,
          .what = ctx.name() + " " + predicate,
          .process = std::move(evidence)};
}

void Program::fail(Ctx& ctx, std::string_view claim, const std::string& predicate) {
  if (failed_) return;
  failed_ = true;
  ctx.tell(failure(ctx, claim, predicate));
}

void Program::fail_by_exit(Ctx& ctx, const guest::Step& step) {
  if (failed_) return;
  failed_ = true;
  verdicts::Failure found = failure(ctx, kKeepsRunning, step.end);
  found.kind = verdicts::FailureKind::exited;
  const int status = *step.wait_status;
  if (WIFEXITED(status)) found.process->exit_code = WEXITSTATUS(status);
  if (WIFSIGNALED(status)) found.process->signal = WTERMSIG(status);
  verdicts::LoggedError reason = errors_ ? errors_->reason_of_exit(ctx.steady_now()) : verdicts::LoggedError{};
  found.process->error = std::move(reason.lines);
  found.process->other_errors = std::move(reason.others);
  ctx.tell(std::move(found));
}

void Node::on(Ctx& ctx, NodeId from, const Message& message) {
  if (ctx.group_of(from) != "clients") {
    deliver(ctx, message);
  } else if (message.type == "broadcast" && config().topology == Topology::none) {
    fail(ctx, kCanBeSimulated,
         "has got no topology. The workload broadcast needs that setting, for example \"topology\": \"grid\"");
  } else {
    request(ctx, message);
  }
}

}  // namespace sim::maelstrom
