#include "sim/check/occasion.hpp"

namespace sim::check {

Occasion::Occasion(std::initializer_list<Field> changed, Duration time, bool when_told)
    : fields(changed), every(time), told(when_told) {}
SIM_DEFINE_COPIES(Occasion)

Occasion operator|(const Occasion& a, const Occasion& b) {
  Occasion out = a;
  out.fields.insert(out.fields.end(), b.fields.begin(), b.fields.end());
  if (a.every == Duration{} || (b.every != Duration{} && b.every < a.every)) out.every = b.every;
  out.told = a.told || b.told;
  out.told_types.insert(out.told_types.end(), b.told_types.begin(), b.told_types.end());
  const auto hears_all = [](const Occasion& it) { return it.told && it.told_types.empty(); };
  if (hears_all(a) || hears_all(b)) out.told_types.clear();
  out.node_types.insert(out.node_types.end(), b.node_types.begin(), b.node_types.end());
  out.members_only = a.members_only || b.members_only;
  out.after_stops = a.after_stops || b.after_stops;
  return out;
}

Occasion when_started() { return after<detail::incarnation_at>(); }

Occasion only_at_members(Occasion when) {
  when.members_only = true;
  return when;
}

Occasion and_after_stops(Occasion when) {
  assert(!when.fields.empty());
  when.after_stops = true;
  return when;
}

Occasion detail::when_told_of(std::initializer_list<const PayloadType*> types) {
  Occasion out = when_told();
  out.told_types = types;
  return out;
}

Occasion detail::at_nodes_of(std::initializer_list<const void*> types) {
  Occasion out;
  out.node_types = types;
  return out;
}

}  // namespace sim::check
