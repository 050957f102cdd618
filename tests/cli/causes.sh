#!/bin/sh
# One bug of a real program is one cause, and two bugs are two, for `sweep` and for `shrink`.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc jq python3
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR"/tests/causes/servers/* .
for program in two-reasons masked; do cc -w -o "$program" "$program.c"; done

has_causes() { # SCENARIO SEEDS CAUSE...
  exits 1 "$SIMULATE" sweep "$1" --seeds "$2" --allow /bin/sh --json
  shift 2
  found=$(jq -r '.groups[].cause' out | LC_ALL=C sort)
  [ "$found" = "$(printf '%s\n' "$@")" ] || fail "the causes are: $found"
}
exited='NODE exited with code 1'
has_causes two-bugs.json 1..6 "$exited: cannot reach db:N" "$exited: wrong checksum in segment N"
has_causes one-bug.json 1..4 "$exited: order N has no customer"
has_causes two-reasons.json 1..8 "$exited: the epoch is older than the snapshot" "$exited: the journal has no header"
has_causes masked.json 1..20 "$exited: the id is empty" "$exited: too many starts"

exits 1 "$SIMULATE" run shrink-uuid.json --allow /bin/sh --bundle long.json
exits 0 "$SIMULATE" shrink long.json --allow /bin/sh --out short.json
says out 'before [0-9]* events, 8 faults.* after [0-9]* events, 2 faults'

# The error is in neither end of the log, and some seeds have another one before it.
cat >probe.py <<'END'
[ "$(od -An -N1 -tu1 /dev/urandom)" -lt 128 ] || echo "ERROR unknown user"
sleep 1; seq 500; echo "ERROR bad checksum"; seq 500; echo "fatal: exiting"
exit 1
END
scenario 1 '"command": "sh probe.py"' '"duration": "30s", "quiet": "25s"'
has_causes s.json 1..6 "$exited: bad checksum"
scenario 1 '"command": "sh probe.py", "on_exit": "restart"' '"duration": "30s", "quiet": "25s"'
has_causes s.json 1..2 "NODE still ends and is restarted: it exited with code 1: bad checksum"

# A signal leaves no log, but a stack.
cc -g -w -o ledger "$FAULTLINE_SOURCE_DIR/tests/causes/programs/ledger.c"
crashes() { # BUG CAUSE
  scenario 1 "\"command\": \"./ledger $1 \$((\$(od -An -N1 -tu1 /dev/urandom) + 2))\""
  jq '.systems[0].config.files = ["ledger"]' s.json >crash.json
  has_causes crash.json 1..4 "NODE has crashed: ledger was ended by signal $2"
}
crashes null-read '11 (Segmentation fault) in balance_of, called by main'
crashes null-write '11 (Segmentation fault) in clear, called by main'
crashes recursion '11 (Segmentation fault) in the recursion of descend, visit'
crashes overdrawn '6 (Aborted): assertion failed: `amount <= from->balance` in withdraw, called by main'

# A Maelstrom node.
cat >node <<'END'
#!/bin/sh
read -r _
if [ "$(od -An -N1 -tu1 /dev/urandom)" -lt 128 ]; then echo "error: no term in $$" >&2; else echo "error: no log in $$" >&2; fi
seq 100 >&2
exit 1
END
chmod +x node
echo '{"name": "m", "duration": "2s", "systems": [{"protocol": "maelstrom", "nodes": 2, "config": {"bin": "./node"}}]}' >m.json
exits 1 "$SIMULATE" sweep m.json --seeds 1..8 --allow ./node --json
[ "$(jq -c '[.groups[].cause] | sort' out)" = "[\"$exited: no log in N\",\"$exited: no term in N\"]" ] || fail "$(jq .groups out)"
finish
