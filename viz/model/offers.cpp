#include "viz/model/offers.hpp"

#include <algorithm>
#include <string>
#include <tuple>

#include "sim/core/ascii.hpp"

namespace viz {

bool is_to_play(const sim::Value& scenario) {
  const auto is_empty_list = [&](std::string_view key) {
    const sim::Value* member = scenario.find(key);
    return member != nullptr && member->list() != nullptr && member->list()->empty();
  };
  return is_empty_list("clients") && is_empty_list("faults") && scenario.find("nemesis") == nullptr;
}

std::vector<std::size_t> matching_offers(const std::vector<Offer>& offers, std::string_view filter) {
  const std::string wanted = sim::ascii::to_lower(filter);
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < offers.size(); ++i) {
    const Offer& offer = offers[i];
    const std::string all = sim::ascii::to_lower(offer.name + " " + offer.system + " " + offer.description + " " + offer.path);
    if (all.find(wanted) != std::string::npos) out.push_back(i);
  }
  const auto key = [&](std::size_t i) {
    const Offer& offer = offers[i];
    // A scenario of another folder may only use the system, as a lock service uses Raft.
    const bool in_its_folder = !wanted.empty() && offer.path.find("/" + wanted + "/") != std::string::npos;
    return std::tuple(!in_its_folder, !offer.system.starts_with(wanted), !offer.to_play, !offer.directed, !offer.lab,
                      !offer.expect.empty(), std::string_view(offer.system), i);
  };
  std::sort(out.begin(), out.end(), [&](std::size_t a, std::size_t b) { return key(a) < key(b); });
  return out;
}

}  // namespace viz
