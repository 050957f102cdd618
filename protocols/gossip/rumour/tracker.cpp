#include "protocols/gossip/rumour/tracker.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "protocols/gossip/rumour/node.hpp"

namespace protocols::gossip {

namespace {

using sim::check::SubjectId;
using sim::check::SubjectSink;

/// A rumour is one update of a key, however it travels: by rumour mongering, mail or anti-entropy.
class RumourTracker final : public sim::check::Tracker {
 public:
  void see_message(const sim::View& /*view*/, sim::NodeId /*from*/, sim::NodeId /*to*/, const sim::Payload& message,
                   SubjectSink& out) override {
    const auto names = [&](const auto& version) {
      const auto known = rumours_.find({version.key, version.stamp});
      if (known != rumours_.end()) out.concerns(known->second);
    };
    const auto carries = [&](const sim::Payload& item) { names(*item.as<Item>()); };
    if (const auto* rumours = message.as<Rumours>()) std::ranges::for_each(rumours->items, carries);
    if (const auto* items = message.as<Items>()) std::ranges::for_each(items->items, carries);
    if (const auto* mail = message.as<Mail>()) carries(mail->item);
    if (const auto* heard = message.as<Heard>()) std::ranges::for_each(heard->versions, names);
  }

  void see_event(const sim::View& view, sim::NodeId node, SubjectSink& out) override {
    using Health = sim::check::Sketch::Health;
    const Node* site = view.node(node).as<Node>();
    if (site == nullptr) return;
    std::map<std::uint32_t, SubjectId> before = std::exchange(held_[node], {});
    for (const Entry& entry : site->entries) {
      const std::uint32_t key = entry.item().key;
      const SubjectId rumour = rumour_of(view, entry.item(), out);
      held_[node].emplace(key, rumour);
      const auto earlier = before.extract(key);
      if (earlier && earlier.mapped() != rumour) out.set_phase(earlier.mapped(), node, "overwritten", Health::ending);
      const bool spreads = std::ranges::find(site->hot, key, &Rumour::key) != site->hot.end();
      out.set_phase(rumour, node, spreads ? "infective" : "has it", spreads ? Health::starting : Health::good);
    }
    for (const auto& [key, rumour] : before) out.set_phase(rumour, node, "forgotten", Health::ending);
  }

 private:
  SubjectId rumour_of(const sim::View& view, const Item& item, SubjectSink& out) {
    const auto [place, is_new] = rumours_.try_emplace({item.key, item.stamp});
    if (!is_new) return place->second;
    const std::uint64_t number = ++made_[item.stamp.site];
    place->second = out.add("rumour " + view.directory().node_names[index(item.stamp.site)] + "." + std::to_string(number),
                            "key " + std::to_string(item.key) + (item.deleted ? " is deleted" : " = " + item.value));
    out.concerns(place->second);
    return place->second;
  }

  std::map<std::pair<std::uint32_t, Stamp>, SubjectId> rumours_;
  std::map<sim::NodeId, std::map<std::uint32_t, SubjectId>> held_;  // by site and key
  std::map<sim::NodeId, std::uint64_t> made_;
};

}  // namespace

const sim::check::Tracking& rumour_tracking() {
  static constexpr sim::check::Tracking kTracking{"rumour", sim::check::make_tracker<RumourTracker>};
  return kTracking;
}

}  // namespace protocols::gossip
