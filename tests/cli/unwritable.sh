#!/bin/sh
# Whatever cannot be written costs nothing else: the place is looked at before the work, the report comes all the same, and nothing
# half-written is left behind.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

partition=scenarios/raft/partition.json
bug=scenarios/mutants/raft-votes-not-voters.json

quick() {
  "$SIMULATE" run "$partition" --seed 4 --set duration=1s --set 'faults=[]' "$@"
}

nothing_left() {
  left=$(find "$scratch" -name '*.part*')
  [ -z "$left" ] || fail "$1 leaves $left"
}

# A symbolic link stays one, and its target has the new text; an existing file keeps its mode.
mkdir "$scratch/there"
echo old >"$scratch/there/real.json"
chmod 640 "$scratch/there/real.json"
ln -s there/real.json "$scratch/link.json"
ln -s there/new.json "$scratch/dangling.json"
quick --bundle "$scratch/link.json" --trace "$scratch/dangling.json" >"$scratch/out"
[ -L "$scratch/link.json" ] && [ -L "$scratch/dangling.json" ] || fail "a symbolic link was replaced"
grep -q '"kind":"bundle"' "$scratch/there/real.json" || fail "the target of a link was not written"
grep -q '"kind":"trace"' "$scratch/there/new.json" || fail "the target of a dangling link was not written"
[ "$(stat -c %a "$scratch/there/real.json")" = 640 ] || fail "a file lost its mode"
ln -s loop.json "$scratch/loop.json"
status=0
quick --bundle "$scratch/loop.json" >"$scratch/out" 2>"$scratch/err" || status=$?
[ "$status" -eq 2 ] && grep -q 'loop.json: cannot write it' "$scratch/err" || fail "a loop of links: exit $status"

# The place is looked at before the run: nothing is run for nothing.
status=0
quick --bundle "$scratch/nowhere/bug.json" >"$scratch/out" 2>"$scratch/err" || status=$?
[ "$status" -eq 2 ] && [ ! -s "$scratch/out" ] || fail "a bundle that cannot be written: exit $status, $(cat "$scratch/out")"
status=0
echo in the way >"$scratch/file"
"$SIMULATE" sweep "$bug" --seeds 1..20 --out "$scratch/file" >"$scratch/out" 2>"$scratch/err" || status=$?
[ "$status" -eq 2 ] && [ ! -s "$scratch/out" ] || fail "a sweep into a file: exit $status"

# A disk that is full later costs the file and not the report. A limit on the size of files stands for it.
status=0
(ulimit -f 1 && quick --trace "$scratch/large.jsonl") 2>"$scratch/err" | cat >"$scratch/out" || status=$?
grep -q '^verdict ' "$scratch/out" || fail "the report is lost with the trace"
grep -q 'large.jsonl: cannot write it: File too large' "$scratch/err" || fail "a full disk is not named: $(cat "$scratch/err")"
[ ! -e "$scratch/large.jsonl" ] || fail "half a trace is there"
nothing_left "a full disk"
if [ -c /dev/full ]; then
  status=0
  quick --bundle /dev/full >"$scratch/out" 2>"$scratch/err" || status=$?
  [ "$status" -eq 2 ] && grep -q '^verdict ' "$scratch/out" || fail "a bundle on a full disk: exit $status"
  status=0
  quick >/dev/full 2>"$scratch/err" || status=$?
  [ "$status" -eq 2 ] && grep -q 'standard output: cannot write it: No space left' "$scratch/err" || fail "a report on a full disk: exit $status"
fi
# The limit leaves room for the memory that libomp shares, so the bundles are made larger than that.
long="description=long $(printf '%09000d' 0)"
status=0
(ulimit -f 4 && "$SIMULATE" sweep "$bug" --seeds 1..20 --stop-after 1 --set "$long" --out "$scratch/bugs") 2>&1 | cat >"$scratch/out" || status=$?
grep -q '^verdict  *violation' "$scratch/out" || fail "a sweep's report is lost with its bundles: $(cat "$scratch/out")"
grep -q 'bugs/.*: cannot write it' "$scratch/out" || fail "a bundle of a sweep that cannot be written is not named"
nothing_left "a sweep on a full disk"
status=0
"$SIMULATE" run "$bug" --set "$long" --bundle "$scratch/bug.json" >"$scratch/out" || status=$?
[ "$status" -eq 1 ] || fail "the mutant does not run: exit $status"
status=0
(ulimit -f 4 && "$SIMULATE" shrink "$scratch/bug.json" --runs 300) 2>&1 | cat >"$scratch/out" || status=$?
grep -q '^shrunk ' "$scratch/out" && grep -q 'bug.min.json: cannot write it' "$scratch/out" || fail "shrink on a full disk: $(cat "$scratch/out")"
no_match '^reproduce ' "$scratch/out" || fail "shrink suggests to replay a bundle that is not there"
nothing_left "shrink on a full disk"

# Ctrl-C and TERM leave nothing behind. The run would take minutes.
for signal in INT TERM; do
  # A shell starts what is in the background with SIGINT ignored.
  env --default-signal=INT "$SIMULATE" run "$partition" --set duration=10h --trace "$scratch/long.jsonl" >"$scratch/out" 2>&1 &
  run=$!
  while kill -0 "$run" 2>/dev/null && [ -z "$(find "$scratch" -name '*.part*' -size +0)" ]; do :; done
  kill -s "$signal" "$run"
  status=0
  wait "$run" || status=$?
  [ "$status" -gt 128 ] || fail "$signal: exit $status"
  nothing_left "$signal"
done

# Commands that are suggested are quoted for a shell.
status=0
"$SIMULATE" run "$bug" --seed 1 --bundle "$scratch/it's a bug.json" >"$scratch/out" || status=$?
[ "$status" -eq 1 ] || fail "the mutant does not run: exit $status"
command=$(sed -n 's/^ *\(.* replay .*\)$/\1/p' "$scratch/out")
status=0
eval "$command" >"$scratch/again" || status=$?
[ "$status" -eq 1 ] && grep -q 'the digest is the bundle' "$scratch/again" || fail "this does not run in a shell: $command"
