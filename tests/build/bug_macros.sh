#!/bin/sh
# bug_macros.sh CXX: the headers of the parts leave the names BUG and UNLESS_BUG to a program, unless it declares bugs itself.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cxx=$1
compiles() { exits 0 "$cxx" -std=c++23 -fsyntax-only -Werror -I "$FAULTLINE_SOURCE_DIR" -I "$FAULTLINE_BUILD_DIR/include" "$1"; }

cd "$FAULTLINE_SOURCE_DIR"
for header in protocols/parts/*/*.hpp protocols/eventual/crdt/any.hpp protocols/eventual/crdt/types/*.hpp; do
  case $header in */bugs.hpp) ;; *) echo "#include \"$header\"" ;; esac
done >"$scratch/parts.hpp"
cd "$scratch"

# Its own names come first. Further down, it is a program that got the macros from a part.
cat >own_names.cpp <<'END'
#include <cstdlib>
inline bool UNLESS_BUG(int n) { return n == 0; }
#include "parts.hpp"
[[noreturn]] inline void BUG(const char*) { std::abort(); }
void check(protocols::clocks::LamportClock clock) {
  if (UNLESS_BUG(1) || clock.time == 0) BUG("the clock stands still");
}

SIM_BUGS(Mutant, (twice, ours, "", ""), (never, ours, "", ""))
SIM_BUGS(Other, (thrice, ours, "", ""))
constexpr int count(Mutant mutant) {
  int n = 0;
  UNLESS_BUG(never) ++n;
  BUG(twice) ++n;
  return n;
}
static_assert(count(Mutant::none) == 1 && count(Mutant::twice) == 2 && count(Mutant::never) == 0);
END
compiles own_names.cpp

cat >own_macro.cpp <<'END'
#define BUG(n) ((n) + 1)
#include "protocols/parts/clocks/vector.hpp"
#include "protocols/parts/resilience/retry_budget.hpp"
SIM_BUGS(Mutant, (twice, ours, "", ""))
static_assert(BUG(1) == 2);
END
compiles own_macro.cpp

# A header of bugs has the macros that plant them.
for part in balancing detector resilience; do
  printf '#include "protocols/parts/%s/bugs.hpp"\n#if !defined(BUG) || !defined(UNLESS_BUG)\n#error\n#endif\n' $part >planted.cpp
  exits 0 "$cxx" -std=c++23 -E -I "$FAULTLINE_SOURCE_DIR" -I "$FAULTLINE_BUILD_DIR/include" planted.cpp -o planted.ii
done
