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
  return out;
}

}  // namespace sim::check
