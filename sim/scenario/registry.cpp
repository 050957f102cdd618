#include "sim/scenario/registry.hpp"

#include <algorithm>
#include <cassert>

#include "sim/consistency/question.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/words.hpp"

namespace sim {

void Registry::add(check::SystemInfo system, std::string_view family) {
  assert(std::none_of(systems_.begin(), systems_.end(), [&](const check::SystemInfo& s) { return s.name == system.name; }));
  // To learn the type of its nodes, one is created. Some protocols need at least three nodes.
  std::vector<Error> errors;
  const std::optional<NodeBox> node = system.make_node == nullptr ? std::nullopt : system.make_node({}, "", 0, "", errors);
  node_types_.push_back(node ? (*node)->type() : nullptr);
  system.family = family;
  systems_.push_back(std::move(system));
}

const check::SystemInfo* Registry::find(std::string_view name) const {
  const auto at = std::find_if(systems_.begin(), systems_.end(), [&](const check::SystemInfo& s) { return s.name == name; });
  if (at != systems_.end()) return &*at;
  return shelf_ == nullptr ? nullptr : shelf_->find(name);
}

const check::SystemInfo* Registry::system_of(const AnyNode& node) const {
  const auto at = std::find(node_types_.begin(), node_types_.end(), node.type());
  if (at != node_types_.end()) return &systems_[static_cast<std::size_t>(at - node_types_.begin())];
  return shelf_ == nullptr ? nullptr : shelf_->system_of(node);
}

std::vector<Listing> Registry::listing() const {
  std::vector<Listing> out = shelf_ == nullptr ? std::vector<Listing>() : shelf_->listing();
  for (const check::SystemInfo& system : systems_) {
    std::erase_if(out, [&](const Listing& hidden) { return hidden.name == system.name; });
    out.push_back({system.name, system.family, system.summary});
  }
  return out;
}

std::vector<const check::SystemInfo*> Registry::all() const {
  std::vector<const check::SystemInfo*> out;
  for (const Listing& listed : listing()) {
    if (const check::SystemInfo* system = find(listed.name); system != nullptr) out.push_back(system);
  }
  return out;
}

std::vector<std::string> Registry::names() const {
  std::vector<std::string> out;
  for (Listing& listed : listing()) out.push_back(std::move(listed.name));
  return out;
}

std::vector<std::string> Registry::mistakes() const {
  std::vector<std::string> out;
  const auto wrong = [&](const check::SystemInfo& system, std::string what) {
    out.push_back("the spec of " + system.name + ": " + std::move(what));
  };
  std::vector<std::string> models;
  for (const check::ModelInfo& model : check::all_models())
    models.push_back(to_text(check::Question{.model = model.name, .consistency = check::usual_consistency(model.name)}));
  for (const check::SystemInfo& system : systems_) {
    if (system.make_node == nullptr) wrong(system, "its node has no default constructor, so config() must say how to make one");
    std::vector<std::string> bugs = system.mutant_names;
    if (!bugs.empty()) bugs.erase(bugs.begin());  // the value `none`
    for (const check::MutantInfo& mutant : system.mutants) {
      if (bugs.empty()) {
        wrong(system, "the mutant \"" + mutant.name + "\" needs config() with an enum of mutants");
      } else if (std::find(bugs.begin(), bugs.end(), mutant.name) == bugs.end()) {
        wrong(system, "unknown mutant \"" + mutant.name + "\", " + expected_one_of(mutant.name, bugs));
      }
    }
    for (const check::ConfigField& field : system.config) {
      if (field.doc.empty()) wrong(system, "config() says nothing of the setting \"" + field.name + "\"");
      if (field.type.empty()) wrong(system, "config() tells of \"" + field.name + "\", which is no setting");
    }
    for (const check::HistoryInfo& history : system.histories) {
      if (!check::question_named(history.model))
        wrong(system, "unknown model \"" + history.model + "\" in history(), " + expected_one_of(history.model, models));
    }
  }
  return out;
}

std::optional<Image> Registry::make(std::string_view protocol, std::string_view settings) const {
  return image_of({.protocol = std::string(protocol), .settings = std::string(settings)}, 1);
}

std::optional<Image> Registry::image_of(const Launch::Program& program, std::size_t nodes) const {
  const check::SystemInfo* system = find(program.protocol);
  const auto config = parse_json(program.settings.empty() ? std::string_view("{}") : program.settings);
  if (system == nullptr || !config.ok()) return std::nullopt;
  const std::vector<std::string>& mutants = system->mutant_names;
  if (!program.mutant.empty() && std::find(mutants.begin(), mutants.end(), program.mutant) == mutants.end()) return std::nullopt;
  std::vector<Error> errors;
  std::optional<NodeBox> node = system->make_node(*config, program.mutant, nodes, "", errors);
  if (!node) return std::nullopt;
  return Image{std::move(*node), system->role};
}

RoleOf Registry::role_of(const AnyNode& node) const {
  const check::SystemInfo* system = system_of(node);
  return system == nullptr ? nullptr : system->role;
}

}  // namespace sim
