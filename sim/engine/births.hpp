// Births: nodes that a handler has started, or with which it has joined groups. They begin after the handler returns.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/engine/stage.hpp"

namespace sim {

/// The content of a process that is started by the name of its protocol.
struct Image {
  NodeBox node;
  RoleOf role = nullptr;
};

/// The source of these images.
class Images {
 public:
  Images() = default;
  virtual ~Images() = default;
  /// `settings` is JSON, or empty for the defaults. Returns nothing if there is no such protocol, or if the settings are wrong.
  virtual std::optional<Image> make(std::string_view protocol, std::string_view settings) const = 0;
  /// The same with a mutant, for a group of so many nodes. Returns nothing for an unknown mutant either.
  virtual std::optional<Image> image_of(const Launch::Program& program, std::size_t /*nodes*/) const {
    return program.mutant.empty() ? make(program.protocol, program.settings) : std::nullopt;
  }
  /// The function that tells the role of such a node. nullptr: its roles are unknown.
  virtual RoleOf role_of(const AnyNode& node) const = 0;

 protected:
  Images(const Images&) = default;
  Images& operator=(const Images&) = default;
};

/// Gives out addresses at once, so that a handler can use them, and keeps the nodes until they begin. Empty between two events.
class Births {
 public:
  void set_images(const Images* images) { images_ = images; }

  NodeId spawn(const Stage& stage, NodeBox node, Launch how);
  NodeId spawn(const Stage& stage, const Launch::Program& program, Launch how);
  std::vector<NodeId> declare(const Stage& stage, std::string_view group, std::size_t count, const Launch::Program& program,
                              const NodeBox* node);
  void retire(NodeId member) { memberships_.emplace_back(member, false); }
  void replace_sidecar(NodeId process, NodeId sidecar) { sidecars_.emplace_back(process, sidecar); }
  NodeId join(const Stage& stage, std::string_view group, std::span<const NodeId> processes, NodeBox node);
  NodeId join(const Stage& stage, std::string_view group, std::span<const NodeId> processes, std::string_view protocol,
              std::string_view settings);

  bool none() const { return waiting_.empty() && memberships_.empty() && sidecars_.empty(); }
  /// Begins all waiting nodes. They were started by node `by`.
  void begin(Stage& stage, NodeId by);

 private:
  struct Birth {
    NodeId id{};
    Origin origin{};
    bool begins = true;  // false: the address is reserved for a node that another process will join with
    bool found = true;
    NodeBox node;
    RoleOf role = nullptr;
    Launch launch;
    NodeId process{};
    bool seat = false;  // only the address begins
  };

  NodeId fresh_address(const Stage& stage) { return NodeId{static_cast<std::uint32_t>(stage.topology.size() + fresh_++)}; }
  std::vector<NodeId> seats_of(const Stage& stage, std::string_view group) const;
  std::optional<NodeId> address_of(const Stage& stage, std::string_view group, NodeId process) const;
  RoleOf role_of(const NodeBox& node) const { return images_ == nullptr ? nullptr : images_->role_of(*node); }
  static void begin_process(Stage& stage, const Birth& birth, NodeId by);
  static void begin_seat(Stage& stage, const Birth& birth, NodeId by);
  static void begin_member(Stage& stage, const Birth& birth, NodeId by);

  const Images* images_ = nullptr;
  std::vector<Birth> waiting_;
  std::size_t fresh_ = 0;                             // how many of them have a new address
  std::vector<std::pair<NodeId, bool>> memberships_;  // nodes that retire, or come back
  std::vector<std::pair<NodeId, NodeId>> sidecars_;   // processes, and their new sidecars
};

}  // namespace sim
