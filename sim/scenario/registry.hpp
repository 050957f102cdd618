// Registry: the list of protocols that scenarios can name. It is an explicit list: no static object registers itself.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/spec.hpp"
#include "sim/engine/world.hpp"
#include "sim/scenario/supervisor.hpp"

namespace sim {

/// What a list shows of a protocol.
struct Listing {
  std::string name;
  std::string family;
  std::string summary;
};

/// Protocols that are loaded when they are first asked for. What it returns stays at its address. Any thread may call it.
class Shelf {
 public:
  virtual ~Shelf() = default;
  /// All protocols on the shelf. This loads none.
  virtual std::vector<Listing> listing() const = 0;
  /// The protocol of that name, or nullptr.
  virtual const check::SystemInfo* find(std::string_view name) const = 0;
  /// The first protocol with this type of node, or nullptr.
  virtual const check::SystemInfo* system_of(const AnyNode& node) const = 0;
  /// Whether a scenario may run this program.
  virtual bool allows(const std::string& /*program*/) const { return true; }
};

/// All protocols of a program, in the order in which they were added. Nodes can start processes by these names (ctx.spawn).
class Registry final : public Images {
 public:
  /// Adds a protocol. Lists show the protocols of one `family` together. Two with the same name are a bug of the program; it
  /// asserts.
  void add(check::SystemInfo system, std::string_view family = {});
  template <Node N>
  void add(const check::Spec<N>& spec, std::string_view family = {}) {
    add(spec.info(), family);
  }

  /// Offers the protocols of a shelf too, which must outlive the registry. One that was added hides one of the same name there.
  void fall_back_on(const Shelf& shelf) { shelf_ = &shelf; }
  /// Runs that begin from now on call the protocols' code through it. It must outlive them.
  void supervise_with(const Supervisor& supervisor) { supervisor_ = &supervisor; }
  const Supervisor* supervisor() const { return supervisor_; }
  /// Each scenario that is loaded from now on gets a context from `make`, and not the one of the command line.
  void make_program_contexts_with(std::function<std::shared_ptr<ProgramContext>()> make) { make_context_ = std::move(make); }
  /// nullptr: the registry has no such function.
  std::shared_ptr<ProgramContext> new_program_context() const { return make_context_ ? make_context_() : nullptr; }

  /// The protocol of that name, or nullptr.
  const check::SystemInfo* find(std::string_view name) const;
  /// The protocol that such a node runs, or nullptr. If several protocols have the same node type, the first.
  const check::SystemInfo* system_of(const AnyNode& node) const;
  /// The protocols that were added.
  const std::vector<check::SystemInfo>& systems() const { return systems_; }
  /// Those of the shelf, then those that were added. Only all() loads them.
  std::vector<Listing> listing() const;
  std::vector<const check::SystemInfo*> all() const;
  std::vector<std::string> names() const;
  /// Whether a scenario may run this program.
  bool allows(const std::string& program) const { return shelf_ == nullptr || shelf_->allows(program); }
  /// Mistakes in the specs themselves, one sentence each. For example, a mutant without a value in its enum would never be
  /// planted.
  std::vector<std::string> mistakes() const;

  std::optional<Image> make(std::string_view protocol, std::string_view settings) const override;
  std::optional<Image> image_of(const Launch::Program& program, std::size_t nodes) const override;
  RoleOf role_of(const AnyNode& node) const override;

 private:
  std::vector<check::SystemInfo> systems_;
  std::vector<const void*> node_types_;  // by protocol
  const Shelf* shelf_ = nullptr;
  const Supervisor* supervisor_ = nullptr;
  std::function<std::shared_ptr<ProgramContext>()> make_context_;
};

}  // namespace sim
