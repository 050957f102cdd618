#include "tools/explore/symmetry.hpp"

#include <memory>
#include <utility>

namespace sim::states {

Symmetry::Symmetry(const Plan& plan, Locals& locals, Judges& judges, Notes& notes, KnownImages& known) : judges_(&judges) {
  mirrors_.reserve(plan.renamings.size());
  for (std::size_t i = 0; i < plan.renamings.size(); ++i) mirrors_.emplace_back(plan, i, locals, notes, known);
}

SharedRecall Symmetry::fresh() const {
  if (!judges_->fresh()) return nullptr;
  auto out = std::make_shared<Recall>(*judges_->fresh());
  out->images.assign(mirrors_.size(), judges_->fresh());
  return out;
}

std::span<const Number> Symmetry::image_of(std::span<const Number> nodes, const Mirror& mirror) {
  nodes_.resize(nodes.size());
  for (std::uint32_t i = 0; i < nodes.size(); ++i) nodes_[index(mirror.node(NodeId{i}))] = mirror.local(nodes[i]);
  return nodes_;
}

void Symmetry::ask(std::span<const Number> nodes, Number before, NodeId from, const Outcome& outcome, SharedRecall& recall) {
  std::shared_ptr<Recall> own;  // a copy that no other state shares
  for (std::size_t i = 0; i < mirrors_.size(); ++i) {
    Mirror& mirror = mirrors_[i];
    if (mirror.is_broken()) continue;
    SharedRecall memory = recall ? recall->images[i] : nullptr;
    const std::string* violated =
        judges_->ask(image_of(nodes, mirror), mirror.local(before), mirror.node(from), mirror.outcome(outcome), memory);
    if (violated != nullptr) mirror.break_because(*violated + " is violated, which a search without symmetry will probably show");
    if (!recall || memory == recall->images[i]) continue;
    if (!own) {
      own = std::make_shared<Recall>(*recall);
      recall = own;
    }
    own->images[i] = std::move(memory);
  }
}

void Symmetry::ask_at_sync(std::span<const Number> nodes, const SharedRecall& recall) {
  for (std::size_t i = 0; i < mirrors_.size(); ++i) {
    if (mirrors_[i].is_broken()) continue;
    judges_->ask_at_sync(image_of(nodes, mirrors_[i]), recall ? recall->images[i] : nullptr);
  }
}

}  // namespace sim::states
