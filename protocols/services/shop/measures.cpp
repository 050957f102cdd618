#include "protocols/services/shop/measures.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "protocols/parts/kv/measures.hpp"
#include "protocols/services/shop/records.hpp"
#include "sim/core/percentile.hpp"

namespace protocols::shop {

namespace {

constexpr std::int64_t kMilli = 1'000'000;

bool fulfils(Event event, Wish wish) {
  switch (event) {
    case Event::put:
    case Event::shown: return wish == Wish::cart;
    case Event::accepted: return wish == Wish::order;
    case Event::paid:
    case Event::refused: return wish == Wish::outcome;
    case Event::puts:
    case Event::takes:
    case Event::taken:
    case Event::buys: break;
  }
  return false;
}

template <class Each>
void for_each_entry(const Cluster& cluster, const Each& each) {
  for (const sim::NodeId id : cluster.members("clients")) {
    const auto* customer = cluster.other<Customer>(id);
    if (customer == nullptr) continue;
    const auto& diary = customer->state().diary;
    for (std::uint64_t i = diary.first(); i <= diary.last(); ++i) each(diary.at(i));
  }
}

std::string milliseconds(sim::Duration d) { return to_text(sim::Duration{d.ns / kMilli * kMilli}); }

}  // namespace

sim::Value orders(const Cluster& cluster) {
  std::set<Number> accepted;
  for_each_entry(cluster, [&](const Entry& entry) {
    if (entry.event == Event::accepted) accepted.insert(entry.number);
  });
  std::uint64_t paid = 0;
  std::uint64_t refused = 0;
  for (const Number order : accepted) {
    const Stage stage = stage_of(recorded(cluster, cluster.node(cluster.members().front()).config.store, order));
    paid += stage == Stage::paid ? 1 : 0;
    refused += stage == Stage::refused ? 1 : 0;
  }
  return sim::Value(std::to_string(accepted.size()) + " accepted: " + std::to_string(paid) + " paid, " + std::to_string(refused) +
                    " refused, " + std::to_string(accepted.size() - paid - refused) + " open");
}

sim::Value each_second(const Cluster& cluster, Wish wish) {
  kv::EachSecond out;
  for_each_entry(cluster, [&](const Entry& entry) { out.at(entry.at) += fulfils(entry.event, wish) ? 1 : 0; });
  return out.value();
}

// Between two answers, customers wait from the first answer on, or since the first of them has asked.
sim::Value longest_without(const Cluster& cluster, Wish wish) {
  std::vector<std::pair<sim::Time, sim::Time>> answers;  // when they came, and when the customer had asked
  for_each_entry(cluster, [&](const Entry& entry) {
    if (fulfils(entry.event, wish)) answers.emplace_back(entry.at, entry.asked);
  });
  std::sort(answers.begin(), answers.end());
  sim::Duration longest{};
  sim::Time asked = sim::Time::max();
  for (std::size_t i = answers.size(); i-- > 1;) {
    asked = std::min(asked, answers[i].second);
    longest = std::max(longest, answers[i].first - std::max(answers[i - 1].first, asked));
  }
  return sim::Value(longest.ns / kMilli);
}

sim::Value time_to_outcome(const Cluster& cluster) {
  std::map<Number, sim::Time> accepted;
  std::vector<sim::Duration> took;
  for_each_entry(cluster, [&](const Entry& entry) {
    if (entry.event == Event::accepted) accepted.emplace(entry.number, entry.at);
    if (!fulfils(entry.event, Wish::outcome)) return;
    const auto begin = accepted.find(entry.number);
    if (begin == accepted.end()) return;
    took.push_back(entry.at - begin->second);
    accepted.erase(begin);
  });
  if (took.empty()) return {};
  std::sort(took.begin(), took.end());
  return sim::Value("p50 " + milliseconds(percentile(took, sim::Ratio::percent(50))) + ", p99 " +
                    milliseconds(percentile(took, sim::Ratio::percent(99))) + ", max " + milliseconds(took.back()));
}

}  // namespace protocols::shop
