// The phones at the party, and what they must show. Read it, but change only party.hpp.
#include <algorithm>
#include <bitset>
#include <vector>

#include "party.hpp"
#include "sim/check/per_node.hpp"
#include "sim/check/spec.hpp"
#include "sim/cli/cli.hpp"
using namespace sim::literals;

namespace lab {  // so that you can use the same names in party.hpp

// Timers
struct Tap {  // somebody uses the phone
  SIM_DESCRIBE(Tap)
};
struct Share {  // it is time to send everything to the other phones
  SIM_DESCRIBE(Share)
};

// Told to the claims
struct Guest {  // +1: a guest came. -1: a guest left
  std::int64_t change = 0;
  SIM_DESCRIBE(Guest, change)
};
struct Edit {  // of the shopping list
  std::string item;
  bool added = false;
  SIM_DESCRIBE(Edit, item, added)
};

struct Evening {  // settings of the phones at the doors
  std::uint64_t taps = 30;
  bool leave = false;
  SIM_DESCRIBE(Evening, taps, leave)
};

struct DoorPhone {
  GuestCount count;
  std::uint64_t taps = 0;  // that are still to come
  bool leave = false;
  SIM_DESCRIBE(DoorPhone, count, taps, leave)
  using Inbox = sim::Accepts<Tap, Share, GuestCount>;

  explicit DoorPhone(const Evening& evening) : taps(evening.taps), leave(evening.leave) {}
  void start(sim::Ctx& ctx) {
    ctx.set_timer(Tap{}, ctx.jitter(50_ms, 300_ms));
    ctx.set_timer(Share{}, ctx.jitter(100_ms, 300_ms));
  }
  void on(sim::Ctx& ctx, const Tap&) {
    // Guests leave only while many are there. So two doors never count the same last guest.
    if (leave && count.total() > 10 && ctx.choose("leaves", 2) == 0) {
      count.leave(ctx);
      ctx.tell(Guest{-1});
      ctx.note("counts a guest who leaves");
    } else {
      count.come(ctx);
      ctx.tell(Guest{+1});
      ctx.note("counts a guest who comes");
    }
    if (--taps > 0) ctx.set_timer(Tap{}, ctx.jitter(50_ms, 300_ms));
  }
  void on(sim::Ctx& ctx, const Share&) {
    ctx.broadcast(count);
    ctx.set_timer(Share{}, ctx.jitter(100_ms, 300_ms));
  }
  void on(sim::Ctx&, sim::NodeId, const GuestCount& other) { count.merge(other); }

  auto shows() const { return count.total(); }
};

struct Shopping {  // settings of the phones with the list
  std::uint64_t taps = 30;
  sim::Duration pause = 175_ms;  // between two taps, on average
  bool own_items = false;
  std::uint64_t wishes = 1;
  SIM_DESCRIBE(Shopping, taps, pause, own_items, wishes)
};

struct ListPhone {
  ShoppingList list;
  Shopping shopping;
  SIM_DESCRIBE(ListPhone, list, shopping)
  using Inbox = sim::Accepts<Tap, Share, ShoppingList>;

  explicit ListPhone(const Shopping& settings) : shopping(settings) {}
  void start(sim::Ctx& ctx) {
    ctx.set_timer(Tap{}, ctx.jitter(shopping.pause / 2, shopping.pause * 3 / 2));
    ctx.set_timer(Share{}, ctx.jitter(100_ms, 300_ms));
  }
  void on(sim::Ctx& ctx, const Tap&) {
    const std::string item = think_of_one(ctx);
    const bool add = !list.shown().contains(item);
    if (add) list.add(ctx, item);
    if (!add) list.remove(ctx, item);
    ctx.tell(Edit{item, add});
    ctx.note((add ? "adds " : "removes ") + item);
    if (--shopping.taps > 0) ctx.set_timer(Tap{}, ctx.jitter(shopping.pause / 2, shopping.pause * 3 / 2));
  }
  void on(sim::Ctx& ctx, const Share&) {
    ctx.broadcast(list);
    ctx.set_timer(Share{}, ctx.jitter(100_ms, 300_ms));
  }
  void on(sim::Ctx&, sim::NodeId, const ShoppingList& other) { list.merge(other); }

  auto shows() const { return list.shown(); }

  // An item to add or to remove. The longer the list is, the more often somebody removes an item.
  std::string think_of_one(sim::Ctx& ctx) const {
    static constexpr const char* kKinds[3][3] = {
        {"milk", "juice", "tea"}, {"bread", "cheese", "cake"}, {"cups", "candles", "plates"}};
    const auto me = static_cast<std::uint64_t>(std::ranges::find(ctx.peers(), ctx.self()) - ctx.peers().begin());
    const std::set<std::string> shown = list.shown();
    if (!shopping.own_items && ctx.choose("removes", 10) < shown.size())
      return *std::next(shown.begin(), static_cast<std::ptrdiff_t>(ctx.choose("which", shown.size())));
    const std::string item = kKinds[shopping.own_items ? me % 3 : ctx.choose("kind", 3)][ctx.choose("item", 3)];
    return shopping.wishes == 1 ? item : item + " for guest " + std::to_string(ctx.choose("guest", shopping.wishes) + 1);
  }
};

// Which taps each phone has heard of. The taps of all phones are numbered from 0. A message brings all that its sender had heard
// of.
class Heard {
 public:
  using Taps = std::bitset<4096>;

  // To be called after each event, with the number of new taps at `changed`.
  template <class N>
  const Taps& after(const sim::check::Cluster<N>& phones, sim::NodeId changed, std::size_t taps) {
    const sim::Happening last = phones.happening();
    Taps& heard = now_[changed];
    if (const auto sent = then_.find(last.cause); sent != then_.end()) heard |= sent->second;
    for (; taps > 0; --taps) heard.set(taps_++);
    then_[last.event] = heard;
    return heard;
  }
  const Taps& of(sim::NodeId phone) { return now_[phone]; }
  std::size_t taps() const { return taps_; }

 private:
  std::size_t taps_ = 0;
  sim::check::PerNode<Taps> now_;
  std::map<sim::EventId, Taps> then_;
};

// Each phone shows all guests that it has heard of.
struct CountsAll {
  struct Counted {
    sim::NodeId phone{};
    std::int64_t change = 0;
  };
  Heard heard;
  std::vector<Counted> all;  // by number of the tap

  sim::check::Violation operator()(const sim::check::Cluster<DoorPhone>& phones, sim::NodeId changed) {
    for (const Guest& guest : phones.told<Guest>()) all.push_back({changed, guest.change});
    const Heard::Taps& taps = heard.after(phones, changed, all.size() - heard.taps());

    std::int64_t right = 0;
    std::map<sim::NodeId, std::int64_t> doors;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!taps[i]) continue;
      right += all[i].change;
      doors[all[i].phone] += all[i].change;
    }
    const std::int64_t shown = phones.node(changed).shows();
    if (shown == right) return {};
    std::string who;
    for (const auto& [phone, guests] : doors) who += (who.empty() ? "" : ", ") + phones.name(phone) + " " + std::to_string(guests);
    return phones.name(changed) + "'s phone shows " + std::to_string(shown) + ", but it has heard of " + std::to_string(right) +
           (who.empty() ? "" : " (" + who + ")");
  }
};

// An item is on the list if somebody added it, and nobody who knew of that has removed it.
struct AddWins {
  struct Removed {
    sim::NodeId phone{};
    std::size_t tap = 0;
  };
  struct Added {
    std::string item;
    sim::NodeId phone{};
    std::size_t tap = 0;
    std::vector<Removed> removed;  // by people who knew of it
    const Removed* remover(const Heard::Taps& heard) const {
      const auto found = std::ranges::find_if(removed, [&](const Removed& it) { return heard[it.tap]; });
      return found == removed.end() ? nullptr : &*found;
    }
  };
  Heard heard;
  std::vector<Added> added;

  sim::check::Violation operator()(const sim::check::Cluster<ListPhone>& phones, sim::NodeId changed) {
    std::size_t taps = 0;
    for (const Edit& edit : phones.told<Edit>()) {
      const std::size_t tap = heard.taps() + taps++;
      for (Added& it : added) {
        if (!edit.added && it.item == edit.item && heard.of(changed)[it.tap]) it.removed.push_back({changed, tap});
      }
      if (edit.added) added.push_back({edit.item, changed, tap, {}});
    }
    const Heard::Taps& knows = heard.after(phones, changed, taps);

    const std::set<std::string> shown = phones.node(changed).shows();
    std::set<std::string> wrong = shown;
    for (const Added& it : added) {
      if (!knows[it.tap] || it.remover(knows) != nullptr) continue;
      wrong.erase(it.item);
      if (shown.contains(it.item)) continue;
      return "\"" + it.item + "\" is not on " + phones.name(changed) + "'s list. " + phones.name(it.phone) +
             " added it, and nobody who knew that has removed it";
    }
    for (const std::string& item : wrong) {
      std::string why = "it was removed long ago";
      for (const Added& it : added) {
        if (it.item != item || !knows[it.tap]) continue;
        why = phones.name(it.remover(knows)->phone) + " has removed it";
      }
      return "\"" + item + "\" is on " + phones.name(changed) + "'s list, but " + why;
    }
    // Forget what every phone knows to be removed.
    std::erase_if(added, [&](const Added& it) {
      return std::ranges::any_of(it.removed, [&](const Removed& removed) {
        return std::ranges::all_of(phones.members(), [&](sim::NodeId phone) { return heard.of(phone)[removed.tap]; });
      });
    });
    return {};
  }
};

// A phone keeps little more than the list itself.
sim::check::Violation small(const sim::check::Cluster<ListPhone>& phones, sim::NodeId changed) {
  const ShoppingList& list = phones.node(changed).list;
  const std::size_t limit = 500 + 200 * list.shown().size();
  const std::size_t length = phones.text(list).size();
  if (length <= limit) return {};
  return phones.name(changed) + "'s list has " + std::to_string(list.shown().size()) + " items, but its fields need " +
         std::to_string(length) + " characters. At most " + std::to_string(limit) + " are allowed";
}

template <class Phone>
sim::check::Violation all_the_same(const sim::check::Cluster<Phone>& phones, sim::NodeId) {
  const sim::NodeId first = phones.members().front();
  for (const sim::NodeId id : phones.members()) {
    if (phones.node(id).shows() != phones.node(first).shows())
      return phones.name(first) + " sees " + phones.text(phones.node(first).shows()) + ", and " + phones.name(id) + " sees " +
             phones.text(phones.node(id).shows());
  }
  return {};
}

}  // namespace lab

int main(int argc, char** argv) {
  sim::check::Spec<lab::DoorPhone> guests("guests", "phones that count guests");
  guests.config<lab::Evening>({{"taps", "how many guests each phone counts"}, {"leave", "guests leave too"}});
  guests.always("counts-all", "a phone shows all guests that it has heard of", lab::CountsAll{});
  guests.eventually("all-the-same", "in the end, all phones show the same number", lab::all_the_same<lab::DoorPhone>, 5_s);
  sim::check::Spec<lab::ListPhone> list("list", "phones that share a shopping list");
  list.config<lab::Shopping>({{"taps", "how often each person changes the list"},
                              {"pause", "the mean time between two changes"},
                              {"own_items", "each person adds and removes other items"},
                              {"wishes", "how many guests have wishes. With 1, only nine different items exist"}});
  list.always("add-wins", "an item is on the list if somebody added it, and nobody who knew that has removed it", lab::AddWins{});
  list.always("small", "a phone keeps little more than the list itself", lab::small);
  list.eventually("all-the-same", "in the end, all phones show the same list", lab::all_the_same<lab::ListPhone>, 5_s);
  sim::Registry registry;
  registry.add(guests);
  registry.add(list);
  return sim::cli::run(argc, argv, registry);
}
