#!/bin/sh
# ./faultline soak: fresh seeds by turns, a planted bug among them that it must report, and the next soak behind the last.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
export COLUMNS=300 # a row on one line, also with a long path

FAULTLINE_SOAK=$scratch/soak
export FAULTLINE_SOAK SIMULATE
sound=scenarios/raft/crashes.json
planted=scenarios/mutants/raft-heartbeat-race.json

# soaked WANTED ARGUMENTS...: soaks and wants that exit code.
soaked() {
  wanted=$1
  shift
  exits "$wanted" sh "$FAULTLINE_SOURCE_DIR/faultline" soak "$@"
}

# The seed at which the last soak of the sound scenario began: the next one, less those in the table.
first_seed() {
  echo $(($(cat "$scratch/soak/raft-crashes/next") - $(awk -v name="$sound" '$1 == name { print $2 }' "$scratch/out")))
}

# The control: a planted bug is reported, with a seed and a bundle that replays; the sound scenario beside it is not.
soaked 1 4s "$sound" "$planted"
grep -E -A 1 "^$planted +[0-9]+ +[1-9][0-9]* +0$" "$scratch/out" | grep -qE '^ +seed 1[0-9]+: raft\.' ||
  fail "the planted bug is not in the table: $(cat "$scratch/out")"
grep -qE "^$sound +[1-9][0-9]* +0 +0$" "$scratch/out" || fail "the sound scenario is not in the table: $(cat "$scratch/out")"
grep -q "$planted: seed [0-9]* violates raft\..*; kept in $scratch/soak/" "$scratch/err" || fail "the violation is not told at once"
bundle=$(find "$scratch/soak" -name 'seed-*.json' | head -n 1)
status=0
"$SIMULATE" replay "$bundle" >/dev/null || status=$?
[ "$status" -eq 1 ] || fail "the bundle of the planted bug: replay exits with $status"

# The next soak begins where the last one ended; or where it is told to.
next=$(cat "$scratch/soak/raft-crashes/next")
soaked 0 1s "$sound"
[ "$(first_seed)" -eq "$next" ] || fail "the second soak begins at seed $(first_seed), the first ended before $next"
soaked 0 --from 77 1s "$sound"
[ "$(first_seed)" -eq 77 ] || fail "--from 77 begins at seed $(first_seed)"

# Unless told, it takes every scenario that must hold, and none that is expected to fail. Whoever ends it early gets the table of what ran.
mkfifo "$scratch/told"
sh "$FAULTLINE_SOURCE_DIR/faultline" soak >"$scratch/out" 2>"$scratch/told" &
soak=$!
exec 3<"$scratch/told"
read -r told <&3
kill -TERM "$soak"
cat <&3 >"$scratch/err"
status=0
wait "$soak" || status=$?
wanted=0
! grep -q '^0 seeds of' "$scratch/out" || wanted=3
[ "$status" -eq "$wanted" ] || fail "ended early: exit $status, should be $wanted: $(cat "$scratch/err")"
[ "$(grep -c '^[a-z_-]*/' "$scratch/out")" -le 2 ] || fail "it went on after it was told to end: $(cat "$scratch/out")"
count=$(echo "$told" | sed -n 's/^\([0-9]*\) scenarios by turns.*/\1/p')
all=$(find "$FAULTLINE_SOURCE_DIR/scenarios" -name '*.json' ! -path '*/mutants/*' | wc -l)
failing=$(find "$FAULTLINE_SOURCE_DIR/scenarios" -name '*.json' ! -path '*/mutants/*' -exec grep -l 'violation of ' {} + | wc -l)
[ "$count" -eq $((all - failing)) ] || fail "$count scenarios, should be $all less $failing"

soaked 2 --from x
grep -q "expected a seed" "$scratch/err" || fail "--from x: $(cat "$scratch/err")"
exit 0
