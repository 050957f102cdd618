#include "protocols/services/balancer/messages.hpp"

#include <string>

#include "protocols/parts/balancing/hashes.hpp"
#include "protocols/parts/kv/messages.hpp"

namespace protocols::balancer {

namespace {

/// A call of a service, with or without the name of an endpoint.
struct HttpRequest {
  sim::CallId id;
  const services::Request* request;
};
std::optional<HttpRequest> http_request(const sim::Payload& what) {
  if (const auto* call = what.as<sim::Call<services::Request>>()) return HttpRequest{call->id, &call->body};
  if (const auto* call = what.as<sim::Call<services::Invoke>>()) return HttpRequest{call->id, &call->body.request};
  if (const auto* named = what.as<Named>()) return http_request(named->request);
  return std::nullopt;
}

Result result_of(services::Status status) {
  if (status == services::Status::failed) return Result::http_500;
  if (status == services::Status::unavailable) return Result::http_503;
  return status == services::Status::late ? Result::http_504 : Result::ok;
}

}  // namespace

Tag connection_tag(const sim::Intercepted& message) { return {message.from, Dialect::opaque, index(message.to), 0}; }

std::optional<Tag> request_tag(const sim::Intercepted& message) {
  if (const auto call = http_request(message.what)) return Tag{message.from, Dialect::http, call->id.script, call->id.step};
  if (const auto* asked = message.what.as<kv::Request>())
    return Tag{message.from, Dialect::kv, asked->session.slot, asked->sequence};
  return std::nullopt;
}

std::optional<std::uint64_t> key_hash(const sim::Payload& request) {
  if (const auto call = http_request(request); call && !call->request->key.empty()) return balancing::xxhash64(call->request->key);
  if (const auto* asked = request.as<kv::Request>()) return balancing::xxhash64(std::to_string(asked->command.key));
  return std::nullopt;
}

bool has_header(const sim::Payload& request, std::string_view name, std::string_view value) {
  const auto call = http_request(request);
  return call && call->request->key.find(std::string(" ").append(name).append("=").append(value).append(" ")) != std::string::npos;
}

std::optional<Verdict> read_answer(NodeId caller, const sim::Payload& what) {
  if (const auto* reply = what.as<kv::Reply>())
    return Verdict{{caller, Dialect::kv, reply->slot, reply->sequence},
                   reply->status == kv::Status::ok ? Result::ok : Result::misdirected};
  const auto* answer = what.as<sim::Answer>();
  const auto* reply = answer == nullptr ? nullptr : answer->body.as<services::Reply>();
  if (reply == nullptr) return std::nullopt;
  return Verdict{{caller, Dialect::http, answer->id.script, answer->id.step}, result_of(reply->status)};
}

sim::Payload local_answer(sim::Ctx& ctx, const Tag& tag, services::Status status, std::string_view body) {
  if (tag.dialect != Dialect::http) return {};
  services::Reply reply;
  reply.status = status;
  reply.body = body;
  return ctx.share(sim::Answer{{tag.series, static_cast<std::uint32_t>(tag.number)}, ctx.share(std::move(reply))});
}

}  // namespace protocols::balancer
