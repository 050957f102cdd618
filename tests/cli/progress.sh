#!/bin/sh
# Work that takes long says so on a terminal, and only there.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

command -v script >/dev/null 2>&1 || { echo "SKIPPED: no script here"; exit 77; }

# shows WORD: waits until the terminal does, or until the command has ended.
shows() {
  until grep -q -a -e "$1" "$scratch/terminal"; do
    kill -0 "$shown" 2>/dev/null || fail "the terminal never shows \"$1\": $(cat "$scratch/terminal")"
  done
}

on_terminal() {
  : >"$scratch/terminal"
  script -q -f -e -c "$1" "$scratch/terminal" >/dev/null 2>&1 </dev/null &
  shown=$!
}

# A history of which the end is not there yet.
mkfifo "$scratch/history"
on_terminal "'$SIMULATE' check --color never '$scratch/history'"
exec 3>"$scratch/history"
shows 'judging .*, 1 s'
echo '{"process":1,"type":"invoke","f":"write","value":1}
{"process":1,"type":"ok","f":"write","value":1}' >&3
exec 3>&-
wait "$shown" || fail "check on a terminal: exit $?"
grep -q -a 'valid  .*1 operation' "$scratch/terminal" || fail "the verdict is missing: $(cat "$scratch/terminal")"

# A run of ten hours; one event of a large cluster alone takes long.
for what in duration=10h systems.0.nodes=20000; do
  on_terminal "exec '$SIMULATE' run scenarios/raft/partition.json --set $what"
  shows '% .* events a second, .* left'
  kill "$shown"
  wait "$shown" || true
done

# The search for decisive events, within a continuation that takes 20 s.
echo '{"name": "slow", "systems": [{"protocol": "buggy", "nodes": 1, "config": {"crash": "slow"}}], "duration": "1s"}' >"$scratch/slow.json"
on_terminal "exec '$SIMULATE' sweep '$scratch/slow.json' --seeds 2 --jobs 1 --load '$FAULTLINE_BUILD_DIR/tests/buggy.so'"
shows 'looking for decisive events: [0-9]* s'
kill "$shown"
wait "$shown" || true
