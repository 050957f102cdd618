#include "sim/check/attention.hpp"

#include <algorithm>
#include <cassert>
#include <cstring>

namespace sim::check {

namespace {

// Only the distance between two places in one node is kept. It is the same in every run, and no address reaches a result.
const std::byte* start(const Sight& at) { return static_cast<const std::byte*>(static_cast<const void*>(at.node)); }

}  // namespace

void Attention::Watched::find(const Sight& at) {
  from = static_cast<const std::byte*>(place(at)) + size - start(at) - std::ptrdiff_t{sizeof mask};
  std::array<std::uint8_t, sizeof mask> bytes{};
  std::fill(bytes.end() - static_cast<std::ptrdiff_t>(size), bytes.end(), std::uint8_t{0xFF});
  mask = std::bit_cast<std::uint64_t>(bytes);
}

void Attention::add_to(std::vector<OfType>& known, const void* type, Claims claim) {
  auto at = std::find_if(known.begin(), known.end(), [&](const OfType& it) { return it.type == type; });
  if (at == known.end()) at = known.insert(at, {type, 0});
  at->claims |= claim;
}

Attention::Claims Attention::claims_of(const std::vector<OfType>& known, const void* type) {
  for (const OfType& it : known) {
    if (it.type == type) return it.claims;
  }
  return 0;
}

Attention::Claims Attention::add(const Occasion& occasion) {
  const bool shares = full();
  const Claims claim = Claims{1} << std::min(claims_++, kLast);
  if (occasion.always() || shares) always_ |= claim;
  if (occasion.after_stops) heeds_stops_ = true;
  if (occasion.told) told_ |= claim;
  if (occasion.told && occasion.told_types.empty()) hears_all_ |= claim;
  for (const PayloadType* type : occasion.told_types) add_to(by_told_type_, type, claim);
  for (const void* type : occasion.node_types) add_to(by_node_type_, type, claim);
  last_node_ = {};
  if (occasion.every > Duration{}) {
    if (occasion.only_timed() && !shares) only_timed_ |= claim;
    timed_.push_back({claim, occasion.every, Time{} + occasion.every});
    due_ = std::min(due_, timed_.back().due);
  }
  for (const Occasion::Field& field : occasion.fields) {
    std::vector<Watched>& fields = field.place == nullptr ? called_ : placed_;
    auto at = std::find_if(fields.begin(), fields.end(), [&](const Watched& known) { return known.value == field.value; });
    if (at == fields.end()) at = fields.insert(at, {field.value, field.place, field.size});
    at->claims |= claim;
  }
  assert(placed_.size() + called_.size() <= kMaxFields && "the claims of a protocol look at too many different things");
  return shares ? 0 : claim;
}

Attention::Claims Attention::after(const Sight& changed, Time now, bool told) {
  Claims out = told ? always_ | told_ : always_;
  const void* const type = changed.node->type();
  if (type != last_node_.type) last_node_ = {type, claims_of(by_node_type_, type)};
  out |= last_node_.claims;
  if (now >= due_) out |= come_due(now);
  if (placed_.empty() && called_.empty()) return out;
  Seen& seen = seen_[changed.id];
  if (seen.lives != changed.incarnation + 1) {
    seen.lives = changed.incarnation + 1;
    for (Watched& field : placed_) field.find(changed);
    out |= ~only_timed_;
  }
  std::uint64_t* before = seen.values.data();
  const auto compare = [&](std::uint64_t value, Claims claims) {
    out |= claims & (Claims{0} - (value != *before ? 1 : 0));  // the processor could not predict a branch
    *before++ = value;
  };
  const std::byte* node = start(changed);
  for (const Watched& field : placed_) {
    std::uint64_t bytes = 0;
    std::memcpy(&bytes, node + field.from, sizeof bytes);
    compare(bytes & field.mask, field.claims);
  }
  for (const Watched& field : called_) compare(field.value(changed), field.claims);
  return out;
}

Attention::Claims Attention::hearers_of(std::span<const Payload> told) const {
  Claims out = hears_all_;
  for (const Payload& value : told) out |= claims_of(by_told_type_, &value.type());
  return out;
}

Attention::Claims Attention::come_due(Time now) {
  Claims out = 0;
  due_ = Time::max();
  for (Timed& timed : timed_) {
    if (now >= timed.due) {
      out |= timed.claim;
      timed.due = now + timed.every;
    }
    due_ = std::min(due_, timed.due);
  }
  return out;
}

// The next event at each node then counts as its first.
void Attention::note_stop() {
  if (heeds_stops_) seen_ = {};
}

void Attention::drop(std::size_t n) {
  if (n >= kLast) return;
  const Claims others = ~(Claims{1} << n);
  always_ &= others;
  told_ &= others;
  hears_all_ &= others;
  for (std::vector<OfType>* types : {&by_told_type_, &by_node_type_}) {
    for (OfType& type : *types) type.claims &= others;
  }
  last_node_ = {};
  for (std::vector<Watched>* fields : {&placed_, &called_}) {
    for (Watched& field : *fields) field.claims &= others;
  }
  std::erase_if(timed_, [&](const Timed& timed) { return (timed.claim & others) == 0; });
}

}  // namespace sim::check
