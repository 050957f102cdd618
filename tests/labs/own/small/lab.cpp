// It uses everything that a student's file could try to change.
#include "mine.hpp"

int first() { return MY_ANSWER; }

#include "later.hpp"
#include "once.hpp"

int main() {
#ifdef LAB_IS_STRICT
  if (answer() != kWanted) return 1;
#endif
  const bool right = is_right(answer()) && later() && sim::Engine{} == sim::Engine{};
  return right ? sim::cli::run() : sim::check::limit<int>() + once();
}
