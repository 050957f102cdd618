#!/bin/sh
# skipping.sh CTEST PROGRAM PATTERN: a test that cannot run counts as skipped, and one that fails as failed, whatever it has skipped.
# PROGRAM is skipping.cpp, and PATTERN what makes ctest skip a case of Catch2.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
ctest=$1 program=$2 pattern=$3
cd "$scratch"
export FAULTLINE_DATA="$scratch/data"
mkdir -p data/present

# counts LINE COMMAND PROPERTY: how the one test with this command is counted.
counts() {
  printf 'add_test(it %s)\nset_tests_properties(it PROPERTIES %s)\n' "$2" "$3" >CTestTestfile.cmake
  "$ctest" >log 2>&1 || true
  counted=$(sh "$FAULTLINE_SOURCE_DIR/tests/support/tally.sh" log . || true)
  printf '%s\n' "$counted" >tally
  counted=$(tail -n 1 tally)
  [ "$counted" = "$1" ] || fail "$2: $counted, should be $1"
}
catch_case() { counts "$1" "\"$program\" \"$2\"" "SKIP_REGULAR_EXPRESSION \"$pattern\""; }
script() {
  printf '. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"\n%s\n' "$2" >script.sh
  counts "$1" 'sh -eu script.sh' 'SKIP_RETURN_CODE 77'
}
passed='1 passed, 0 failed' failed='0 passed, 1 failed' skipped='0 passed, 0 failed, 1 skipped'

catch_case "$passed" 'has its data'
catch_case "$skipped" 'lacks its data'
says tally 'skipped: it: there is no .*test-data.md'
catch_case "$failed" 'fails and then lacks its data'
catch_case "$failed" 'lacks its data and fails 77 times'

script "$passed" 'needs sh; needs_data present; available sh; finish'
script "$skipped" 'needs no-such-program'
says tally 'skipped: it: no no-such-program here'
script "$skipped" 'leave_out no go here; leave_out no xmllint here; finish'
says tally 'apt-get install golang-go libxml2-utils 0 passed'
script "$skipped" 'exit 77'
says tally 'skipped: it: it gives no reason'
script "$skipped" 'needs_data present absent'
script "$skipped" 'if available no-such-program; then fail wrong; fi; finish'
script "$failed" 'available no-such-program || fail wrong; finish'
