#!/bin/sh
# simulate sweep --vary and --find: the same tables from any number of threads, files, and clear mistakes.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

scenario=scenarios/cap/partition.json

# compared WANTED ARGUMENTS...: runs `sweep` and wants that exit code.
compared() {
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" sweep "$scenario" --set duration=6s --set faults.0.for=2s "$@"
}

timeless() { sed -E 's/ in [0-9.]+ seconds of wall clock//; s/"wall_seconds":[^,]*,//' "$1"; }

# One result, whatever the number of threads.
for form in "" --json; do
  for jobs in 1 3; do
    # shellcheck disable=SC2086
    compared 0 --seeds 1..4 --vary systems.0.protocol=quorum,gossip --csv "$scratch/csv$jobs" --svg "$scratch/svg$jobs" -j "$jobs" $form
    timeless "$scratch/out" >"$scratch/jobs$jobs"
  done
  same_bytes "$scratch/jobs1" "$scratch/jobs3" || fail "three threads come to something else than one"
done
same_bytes "$scratch/csv1" "$scratch/csv3" || fail "the table depends on the number of threads"
same_bytes "$scratch/svg1" "$scratch/svg3" || fail "the drawing depends on the number of threads"
head -1 "$scratch/csv1" | grep -q '^systems.0.protocol,seeds,violated,undecided,clients.ok,clients.ok deviation,' || fail "$(head -1 "$scratch/csv1")"
[ "$(wc -l <"$scratch/csv1")" -eq 3 ] || fail "a table has one line for each setting"
grep -q '^</svg>$' "$scratch/svg1" || fail "the drawing has no end"

# The measures that were asked for, and all combinations of two settings.
compared 0 --seeds 1..2 --vary systems.0.nodes=5,7 --vary network.loss=0%..2%/1% --measure partition.yield --measure clients.ok --plot
grep -q '^nodes  loss ' "$scratch/out" || fail "no heading: $(cat "$scratch/out")"
[ "$(grep -c '^[57]  *[012]% ' "$scratch/out")" -eq 6 ] || fail "not six combinations: $(cat "$scratch/out")"
grep -q '█' "$scratch/out" || fail "no bars"

# Violations are counted for each setting, with a command that repeats one.
compared 1 --seeds 1..2 --vary systems.0.config.r=1,3 --set systems.0.config.w=3 --vary systems.0.config.w=1,3
grep -q '^reproduce  .* --set systems.0.config.r=1 --set systems.0.config.w=1' "$scratch/out" || fail "no way to repeat it: $(cat "$scratch/out")"

# A threshold.
compared 0 --seeds 1..2 --set systems.0.config.w=1 --set clients.0.in_flight=4 --find systems.0.config.r=1..5
grep -q 'r=[1-4]: violation of' "$scratch/out" || fail "no violation below the threshold: $(cat "$scratch/out")"
grep -q 'r=[2-5]: every claim holds' "$scratch/out" || fail "no value above the threshold: $(cat "$scratch/out")"
grep -q '^  reproduce  .* --set systems.0.config.r=[1-4]$' "$scratch/out" || fail "no way to repeat it: $(cat "$scratch/out")"

# Mistakes.
compared 2 --vary systems.0.nods=5,7
grep -q 'unknown field "nods", did you mean "nodes"?' "$scratch/err" || fail "$(cat "$scratch/err")"
compared 2 --vary systems.0.nodes=5,many
grep -q 'found "many", expected a number' "$scratch/err" || fail "$(cat "$scratch/err")"
compared 2 --vary systems.0.nodes=5,7 --measure clients.p99
grep -q 'did you mean "clients.p99-ms"?' "$scratch/err" || fail "$(cat "$scratch/err")"
compared 2 --measure clients.ok
compared 2 --vary systems.0.nodes=5,7 --svg "$scratch/none/x.svg"
