// Rumour mongering (§1.4) and direct mail (§1.2).
#include <algorithm>
#include <utility>

#include "protocols/gossip/rumour/node.hpp"

namespace protocols::gossip {

namespace {
auto hot_place(std::vector<Rumour>& hot, std::uint32_t key) {
  return std::lower_bound(hot.begin(), hot.end(), key, [](const Rumour& r, std::uint32_t k) { return r.key < k; });
}
}  // namespace

// A new version of a key is a new rumour.
void Node::spread(sim::Ctx& ctx, std::uint32_t key) {
  if (!config.rumours || ctx.peers().size() < 2) return;
  const auto at = hot_place(hot, key);
  if (at != hot.end() && at->key == key) {
    at->count = 0;
  } else {
    hot.insert(at, Rumour{key, 0});
  }
  arm_cycle(ctx);
}

// The version that it was about has been replaced.
void Node::end_rumour(std::uint32_t key) {
  if (const auto at = hot_place(hot, key); at != hot.end() && at->key == key) hot.erase(at);
}

sim::Time Node::cycle_start(const sim::Ctx& ctx) const {
  const std::int64_t interval = config.rumour_interval.ns;
  const std::int64_t past = (ctx.now() - phase).ns;
  const std::int64_t into = (past % interval + interval) % interval;
  return ctx.now() - sim::Duration{into};
}

// The timer runs only while there are rumours.
void Node::arm_cycle(sim::Ctx& ctx) {
  if (cycling) return;
  cycling = true;
  sim::Duration wait = cycle_start(ctx) + config.rumour_interval - ctx.now();
  // By a clock that drifts, the timer can fire just before its cycle begins, by rounding. That cycle must not come a second time.
  constexpr sim::Duration kRounding = 2_ns;
  if (wait <= kRounding) wait = wait + config.rumour_interval;
  BUG(cycles_too_often) wait = config.rumour_interval / 10;
  BUG(cycles_too_rarely) wait = wait + config.rumour_interval * 9;
  ctx.set_timer(RumourCycle{}, wait);
}

bool Node::loses_interest(sim::Ctx& ctx, Rumour& rumour) const {
  if (config.loss == Loss::coin) {
    BUG(coin_ignores_k) return ctx.choose("interest", 1) == 0;
    return ctx.choose("interest", config.k) == 0;
  }
  BUG(interest_lost_early) return true;
  return ++rumour.count >= config.k;
}

void Node::on(sim::Ctx& ctx, const RumourCycle&) {
  cycling = false;
  const auto to = partner(ctx);
  if (hot.empty() || !to) return;
  Rumours told;
  std::vector<Rumour> still_hot;
  for (Rumour rumour : hot) {
    const Entry* entry = find(rumour.key);
    if (entry == nullptr || entry->dormant) continue;
    BUG(one_rumour_told) {
      if (!told.items.empty()) {
        still_hot.push_back(rumour);
        continue;
      }
    }
    told.items.push_back(entry->held);
    if (!config.feedback) ctx.tell(Contact{.key = rumour.key, .knew = true, .stamp = entry->item().stamp});
    if (config.feedback || !loses_interest(ctx, rumour)) still_hot.push_back(rumour);
  }
  hot = std::move(still_hot);
  ctx.expect("tells-all", told.items.size() >= hot.size());
  ctx.tell(Spreads{});
  if (!told.items.empty()) ctx.tell(Tally{.updates_sent = told.items.size()});
  if (!told.items.empty()) ctx.send(*to, std::move(told));
  if (!hot.empty()) arm_cycle(ctx);
}

void Node::on(sim::Ctx& ctx, sim::NodeId from, const Rumours& rumours) {
  Heard heard;
  for (const sim::Payload& told : rumours.items) {
    const Item& item = *told.as<Item>();
    const bool news = merge(ctx, told);
    if (news) {
      ctx.mark("rumour-was-news");
      UNLESS_BUG(rumour_not_passed_on) spread(ctx, item.key);
    }
    if (!config.feedback) continue;
    const Entry* mine = find(item.key);
    const bool new_in_cycle = config.judged == Judged::at_cycle_start && mine != nullptr && mine->item().stamp == item.stamp &&
                              mine->learned >= cycle_start(ctx);
    heard.versions.push_back({item.key, item.stamp, item.activated});
    heard.news.push_back(news || new_in_cycle ? 1 : 0);
  }
  BUG(feedback_missing) return;
  if (!heard.versions.empty()) ctx.send(from, std::move(heard));
}

// Feedback: only contacts that knew the rumour count. Feedback about a version that is no longer held is ignored.
void Node::on(sim::Ctx& ctx, sim::NodeId, const Heard& heard) {
  for (std::size_t i = 0; i < heard.versions.size(); ++i) {
    const Version& version = heard.versions[i];
    const auto rumour = hot_place(hot, version.key);
    const Entry* entry = find(version.key);
    if (rumour == hot.end() || rumour->key != version.key || entry == nullptr) continue;
    if (entry->item().stamp != version.stamp) {
      UNLESS_BUG(old_feedback_counts) continue;
    }
    const bool knew = heard.news[i] == 0;
    ctx.tell(Contact{version.key, knew, version.stamp});
    BUG(feedback_ignored) continue;
    if (!knew) {
      BUG(counter_not_reset) continue;
      if (config.counter_reset) rumour->count = 0;
    } else if (loses_interest(ctx, *rumour)) {
      ctx.mark("interest-lost");
      hot.erase(rumour);
    }
  }
}

void Node::on(sim::Ctx& ctx, sim::NodeId, const Mail& mail) {
  if (!merge(ctx, mail.item)) return;
  ctx.mark("mail-delivered");
  end_rumour(mail.item.as<Item>()->key);
}

}  // namespace protocols::gossip
