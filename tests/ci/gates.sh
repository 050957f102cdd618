#!/bin/sh
# How CI counts: a skip fails unless it is allowed, and no failure is lost, in the background or in the middle of a gate.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs bash
cd "$scratch"

# closes CODE LINE GATES
closes() {
  exits "$1" bash -e -u -o pipefail -c "source \"\$0\"; open_gates; $3; close_gates" "$FAULTLINE_SOURCE_DIR/.ci/gates.sh"
  [ "$(tail -n 1 out)" = "$2" ] || fail "$3: closes with $(tail -n 1 out), should be $2"
}

closes 0 '1 passed, 0 failed' 'gate a true'
closes 1 '1 passed, 1 failed' 'gate a needs no-such-program; gate b true'
closes 1 '5 passed, 2 failed' 'gate a echo "5 passed, 0 failed, 2 skipped"'
closes 0 '0 passed, 0 failed, 1 skipped' 'gate instructions skip "the counts are recorded for g++ 16 on x86-64"'
closes 1 '0 passed, 1 failed' 'gate instructions needs no-such-program'
allowed='skipped: cli.maelstrom_dotnet: no dotnet here'
closes 0 '5 passed, 0 failed, 1 skipped' "gate a printf '%s\\n' '$allowed' '5 passed, 0 failed, 1 skipped'"
closes 1 '5 passed, 1 failed, 1 skipped' "gate a printf '%s\\n' '$allowed' 'skipped: cli.test: no dotnet here' '5 passed, 0 failed, 2 skipped'"
closes 1 '1 passed, 1 failed' 'early() { false; true; }; gate a early; gate b true'
closes 1 '5 passed, 1 failed' 'late() { echo "5 passed, 0 failed"; false; }; gate a late'
closes 1 '1 passed, 1 failed' 'lane() { gate a false; }; start_in_background lane; gate b true; wait_for_background'
closes 1 '0 passed, 1 failed' 'start_in_background false; wait_for_background'

# A gate that meets the deadline is ended with all that it has started, and passes nothing. Before the deadline, nothing is lost.
closes 0 '0 passed, 0 failed, 1 skipped' 'deadline=3; slow() { sleep 1000 & echo $! >sleeper; wait; touch recorded; }; gate a in_time slow'
[ ! -e recorded ] || fail "a gate has gone on after the deadline"
for _ in $(seq 100); do
  grep -q -s '^State:.[RS]' "/proc/$(cat sleeper)/status" || break
  sleep 0.1
done
! grep -q -s '^State:.[RS]' "/proc/$(cat sleeper)/status" || fail "a process has outlived its gate"
closes 1 '1 passed, 1 failed' 'deadline=1000; early() { false; true; }; gate a in_time early; gate b in_time true'
closes 1 '0 passed, 1 failed' 'early() { false; true; }; gate a in_time early'
