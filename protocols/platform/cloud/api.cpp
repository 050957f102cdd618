// The calls of the API. Each passes throttling and the policies first.
#include <algorithm>
#include <charconv>
#include <utility>

#include "protocols/platform/cloud/node.hpp"

namespace protocols::cloud {

namespace {

constexpr std::uint32_t kLargestVolume = 16'384;  // GiB, gp2

Reply invalid(std::string why) { return {.code = Code::invalid, .why = std::move(why)}; }

}  // namespace

void Node::on(sim::Ctx& ctx, NodeId from, const sim::Call<Request>& call) {
  Reply reply = serve(ctx, from, call);
  commit(ctx);
  sim::answer(ctx, from, call, std::move(reply));
}

Reply Node::serve(sim::Ctx& ctx, NodeId from, const sim::Call<Request>& call) {
  const Request& request = call.body;
  if (!founded()) return {Code::unavailable};
  const resilience::Quota quota{.burst = config.api_burst, .count = config.api_rate};
  if (!buckets.try_emplace(request.action, quota).first->second.admits(ctx.steady_now())) {
    ctx.mark("throttled");
    return {Code::throttled};
  }
  if (!permits(ctx, ctx.group_of(from), request)) {
    ctx.mark("denied");
    return {Code::denied};
  }
  if (!request.zone.empty() && !zones.contains(request.zone)) return invalid("the zone " + request.zone + " has no rack");
  switch (request.action) {
    case Action::run: return run(ctx, from, call);
    case Action::describe: return describe(ctx, request);
    case Action::stop:
    case Action::start:
    case Action::terminate:
    case Action::attach: return change_instances(ctx, request);
    case Action::set_desired: return set_desired(ctx, request);
    default: return change_volume(ctx, request);
  }
}

// An instance is a resource by its name, also if the call has its id.
bool Node::permits(sim::Ctx& ctx, const std::string& principal, const Request& request) const {
  if (config.policies.empty()) return true;
  const std::vector<std::uint32_t> instances = named(request.name);
  std::vector<std::string> resources{instances.empty() ? request.name : fleet[instances.front()].name, request.volume};
  std::erase(resources, "");
  if (resources.empty()) resources.emplace_back();
  for (const std::string& resource : resources) {
    if (!allowed(config.policies, principal, request.action, resource, mutant)) return false;
  }
  for (const std::string& resource : resources) ctx.tell(Permitted{principal, request.action, resource});
  return true;
}

std::vector<std::uint32_t> Node::named(const std::string& name) const {
  if (const auto all = fleet.by_name.find(name); all != fleet.by_name.end()) return {all->second.begin(), all->second.end()};
  std::uint32_t number = 0;
  if (name.starts_with(prefix)) std::from_chars(name.data() + prefix.size(), name.data() + name.size(), number);
  if (number == 0 || number > fleet.instances.size() || id_of(number) != name) return {};
  return {number};
}

Seen Node::seen(const Instance& instance, State state) const {
  const auto address = instance.address ? std::optional(fleet.subnets[instance.image].addresses[*instance.address]) : std::nullopt;
  return {id_of(instance.number), state, instance.zone, address, instance.noticed};
}

// ---- instances ------------------------------------------------------------------------------------------------------

Reply Node::run(sim::Ctx& ctx, NodeId from, const sim::Call<Request>& call) {
  const Request& request = call.body;
  const std::optional<std::uint32_t> image = config.image(request.image);
  if (!image) return invalid("there is no image " + sim::to_json(request.image));
  if (request.count == 0 || request.name.empty()) return invalid("it needs a name, and a count of 1 or more");
  if (config.group(request.name)) return invalid(request.name + " is the name of a group");
  if (!request.volume.empty() && config.images[*image].volume > 0) return invalid("its image has a volume already");
  Token token{ctx.group_of(from), request, {}};
  Reply reply;
  if (const auto known = fleet.tokens.find({token.principal, request.token}); known != fleet.tokens.end()) {
    if (known->second.request != request) return {Code::mismatch};
    ctx.mark("token-replayed");
    token = known->second;
  } else {
    if (!launches.admits(ctx.steady_now(), request.count)) return {Code::throttled};
    while (token.instances.size() < request.count && (reply.code = run_one(ctx, request, *image)) == Code::ok)
      token.instances.push_back(static_cast<std::uint32_t>(fleet.instances.size()));
    if (token.instances.empty()) return reply;
    if (!request.token.empty()) fleet.put(token);
    ctx.tell(Launched{from, call.id, token.principal, request.token, token.instances.front()});
  }
  reply.code = Code::ok;
  for (const std::uint32_t number : token.instances) reply.instances.push_back(seen(fleet[number], fleet[number].state()));
  return reply;
}

Code Node::run_one(sim::Ctx& ctx, const Request& request, std::uint32_t image) {
  std::vector<std::string> choices(zones.begin(), zones.end());
  std::rotate(choices.begin(), choices.begin() + static_cast<std::ptrdiff_t>(fleet.instances.size() % zones.size()), choices.end());
  if (!request.zone.empty()) choices = {request.zone};
  if (!request.volume.empty()) {
    const auto volume = fleet.volumes.find(request.volume);
    if (volume == fleet.volumes.end()) return Code::not_found;
    if (volume->second.holder > 0) return Code::in_use;
    if (!request.zone.empty() && request.zone != volume->second.zone) return Code::wrong_zone;
    choices = {volume->second.zone};
  }
  // Zones with room come first, so that no spot instance is taken back without need.
  std::stable_partition(choices.begin(), choices.end(),
                        [&](const std::string& zone) { return room_for(ctx, image, zone).has_value(); });
  Code code = Code::no_address;
  for (auto zone = choices.begin(); zone != choices.end() && code == Code::no_address; ++zone)
    code = launch(ctx, {.name = request.name, .image = image, .zone = *zone, .volume = request.volume});
  return code;
}

// Each read goes to a replica that is behind by a random time.
Reply Node::describe(sim::Ctx& ctx, const Request& request) const {
  const Time then = ctx.steady_now() - ctx.jitter({}, config.read_lag);
  Reply reply;
  for (const std::uint32_t number : named(request.name)) {
    const std::optional<State> state = fleet[number].state_at(then);
    if (state != fleet[number].state()) ctx.mark("stale-read");
    if (state) reply.instances.push_back(seen(fleet[number], *state));
  }
  const std::optional<std::uint32_t> group = config.group(request.name);
  if (!group) return reply.instances.empty() ? Reply{Code::not_found} : reply;
  reply.desired = fleet.sizes.at(*group).desired;
  reply.min = config.groups[*group].min;
  reply.max = config.groups[*group].max;
  const InstanceType& type = fleet.types[*config.image(config.groups[*group].image)];
  reply.vcpus = type.vcpus;
  reply.memory_mib = type.memory_mib;
  return reply;
}

Reply Node::change_instances(sim::Ctx& ctx, const Request& request) {
  std::vector<std::uint32_t> numbers = named(request.name);
  if (numbers.empty()) return {Code::not_found};
  const std::uint32_t last = numbers.back();
  std::erase_if(numbers, [&](std::uint32_t number) { return fleet[number].state() >= State::shutting_down; });
  if (numbers.empty()) numbers = {last};
  Reply reply;
  for (const std::uint32_t number : numbers) {
    if (const Code code = change_instance(ctx, request, fleet[number]); code != Code::ok) reply.code = code;
    reply.instances.push_back(seen(fleet[number], fleet[number].state()));
  }
  return reply;
}

// A call that asks for what is so already succeeds, so it is safe to repeat.
Code Node::change_instance(sim::Ctx& ctx, const Request& request, Instance instance) {
  const State state = instance.state();
  if (state >= State::shutting_down) return request.action == Action::terminate ? Code::ok : Code::wrong_state;
  if (request.action == Action::terminate) {
    if (request.shrink && instance.group && instance.stays()) {
      Size size = fleet.sizes.at(*instance.group);
      if (size.desired-- == config.groups[*instance.group].min) return Code::wrong_state;
      fleet.put(size);
    }
    move(ctx, instance, state == State::stopped ? State::terminated : State::shutting_down);
    return Code::ok;
  }
  if (request.action == Action::attach) {
    const auto volume = fleet.volumes.find(request.volume);
    if (volume == fleet.volumes.end()) return Code::not_found;
    if (volume->second.holder == instance.number) return Code::ok;
    if (volume->second.holder > 0 || !instance.volume.empty()) return Code::in_use;
    if (volume->second.zone != instance.zone) return Code::wrong_zone;
    attach(instance, request.volume);
    fleet.put(instance);
    return Code::ok;
  }
  if (instance.group) return Code::wrong_state;
  if (request.action == Action::stop && instance.wanted()) move(ctx, instance, State::stopping);
  if (request.action == Action::stop || instance.wanted()) return Code::ok;
  const Code code = state == State::stopped ? settle(ctx, instance) : Code::wrong_state;
  if (ctx.steady_now() - instance.since() >= fleet.types[instance.image].keeps) instance.credits = 0;
  if (code == Code::ok) boot(ctx, instance);
  return code;
}

// ---- volumes and groups ---------------------------------------------------------------------------------------------

Reply Node::change_volume(sim::Ctx& ctx, const Request& request) {
  if (config.storage.empty() || request.volume.empty()) return invalid(R"(it needs "volume", and the cloud needs "storage")");
  const auto known = fleet.volumes.find(request.volume);
  if (request.action == Action::create_volume) {
    if (request.count == 0 || request.count > kLargestVolume) return invalid("a volume has from 1 to 16384 GiB");
    if (known != fleet.volumes.end()) return {known->second.gib == request.count ? Code::ok : Code::mismatch};
    create_volume(ctx, request.volume, request.count, request.zone.empty() ? *zones.begin() : request.zone);
    return {};
  }
  if (known == fleet.volumes.end()) return {Code::not_found};
  Volume volume = known->second;
  if (request.action == Action::delete_volume) {
    if (volume.holder > 0) return {Code::in_use};
    volume.deleted = ctx.steady_now();
  } else if (volume.holder > 0) {
    Instance instance = fleet[std::exchange(volume.holder, 0)];
    instance.volume.clear();
    instance.detached = true;
    fleet.put(std::move(instance));
  }
  fleet.put(volume);
  return {};
}

Reply Node::set_desired(sim::Ctx& ctx, const Request& request) {
  const std::optional<std::uint32_t> group = config.group(request.name);
  if (!group) return {Code::not_found};
  if (request.count < config.groups[*group].min || request.count > config.groups[*group].max)
    return invalid(R"(the size must be from the group's "min" to its "max")");
  Size size = fleet.sizes.at(*group);
  size.desired = request.count;
  fleet.put(size);
  reconcile(ctx, *group);
  return {};
}

}  // namespace protocols::cloud
