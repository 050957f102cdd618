#include "tools/programs/linux/trap.hpp"

#include <algorithm>

#include "sim/core/random.hpp"
#include "tools/programs/ptrace/time.hpp"

namespace sim::kernel {

Aim::Aim(const Trap& trap, std::uint64_t known_places, std::int64_t now) : kind_(trap.kind), turn_(trap.turn), until_(trap.until) {
  begin_round(known_places, now);
}

// The program may have fewer places than the turn asks for. So after a while the trap begins again, with those that it has seen. A
// crash waits long for a rare place. Preemptions are many, and would pile up.
void Aim::begin_round(std::uint64_t places, std::int64_t now) {
  const std::int64_t half_of_rest = (until_ - now) / 2;
  round_ends_ = now + (kind_ == Trap::Kind::crash ? half_of_rest : std::min(half_of_rest, kSecond));
  seen_.clear();
  places_to_pass_ = places == 0 ? turn_ : turn_ % places;
  // Once each place has had its turn, some traps go further, or none would fall into the middle of a loop.
  constexpr std::uint64_t kMaxDoublings = 10;
  Rng rng(turn_, "calls", 0);
  const bool goes_further = places_to_pass_ != turn_ && rng.below(4) == 0;
  calls_to_pass_ = goes_further ? rng.below(std::uint64_t{2} << rng.below(kMaxDoublings)) : 0;
}

bool Aim::takes(PlaceId place, std::int64_t now) {
  if (now >= round_ends_ && !seen_.empty() && seen_.size() <= places_to_pass_) begin_round(seen_.size(), now);
  seen_.insert(place);
  if (seen_.size() <= places_to_pass_) return false;
  if (calls_to_pass_ == 0) return true;
  --calls_to_pass_;
  return false;
}

}  // namespace sim::kernel
