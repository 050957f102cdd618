#include "tools/programs/maelstrom/service.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/programs/maelstrom/json_text.hpp"

namespace sim::maelstrom {

namespace {

constexpr std::size_t kOldStates = 31;

/// The result of a request on one value.
struct Served {
  std::string type;
  std::string members{};
  std::optional<std::string> written{};
};

Served refusal(ErrorCode code, const std::string& text) {
  return {"error", fmt::format(R"("code":{},"text":{})", int{code}, json::quoted(text))};
}

std::string value_in(const Message& request, std::string_view name) {
  const std::string_view value = json::member(request.body, name);
  return value.empty() ? "null" : std::string(value);
}

Served serve(const Message& request, const std::optional<std::string>& value) {
  if (request.type == "write") return {"write_ok", {}, value_in(request, "value")};
  const bool creates = request.type == "cas" && json::member(request.body, "create_if_not_exists") == "true";
  if (!value && !creates) return refusal(kNoSuchKey, "key does not exist");
  if (request.type == "read") return {"read_ok", "\"value\":" + *value};
  const std::string from = value_in(request, "from");
  if (value && *value != from && json::canonical(*value) != json::canonical(from))
    return refusal(kPreconditionFailed, fmt::format("current value {} is not {}", clipped(*value), clipped(from)));
  return {"cas_ok", {}, value_in(request, "to")};
}

std::optional<std::string> value_at(const Service::Replica& replica, const std::string& key) {
  const auto found = replica.keys.find(key);
  return found == replica.keys.end() ? std::nullopt : std::optional(found->second.value);
}

Served apply(Service::Replica& replica, const std::string& key, const Message& request) {
  Served out = serve(request, value_at(replica, key));
  if (out.written) replica.keys[key] = {*out.written, ++replica.clock};
  return out;
}

Served sequential(Service& store, Ctx& ctx, const std::string& key, const Message& request) {
  Service::Replica& latest = store.replicas[0];
  std::uint64_t& seen = store.seen[request.src];
  const std::uint64_t age = ctx.choose("age", std::min<std::uint64_t>(latest.clock - seen, store.undo.size()) + 1);
  std::optional<std::string> value = value_at(latest, key);
  for (std::size_t back = 1; back <= age; ++back) {
    if (const Service::Undo& undo = store.undo[store.undo.size() - back]; undo.key == key) value = undo.before;
  }
  if (Served old = serve(request, value); !old.written || old.written == value) {
    seen = latest.clock - age;
    return old;
  }
  Service::Undo undo{key, value_at(latest, key)};
  Served out = apply(latest, key, request);
  if (out.written) store.undo.push_back(std::move(undo));
  if (store.undo.size() > kOldStates) store.undo.erase(store.undo.begin());
  seen = latest.clock;
  return out;
}

Served last_write_wins(Service& store, Ctx& ctx, const std::string& key, const Message& request) {
  const Service::Replica& from = store.replicas.at(ctx.choose("from", 2));
  Service::Replica& to = store.replicas.at(ctx.choose("to", 2));
  to.clock = std::max(to.clock, from.clock);
  if (const auto news = from.keys.find(key); news != from.keys.end()) {
    Service::Version& own = to.keys[key];
    if (std::tie(own.stamp, own.value) < std::tie(news->second.stamp, news->second.value)) own = news->second;
  }
  Service::Replica& replica = store.replicas.at(ctx.choose("replica", 2));
  if (request.type == "cas" && !store.lww_creates && !value_at(replica, key)) return refusal(kNoSuchKey, "key does not exist");
  return apply(replica, key, request);
}

Served served_by(Service& store, Ctx& ctx, const Message& request) {
  const std::string& name = ctx.name();
  const bool of_keys = request.type == "read" || request.type == "write" || request.type == "cas";
  if (!json::compact(request.body)) return refusal(kMalformedRequest, "the request is damaged");
  if (name == "lin-tso" ? request.type != "ts" : !of_keys)
    return refusal(kNotSupported, fmt::format("{} has no operation {}", name, json::quoted(request.type)));
  if (name == "lin-tso") return {"ts_ok", fmt::format("\"ts\":{}", store.replicas[0].clock++)};
  const std::string key = json::canonical(value_in(request, "key"));
  if (name == "seq-kv") return sequential(store, ctx, key, request);
  return name == "lww-kv" ? last_write_wins(store, ctx, key, request) : apply(store.replicas[0], key, request);
}

}  // namespace

void Service::start(Ctx& ctx) {
  ctx.expect("has-a-known-name", std::find(kServices.begin(), kServices.end(), ctx.name()) != kServices.end(),
             [&] { return ctx.name() + " is no service: the nodes of this system are lin-kv, seq-kv, lww-kv and lin-tso"; });
}

void Service::on(Ctx& ctx, NodeId from, const Message& request) {
  Served served = served_by(*this, ctx, request);
  if (const std::string_view id = json::member(request.body, "msg_id"); !id.empty())
    served.members += fmt::format("{}\"in_reply_to\":{}", served.members.empty() ? "" : ",", id);
  // As between nodes, the answer goes to the name in the request.
  for (const std::string_view group : {std::string_view(ctx.group_of(from)), std::string_view("clients")}) {
    for (const NodeId id : ctx.members(group)) from = ctx.name_of(id) == request.src ? id : from;
  }
  post(ctx, from, message_of(ctx.name(), served.type, served.members));
}

}  // namespace sim::maelstrom
