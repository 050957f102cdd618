// The claim behind Spec::leads_to(): for each key, a request leads to an answer.
#pragma once

#include <algorithm>
#include <iterator>
#include <map>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/check/cluster.hpp"

namespace sim::check::detail {

template <class N, class Requested, class IsAnswered>
class LeadsTo {
 public:
  LeadsTo(Requested requested, IsAnswered is_answered) : requested_(std::move(requested)), is_answered_(std::move(is_answered)) {}

  void see(const Cluster<N>& cluster, NodeId changed) {
    for (const Key& key : requested_(cluster, changed)) open_.try_emplace(key, cluster.view().timestamp());
    forget_answered(cluster);
  }

  Violation operator()(const Cluster<N>& cluster, NodeId /*changed*/) {
    forget_answered(cluster);  // a crash may be an answer, and see() is not called for it
    if (open_.empty()) return {};
    const auto& [key, since] = *std::ranges::min_element(open_, {}, [](const auto& request) { return request.second; });
    cluster.report_owed_since(since);
    cluster.report_backlog([&] { return open_.size(); });
    return "the request " + cluster.text(key) + " of " + to_text(in_whole_ms(since - Time{})) + " has no answer";
  }

  /// The times of the requests are no part of a state.
  void hash(Digest& d) const {
    for (const auto& [key, since] : open_) hash_into(d, key);
    d.add(open_.size());
  }

  std::vector<std::uint64_t> digests_of_open_requests() const {
    std::vector<std::uint64_t> digests;
    for (const auto& [key, since] : open_) digests.push_back(digest_of(key));
    return digests;
  }

 private:
  using Keys = std::invoke_result_t<Requested&, const Cluster<N>&, NodeId>;
  // This is std::ranges::range_value_t. Its header would slow down the compilation of every spec.
  using Key = std::iter_value_t<decltype(std::ranges::begin(std::declval<Keys&>()))>;

  void forget_answered(const Cluster<N>& cluster) {
    std::erase_if(open_, [&](const auto& request) { return is_answered_(cluster, request.first); });
  }

  Requested requested_;
  IsAnswered is_answered_;
  std::map<Key, Time> open_;  // when each was first requested
};

}  // namespace sim::check::detail
