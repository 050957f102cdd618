#include "sim/scenario/judges/agenda.hpp"

namespace sim::verdicts {

void Agenda::add_to(std::vector<Page>& pages, Item item, const check::Occasion& when) const {
  if (pages.empty() || pages.back().attention.full()) pages.emplace_back();
  Page& page = pages.back();
  page.items.push_back(item);
  const check::Attention::Claims bit = page.attention.add(asks_all_ && !when.only_timed() ? check::Occasion() : when);
  if (item.only_in_quiet) page.only_in_quiet |= bit;
}

// Nodes of other systems have other fields, and the time of a claim is kept for each group. But each node has a type, and can tell
// something.
void Agenda::add_to(std::vector<Page>& pages, const Everywhere& claim) const {
  const bool fits_every_group = claim.when->fields.empty() && claim.when->every == Duration{};
  add_to(pages, claim.item, fits_every_group ? *claim.when : check::Occasion());
}

void Agenda::add_group() {
  by_group_.emplace_back();
  for (const Everywhere& claim : everywhere_) add_to(by_group_.back(), claim);
}

void Agenda::add(Item item, const check::Occasion& when) { add_to(by_group_.back(), item, when); }

void Agenda::add_everywhere(Item item, const check::Occasion& when) {
  everywhere_.push_back({item, &when});
  for (std::vector<Page>& pages : by_group_) add_to(pages, everywhere_.back());
}

void Agenda::forget_claims() {
  everywhere_.clear();
  for (std::vector<Page>& pages : by_group_) pages.clear();
}

void Agenda::note_stop(std::uint32_t group) {
  for (Page& page : by_group_[group]) page.attention.note_stop();
}

}  // namespace sim::verdicts
