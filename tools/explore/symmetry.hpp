// Symmetry: a search of one run stands for all its images under renamings of servers.
//
// Each Mirror follows the search with a real run of the renamed nodes, and the claims are asked about that too. Two states count as
// one if they and their images are the same states in another order. Every step of an image is the twin of a step that the search
// takes. So the images of the states that it finds are all states that there are, and a checked claim has seen all their steps.
//
// The states that the search itself goes through are never renamed, so a counterexample is an ordinary run.
#pragma once

#include <span>
#include <type_traits>
#include <unordered_set>
#include <vector>

#include "tools/explore/judges.hpp"
#include "tools/explore/mirror.hpp"

namespace sim::states {

class Symmetry {
 public:
  Symmetry(const Plan& plan, Locals& locals, Judges& judges, Notes& notes, KnownImages& known);

  /// Calls a `pair_` function of each mirror that is not broken.
  template <class... Arguments>
  void pair(void (Mirror::*move)(Arguments...), std::type_identity_t<Arguments>... arguments) {
    for (Mirror& mirror : mirrors_) {
      if (mirror.may_run()) (mirror.*move)(arguments...);
    }
  }
  /// True the first time: the mirrors must pair these outcomes.
  bool are_new(Outcomes outcomes) { return !outcomes.empty() && paired_.insert(outcomes.data()).second; }

  /// As those of Judges, for the images. A claim that fails only in an image breaks its mirror.
  SharedRecall fresh() const;
  void ask(std::span<const Number> nodes, Number before, NodeId from, const Outcome& outcome, SharedRecall& recall);
  void ask_at_sync(std::span<const Number> nodes, const SharedRecall& recall);

  /// In the order of Recall::images.
  const std::vector<Mirror>& mirrors() const { return mirrors_; }

 private:
  std::span<const Number> image_of(std::span<const Number> nodes, const Mirror& mirror);

  Judges* judges_;
  std::vector<Mirror> mirrors_;
  std::unordered_set<const Outcome*> paired_;
  std::vector<Number> nodes_;  // of the last image_of()
};

}  // namespace sim::states
