// The clients of the workload kafka. Each sends, and is a consumer of a few keys: it commits what it has polled, and a new consumer
// of a key begins at the committed offset. Clients that catch up begin at 0, as Maelstrom's do: those look for the key beside the
// member `offsets` of the answer, and never find it.
//
// At the end they poll the logs from their beginning. Clients that catch up do so as in Jepsen (final-polls of jepsen.tests.kafka):
// at each node, until they have seen the last acknowledged message of every key, for up to 10 s, whatever fails. Other clients
// share out the keys, and stop after some empty polls.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "tools/programs/maelstrom/client.hpp"
#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::maelstrom {

namespace {

constexpr std::uint64_t kOneAssignIn = 8;
constexpr std::uint64_t kOneNewConsumerIn = 4;  // of the assigns
constexpr std::uint64_t kMostAssigned = 4;
constexpr std::size_t kKeysOfFinalPoll = 16;
/// A store may lag, so one empty poll does not show the end of a log.
constexpr std::uint32_t kEmptyPollsAtEnd = 3;
constexpr Duration kLastPollTakes = 1_s;

std::string log_name(std::uint64_t key) { return fmt::format("\"{}\"", key); }

std::string offsets_member(const std::map<std::string, std::int64_t>& offsets) {
  std::string out = "{}";
  for (const auto& [key, offset] : offsets) json::append(out, fmt::format("{}:{}", key, offset));
  return "\"offsets\":" + out;
}

void begin_poll(Client& client, Ctx& ctx) { client.invoke(ctx, "poll", R"([["poll"]])", {"poll", offsets_member(client.offsets)}); }

void note_end(Client& client, const std::string& key, std::int64_t offset) {
  std::int64_t& end = client.ends.try_emplace(key, offset).first->second;
  end = std::max(end, offset);
}

void become_new_consumer(Client& client, const Ctx& ctx) {
  client.process += static_cast<std::int64_t>(count_of_clients(ctx));
  client.offsets.clear();
}

}  // namespace

void Client::begin_log_operation(Ctx& ctx) {
  if (ctx.choose("assign", kOneAssignIn) == 0) {
    if (ctx.choose("consumer", kOneNewConsumerIn) == 0) become_new_consumer(*this, ctx);
    std::set<std::uint64_t> chosen;
    for (std::uint64_t left = 1 + ctx.choose("keys", kMostAssigned); left > 0; --left) chosen.insert(key_in(ctx, draw_slot(ctx)));
    std::string keys = "[]";
    for (const std::uint64_t key : chosen) json::append(keys, log_name(key));
    return invoke(ctx, "assign", keys, {"list_committed_offsets", "\"keys\":" + keys});
  }
  const std::uint64_t slot = draw_slot(ctx);
  const auto value = ctx.stream("read").chance(workload.reads) ? std::nullopt : fresh_value(ctx, slot);
  if (!value) return begin_poll(*this, ctx);
  const std::string key = log_name(key_in(ctx, slot));
  invoke(ctx, "send", fmt::format(R"([["send",{},{}]])", key, *value), {"send", fmt::format(R"("key":{},"msg":{})", key, *value)});
}

// Clients share no memory. The first one of each node hears from all others, and so polls all keys.
void Client::share_ends(Ctx& ctx) const {
  const std::size_t listeners = std::min(ctx.peers().size(), ctx.members(workload.target).size());
  for (const NodeId other : ctx.peers().first(listeners)) {
    if (other != ctx.self() && !ends.empty()) ctx.send(other, LogEnds{.target = workload.target, .offsets = ends});
  }
}

void Client::on(Ctx&, NodeId, const LogEnds& theirs) {
  if (final || theirs.target != workload.target) return;
  for (const auto& [key, offset] : theirs.offsets) note_end(*this, key, offset);
}

// Jepsen's clients crash first. In a history.txt, only that shows where the final polls begin.
void Client::catch_up(Ctx& ctx) {
  if (std::exchange(final, true)) return begin_poll(*this, ctx);
  invoke(ctx, "crash", "null", {""});
  complete(ctx, check::Outcome::info, "null", kCrash);
}

void Client::after_catching_up(Ctx& ctx, const Op& last) {
  if (last.f == "assign") return begin_poll(*this, ctx);
  const auto seen = [&](const auto& end) { return offsets.contains(end.first) && offsets.at(end.first) > end.second; };
  const bool late = ctx.steady_now() + kLastPollTakes >= deadline();
  if (late || std::all_of(ends.begin(), ends.end(), seen)) return ctx.tell(Finished{server, true});
  if (last.outcome != check::Outcome::info) return ctx.set_timer(FinalRead{}, ctx.jitter({}, workload.retry_after));
  std::string keys = "[]";  // it is a new process, which has no keys yet
  for (const auto& [key, end] : ends) {
    offsets[key] = 0;
    json::append(keys, key);
  }
  invoke(ctx, "assign", keys, {""});
  complete(ctx, check::Outcome::ok, keys);
}

// It is called at the final read's time, and after each final operation that succeeds.
void Client::begin_final_polls(Ctx& ctx) {
  if (empty_polls != 0 && empty_polls <= kEmptyPollsAtEnd) return begin_poll(*this, ctx);
  for (std::uint64_t slot = 0; empty_polls == 0 && slot < workload.keys; ++slot) {
    for (std::uint64_t key = workload.key_offset + slot; key <= key_in(ctx, slot); key += workload.keys) {
      if ((key / workload.keys + slot) % count_of_clients(ctx) == index_of_client(ctx)) unread.push_back(key);
    }
  }
  if (unread.empty()) return ctx.tell(Finished{server, true});
  become_new_consumer(*this, ctx);
  std::string keys = "[]";
  for (; offsets.size() < kKeysOfFinalPoll && !unread.empty(); unread.pop_back()) {
    offsets[log_name(unread.back())] = 0;
    json::append(keys, log_name(unread.back()));
  }
  empty_polls = 1;
  invoke(ctx, "assign", keys, {""});
  complete(ctx, check::Outcome::ok, keys);
}

void Client::take_log_answer(Ctx& ctx, const Message& reply) {
  if (asked == "poll") return take_poll(ctx, reply);
  if (asked == "commit_offsets") return complete(ctx, check::Outcome::ok, polled);
  if (asked == "send") {
    const auto offset = json::integer(json::member(reply.body, "offset"));
    if (!offset) return malformed(ctx, reply, "an integer as offset");
    const std::vector<std::string_view> step = json::elements(json::elements(open->value)[0]);
    if (catches_up()) note_end(*this, std::string(step[1]), *offset);
    return complete(ctx, check::Outcome::ok, fmt::format(R"([["send",{},[{},{}]]])", step[1], *offset, step[2]));
  }
  const std::string_view committed = json::member(reply.body, "offsets");
  if (committed != "null" && !committed.starts_with('{')) return malformed(ctx, reply, "a map as offsets");
  std::map<std::string, std::int64_t> assigned;
  for (const std::string_view key : json::elements(open->value)) {
    const std::string_view offset = json::member(committed, *json::text(key));
    if (!offset.empty() && !json::integer(offset)) return malformed(ctx, reply, "integers as offsets");
    const auto own = offsets.find(std::string(key));
    const std::int64_t first = catches_up() ? 0 : json::integer(offset).value_or(0);
    assigned[std::string(key)] = own != offsets.end() ? own->second : first;
  }
  offsets = std::move(assigned);
  complete(ctx, check::Outcome::ok, open->value);
}

void Client::take_poll(Ctx& ctx, const Message& reply) {
  constexpr std::string_view expected = "msgs, a map from keys to lists of [offset, message]";
  const std::string_view logs = json::member(reply.body, "msgs");
  if (logs != "null" && !logs.starts_with('{')) return malformed(ctx, reply, expected);
  std::string result = "{}";
  std::map<std::string, std::int64_t> highest;
  bool news = false;
  for (const auto& [key, messages] : json::members(logs)) {
    if (messages != "null" && !messages.starts_with('[')) return malformed(ctx, reply, expected);
    json::append(result, fmt::format("{}:{}", key, messages == "null" ? "[]" : messages));
    for (const std::string_view message : json::elements(messages)) {
      const std::vector<std::string_view> pair = json::elements(message);
      const auto offset = pair.size() == 2 ? json::integer(pair[0]) : std::nullopt;
      if (!offset || *offset == INT64_MAX) return malformed(ctx, reply, expected);
      std::int64_t& most = highest[std::string(key)];
      std::int64_t& next = offsets[std::string(key)];
      most = std::max(most, *offset);
      news = news || *offset >= next;
      next = std::max(next, *offset + 1);
    }
  }
  result = "[[\"poll\"," + result + "]]";
  if (final) empty_polls = news ? 1 : empty_polls + 1;
  if ((final && !catches_up()) || highest.empty()) return complete(ctx, check::Outcome::ok, result);
  polled = std::move(result);
  ask(ctx, {"commit_offsets", offsets_member(highest)});
}

}  // namespace sim::maelstrom
