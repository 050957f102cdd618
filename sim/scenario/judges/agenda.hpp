// Agenda: which claims are asked after an event. One serves the judge of invariants and that of time, so that a node's watched
// fields are compared only once.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/attention.hpp"
#include "sim/check/system_info.hpp"
#include "sim/engine/world.hpp"

namespace sim::verdicts {

class Agenda {
 public:
  struct Item {
    std::uint32_t number = 0;  ///< among the claims of its judge
    bool is_timed = false;     ///< its judge is that of time
    bool only_in_quiet = false;
  };

  /// `asks_all`: see Run::Options.
  explicit Agenda(bool asks_all) : asks_all_(asks_all) {}

  /// Adds the next group. The claims that are added from now on are its own.
  void add_group();
  void add(Item item, const check::Occasion& when);
  /// A claim that is asked after the events of all groups. `when` must outlive the agenda.
  void add_everywhere(Item item, const check::Occasion& when);
  void forget_claims();

  /// A node of the group has stopped in its event, which no claim sees.
  void note_stop(std::uint32_t group);
  /// Calls `ask(item)` for each claim that the last event may have decided. If that returns true, the claim needs no more events.
  template <class Ask>
  void for_each_due(std::uint32_t group, const World& world, const Sight& changed, bool is_quiet, Ask&& ask) {
    for (Page& page : by_group_[group]) {
      check::Attention::Claims due = page.attention.after(changed, world.now(), world.told());
      if (!is_quiet) due &= ~page.only_in_quiet;
      const Item* items = page.items.data();
      page.attention.for_each(due, [&](std::size_t n) {
        if (ask(items[n])) page.attention.drop(n);
      });
    }
  }

 private:
  /// As many claims as one Attention can tell apart.
  struct Page {
    std::vector<Item> items;
    check::Attention attention;  // knows them in the same order
    check::Attention::Claims only_in_quiet = 0;
  };
  struct Everywhere {
    Item item;
    const check::Occasion* when;
  };
  void add_to(std::vector<Page>& pages, Item item, const check::Occasion& when) const;
  void add_to(std::vector<Page>& pages, const Everywhere& claim) const;

  bool asks_all_;
  std::vector<std::vector<Page>> by_group_;
  std::vector<Everywhere> everywhere_;
};

}  // namespace sim::verdicts
