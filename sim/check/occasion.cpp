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
  return out;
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
