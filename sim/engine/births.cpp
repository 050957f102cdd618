#include "sim/engine/births.hpp"

#include <algorithm>
#include <cassert>
#include <string>
#include <utility>

#include "sim/engine/life_cycle.hpp"

namespace sim {

namespace {

/// Stands in for a node that could not be created. It ends before it begins.
struct NotFound {
  SIM_DESCRIBE(NotFound)
  using Inbox = Accepts<>;
  void start(Ctx&) {}
};

/// The default name of a process: the name of its group, and its number there.
std::string next_name(const Directory& directory, const std::string& group) {
  const std::uint32_t known = directory.find(group);
  return group + "-" + std::to_string(known == Directory::kNone ? 1 : directory.systems[known].begun + 1);
}

}  // namespace

// ---- requests of handlers --------------------------------------------------------------------------------------------

NodeId Births::spawn(const Stage& stage, NodeBox node, Launch how) {
  const NodeId id = how.seat ? *how.seat : fresh_address(stage);
  const RoleOf role = role_of(node);
  waiting_.push_back({.id = id, .origin = Origin::spawned, .node = std::move(node), .role = role, .launch = std::move(how)});
  return id;
}

NodeId Births::spawn(const Stage& stage, const Launch::Program& program, Launch how) {
  if (how.group.empty()) how.group = program.protocol;
  std::size_t nodes = 1;
  if (how.seat) {
    const auto has_it = [&](const Birth& birth) { return birth.seat && birth.id == *how.seat; };
    const auto declared = std::find_if(waiting_.begin(), waiting_.end(), has_it);
    assert(declared != waiting_.end() || index(*how.seat) < stage.topology.size());
    const Directory& directory = stage.topology.directory();
    how.group = declared != waiting_.end() ? declared->launch.group : directory.systems[directory.system_of[index(*how.seat)]].name;
    nodes = seats_of(stage, how.group).size();
  }
  std::optional<Image> image = images_ == nullptr ? std::nullopt : images_->image_of(program, nodes);
  const NodeId id = spawn(stage, image ? std::move(image->node) : NodeBox(NotFound{}), std::move(how));
  waiting_.back().found = image.has_value();
  return id;
}

std::vector<NodeId> Births::seats_of(const Stage& stage, std::string_view group) const {
  const Directory& directory = stage.topology.directory();
  const std::uint32_t known = directory.find(group);
  std::vector<NodeId> out = known == Directory::kNone ? std::vector<NodeId>() : directory.systems[known].seats;
  for (const Birth& birth : waiting_) {
    if (birth.seat && birth.launch.group == group) out.push_back(birth.id);
  }
  return out;
}

std::vector<NodeId> Births::declare(const Stage& stage, std::string_view group, std::size_t count, const Launch::Program& program,
                                    const NodeBox* node) {
  std::vector<NodeId> seats = seats_of(stage, group);
  std::optional<Image> image;
  if (node != nullptr) image = Image{*node, role_of(*node)};
  if (node == nullptr && seats.size() < count && images_ != nullptr) image = images_->image_of(program, count);
  if (seats.size() < count && !image) return {};
  seats.resize(std::min(seats.size(), count));
  for (const NodeId seat : seats) memberships_.emplace_back(seat, true);
  while (image && seats.size() < count) {
    seats.push_back(fresh_address(stage));
    waiting_.push_back({.id = seats.back(),
                        .origin = Origin::spawned,
                        .node = image->node,
                        .role = image->role,
                        .launch = {.group = std::string(group)},
                        .seat = true});
  }
  return seats;
}

std::optional<NodeId> Births::address_of(const Stage& stage, std::string_view group, NodeId process) const {
  for (const NodeId id : stage.topology.directory().members(group)) {
    if (stage.topology[id].process == process) return id;
  }
  for (const Birth& b : waiting_) {
    if (b.origin == Origin::joined && b.process == process && b.launch.group == group) return b.id;
  }
  return std::nullopt;
}

// The first node that joins gives an address to every member. So it can send messages to members that have not joined yet.
NodeId Births::join(const Stage& stage, std::string_view group, std::span<const NodeId> processes, NodeBox node) {
  const NodeId own = stage.topology[stage.last.node].process;
  assert(std::find(processes.begin(), processes.end(), own) != processes.end());
  const NodeBox model = std::move(node);  // each of them begins as a copy of it
  NodeId out{};
  for (const NodeId process : processes) {
    const std::optional<NodeId> known = address_of(stage, group, process);
    const NodeId id = known ? *known : fresh_address(stage);
    if (process == own) out = id;
    if (known && process != own) continue;
    Launch how;
    how.group = group;
    waiting_.push_back({.id = id,
                        .origin = Origin::joined,
                        .begins = process == own,
                        .node = model,
                        .role = role_of(model),
                        .launch = std::move(how),
                        .process = process});
  }
  return out;
}

NodeId Births::join(const Stage& stage, std::string_view group, std::span<const NodeId> processes, std::string_view protocol,
                    std::string_view settings) {
  std::optional<Image> image = images_ == nullptr ? std::nullopt : images_->make(protocol, settings);
  assert(image);  // a node that joins by protocol name lists its possible protocols, and the catalogue has them
  return join(stage, group, processes, std::move(image->node));
}

// ---- births ---------------------------------------------------------------------------------------------------------

void Births::begin(Stage& stage, NodeId by) {
  Topology& topology = stage.topology;
  fresh_ = 0;
  const std::vector<Birth> births = std::exchange(waiting_, {});
  for (const Birth& birth : births) {
    if (birth.origin == Origin::joined) {
      begin_member(stage, birth, by);
    } else if (birth.seat) {
      begin_seat(stage, birth, by);
    } else {
      begin_process(stage, birth, by);
    }
  }
  for (const Birth& birth : births) {
    const std::uint32_t group = topology.directory().system_of[index(birth.id)];
    if (birth.origin == Origin::spawned && topology.directory().systems[group].founders.empty()) topology.found(group);
  }
  for (const auto& [id, member] : std::exchange(memberships_, {})) topology.set_member(id, member);
  for (const auto& [process, sidecar] : std::exchange(sidecars_, {})) topology.set_sidecar(topology[process].process, sidecar);
}

void Births::begin_seat(Stage& stage, const Birth& birth, NodeId by) {
  stage.topology.add_seat(birth.node, birth.launch.group, stage.topology[by].host).role = birth.role;
  record_birth(stage, birth.id, by);
}

void Births::begin_process(Stage& stage, const Birth& birth, NodeId by) {
  Topology& topology = stage.topology;
  const Launch& how = birth.launch;
  const std::string& group = how.group.empty() ? (how.name.empty() ? "process" : how.name) : how.group;
  const std::string name = how.seat           ? topology.directory().node_names[index(birth.id)]
                           : how.name.empty() ? next_name(topology.directory(), group)
                                              : how.name;
  // An address and a volume have one holder at a time.
  if (how.seat && !topology[birth.id].vacant) end_process(stage, birth.id, Ending::killed, 137);
  if (const auto holder = how.volume_moves ? topology.holder_of(how.volume) : std::nullopt)
    end_process(stage, *holder, Ending::killed, 137);
  const NodeId beside = how.beside.value_or(by);
  const HostId host = how.machine ? topology.add_machine(*how.machine, name, beside, birth.id) : topology[beside].host;
  NodeSlot& node = how.seat ? topology.take_seat(birth.id, host) : topology.add(birth.node, group, name, host);
  assert(birth.id == node.process);
  const bool fits = birth.found && (!how.seat || node.node->type() == birth.node->type());
  node.origin = Origin::spawned;
  if (!how.seat) node.role = birth.role;
  node.parent = by;
  node.parent_incarnation = topology[by].incarnation;
  node.launch = Rc<Launch>::make(how);
  node.disk = topology.take_volume(birth.id);
  topology.set_sidecar(birth.id, how.through);
  if (how.seat) {
    const std::string version = how.version.empty() ? "" : ", " + how.version;
    stage.record(RecordKind::note, by, by, nullptr, name + " runs on " + topology.host(host).name + version);
  } else {
    record_birth(stage, birth.id, by);
  }
  if (fits && !topology.host(host).down) return begin_node(stage, birth.id, birth.node, how.takes);
  node.up = false;  // it never runs
  stage.end_later(birth.id, Ending::not_found, 127);
}

void Births::begin_member(Stage& stage, const Birth& birth, NodeId by) {
  Topology& topology = stage.topology;
  if (index(birth.id) >= topology.size()) {
    const std::string& process = topology.directory().node_names[index(birth.process)];
    NodeSlot& node = topology.add(birth.node, birth.launch.group, process + "/" + birth.launch.group, topology[birth.process].host);
    topology.put_into_process(birth.id, birth.process);
    node.origin = Origin::joined;
    node.role = birth.role;
    node.up = false;
    record_birth(stage, birth.id, by);
  }
  if (birth.begins && !topology[birth.id].up) begin_node(stage, birth.id, birth.node, {});
}

}  // namespace sim
