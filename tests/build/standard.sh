#!/bin/sh
# standard.sh CXX: whoever compiles a header of the manual as C++20 gets one error, which says what to pass.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

# shellcheck disable=SC2016 # the backticks are Markdown's
grep -o -E '`(sim|protocols|tools|viz)/[a-z0-9_/]+\.hpp`' "$FAULTLINE_SOURCE_DIR/docs/reference/api.md" | tr -d '`' | sort -u >"$scratch/headers"
file_has "$scratch/headers" sim/check/spec.hpp

# refuses HEADER OPTION
refuses() {
  echo "#include <$1>" >"$scratch/user.cpp"
  exits 1 "$cxx" -std=c++20 "$2" -I "$FAULTLINE_SOURCE_DIR" -I "$FAULTLINE_BUILD_DIR/include" "$scratch/user.cpp"
  says err 'error: .*pass -std=c++23'
  [ "$(grep -c 'error: ' "$scratch/err")" -eq 1 ] || fail "$1 gives more than one error: $(cat "$scratch/err")"
}
cxx=$1
refuses sim/check/spec.hpp -fsyntax-only
# The preprocessor alone is quicker, and stops at the same place.
while read -r header; do refuses "$header" -E; done <"$scratch/headers"
