#include "tools/explore/budget.hpp"

#include "tools/host/os/terminal.hpp"

namespace sim::states {

bool Budget::ask(std::size_t allocates) {
  if (!effort_->go_on) return true;
  const std::scoped_lock lock(asking_);
  if (spent_) return false;
  Tally tally = *tally_;
  tally.allocates = allocates;
  spent_ = !effort_->go_on(tally);
  return !spent_;
}

bool Meter::may_run() {
  constexpr double kSecondsBetweenAsks = 0.001;
  words_ = 0;
  const double now = cli::wall_seconds();
  if (now - asked_at_ < kSecondsBetweenAsks) return !budget_->is_spent();
  asked_at_ = now;
  return budget_->ask();
}

}  // namespace sim::states
