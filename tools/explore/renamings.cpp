#include "tools/explore/renamings.hpp"

#include <algorithm>
#include <utility>

namespace sim::states {

Result<std::vector<Renaming>> all_renamings(const Scenario& scenario) {
  constexpr std::size_t kMost = 720;  // every step is checked for each of them
  Renaming identity;
  for (std::uint32_t i = 0; i < scenario.node_names.size(); ++i) identity.push_back(NodeId{i});
  std::vector<Renaming> all{identity};
  for (const SystemPlan& system : scenario.systems) {
    const std::vector<Renaming> of_earlier_systems = all;
    std::vector<NodeId> members = system.members;
    std::sort(members.begin(), members.end());
    std::vector<NodeId> images = members;
    while (std::next_permutation(images.begin(), images.end())) {
      for (Renaming renaming : of_earlier_systems) {
        for (std::size_t i = 0; i < members.size(); ++i) renaming[index(members[i])] = images[i];
        all.push_back(std::move(renaming));
      }
      if (all.size() > kMost) return Error{"symmetry", "the servers have more than 720 permutations, which are those of six"};
    }
  }
  all.erase(all.begin());
  if (all.empty()) return Error{"symmetry", "no system has two servers"};
  return all;
}

std::vector<std::string> renamed_nodes(const Scenario& scenario, const std::vector<Renaming>& renamings) {
  std::vector<std::string> out;
  for (std::uint32_t i = 0; i < scenario.node_names.size(); ++i) {
    const auto moves_it = [&](const Renaming& renaming) { return renaming[i] != NodeId{i}; };
    if (std::any_of(renamings.begin(), renamings.end(), moves_it)) out.push_back(scenario.node_names[i]);
  }
  return out;
}

std::string text_of(const Scenario& scenario, const Renaming& renaming) {
  std::string out;
  for (std::uint32_t i = 0; i < renaming.size(); ++i) {
    if (renaming[i] == NodeId{i}) continue;
    if (!out.empty()) out += ", ";
    out += scenario.node_names[i] + " as " + scenario.name_of(renaming[i]);
  }
  return out;
}

}  // namespace sim::states
