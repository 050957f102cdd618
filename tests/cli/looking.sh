#!/bin/sh
# A bundle can be looked into: nodes at any moment, and what led to an event. What is shown is what the trace has.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

bundle=$scratch/bug.json
sound=$scratch/sound.json

# looked WANTED ARGUMENTS...: replays with these arguments and wants that exit code; nothing printed is wider than 80 columns.
looked() {
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" replay "$@"
  [ "$wanted" -ne 0 ] || [ ! -s "$scratch/err" ] || fail "replay $* complains: $(cat "$scratch/err")"
  case " $* " in
    *" --json "*) ;;
    *) [ "$wanted" -ge 2 ] && [ ! -s "$scratch/out" ] || no_match -E '^.{81}' "$scratch/out" || fail "replay $* prints a line of more than 80 columns" ;;
  esac
}

# complains WORD: the last look said so on stderr, and nothing on stdout.
complains() {
  says_line err "$1"
  [ ! -s "$scratch/out" ] || fail "a refused look printed: $(cat "$scratch/out")"
}

# number FIELD: that field of the last --json, at the top level, where it stands first.
number() {
  sed -n "s/^{[^[]*\"$1\":\([0-9]*\)[,}].*/\1/p" "$scratch/out"
}

seed=1
while :; do
  status=0
  "$SIMULATE" run scenarios/mutants/raft-votes-not-voters.json --seed "$seed" --bundle "$bundle" --trace "$scratch/trace" \
    --json >"$scratch/report" || status=$?
  [ "$status" -eq 1 ] && break
  seed=$((seed + 1))
  [ "$seed" -le 20 ] || fail "no seed up to 20 violates a claim"
done
"$SIMULATE" run scenarios/raft/partition.json --seed 3 --set duration=4s --set quiet=0s --set 'faults=[]' --bundle "$sound" >"$scratch/report.sound"
last=$(tail -n 1 "$scratch/trace" | sed 's/^{"event":\([0-9]*\).*/\1/')
violator=$(sed -n 's/.*"status":"violated"[^}]*"node":"\([a-z0-9]*\)".*/\1/p' "$scratch/report")

# All nodes at the end, and at a time: the event named is the last in the trace up to then.
looked 0 "$bundle" --until violation
says_line out "^the end of the run: violation of raft.election-safety$"
[ "$(grep -c '^[nc][1-5]  *[sc]' "$scratch/out")" -eq 7 ] || fail "not every node is there: $(cat "$scratch/out")"
looked 0 "$bundle" --until 1.5s --json
[ "$(number t)" -eq 1500000000 ] || fail "the moment is $(number t)"
newest=$(awk -F'[:,]' '/"kind":"(start|deliver|timer|sync|fault)"/ { match($0, /"t":[0-9]*/); if (substr($0, RSTART + 4, RLENGTH - 4) + 0 <= 1500000000) e = $2 } END { print e }' "$scratch/trace")
same_text "$(number event)" "$newest" || fail "the last event until 1.5s is $(number event), of the trace $newest"
looked 0 "$bundle" --until "$newest" --json
same_text "$(number event)" "$newest" || fail "event $newest became $(number event)"

# Commas, as reports write numbers.
looked 0 "$bundle" --until 1,000 --json
[ "$(number event)" -eq 1000 ] || fail "event 1,000 became $(number event)"

# Beyond the end is the end, and says so.
for when in 99s 999999999; do
  looked 0 "$bundle" --until "$when"
  says_line out "^$when would be after it$"
  says_line out "^the end of the run: violation"
  looked 0 "$bundle" --until "$when" --json
  same_text "$(number event)" "$last" || fail "the end is event $(number event), of the trace $last"
done
looked 0 "$sound" --until 4s
says_line out "^the end of the run$"
no_match "would be after" "$scratch/out" || fail "the end counts as after the end"

# One node: its role, state, disk and timers, and what its last event changed.
looked 0 "$bundle" --show "$violator"
says_line out "^$violator  up, leader of store"
says_line out "^  state/role  *candidate -> leader"
says_line out "^  role  *leader"
says_line out "^disk  *[0-9]* writes"
says_line out "^  HeartbeatTimeout  due at"
says_line out "^    log  [0-9]* records, 1 to"
says_line out "^      \.\.\. [0-9]* more"
looked 0 "$bundle" --show "$violator" --json
says_line out '"role":"leader","status":"up","state":{"term":'
says_line out '"last_event":{"event":'"$last"',"cause":'
says_line out '{"path":"/state/role","before":"candidate","after":"leader"}'
looked 0 "$bundle" --show n1 --show c1 --show n1 --until 2s
[ "$(grep -c '^[nc]1  up' "$scratch/out")" -eq 2 ] || fail "two nodes were asked for: $(cat "$scratch/out")"
looked 0 "$bundle" --show n5 --until 1
says_line out "^last event none yet"
says_line out "^disk  *never written"

# A node that is down has a state, and no timers.
crash=$(sed -n 's/^{"event":\([0-9]*\),.*"kind":"fault","text":"crash \(n[0-9]\)[ "].*/\1 \2/p' "$scratch/trace" | head -n 1)
looked 0 "$bundle" --until "${crash% *}" --show "${crash#* }"
says_line out "^${crash#* }  down"
says_line out "^state, lost in the crash"
says_line out "^timers  *none"
says_line out "^  status  *up -> down"

# A time that a report shows means every event that it shows at that time.
"$SIMULATE" run scenarios/mutants/raft-commit-old-term.json --seed 55 --bundle "$scratch/rounded.json" >"$scratch/report" || true
shown=$(sed -n 's/^ *at \([0-9.]*s\), event .*/\1/p' "$scratch/report")
looked 0 "$scratch/rounded.json" --until violation
sed -n 2p "$scratch/out" >"$scratch/moment"
looked 0 "$scratch/rounded.json" --until "$shown"
no_match "would be after it" "$scratch/out" || fail "--until $shown is no time of this run"
sed -n 2p "$scratch/out" | same_bytes - "$scratch/moment" || fail "--until $shown is another moment than $(cat "$scratch/moment"): $(sed -n 2p "$scratch/out")"

# What led to the violation: each event caused by the one before it, as in the trace, and the last is the violation.
looked 0 "$bundle" --follow violation --json --hops 50
grep -o '{"event":[0-9]*,\("cause":[0-9]*,\)\{0,1\}"t":[0-9]*,"kind":"\(start\|deliver\|timer\|sync\|fault\)"' "$scratch/out" >"$scratch/chain"
[ "$(wc -l <"$scratch/chain")" -ge 5 ] || fail "only $(wc -l <"$scratch/chain") events led to the violation"
[ "$(wc -l <"$scratch/chain")" -le 50 ] || fail "--hops 50 gives more"
previous=
while read -r line; do
  grep -qF -e "$line" "$scratch/trace" || fail "the trace has no event $line"
  cause=$(printf '%s\n' "$line" | sed -n 's/.*"cause":\([0-9]*\).*/\1/p')
  [ -z "$previous" ] || [ "$cause" = "$previous" ] || fail "event $line does not follow from $previous"
  previous=$(printf '%s\n' "$line" | sed 's/{"event":\([0-9]*\).*/\1/')
done <"$scratch/chain"
same_text "$previous" "$last" || fail "the past of the violation ends at $previous, the trace at $last"

grep -q '"decisive":\[[0-9]' "$scratch/out" || fail "--json has no decisive event"

# A violation that was noticed far from where it became likely: told is what led to the decisive event, not what the client did that
# noticed.
"$SIMULATE" run scenarios/mutants/paxos-ballot-reused.json --seed 2 --bundle "$scratch/far.json" >/dev/null || true
looked 0 "$scratch/far.json" --follow violation
says_line out "^decisive   event [0-9,]* at [0-9.]*s: crash n1 (leader) (the risk of failure$"
says_line out "^ *rises from 0 % to [0-9]* % if no other"
decisive=$(sed -n 's/^           event \([0-9,]*\) at [0-9.]*s: timer ElectionTimeout at n1.*/\1/p' "$scratch/out")
says_line out "^what led to event $decisive\$"

looked 0 "$bundle" --follow violation --hops 2
says_line out "^decisive   event [0-9,]* at [0-9.]*s: "
says_line out "^ *\.\.\. [0-9,]* earlier"
says_line out "^ .* $violator *Vote term [0-9]*, granted true"
says_line out "from n[0-9], sent at [0-9.]*s in event [0-9,]*"
says_line out "role goes from candidate to leader"
[ "$(grep -c '^ *[0-9,]*  *[0-9.]*s  ' "$scratch/out")" -eq 2 ] || fail "--hops 2 shows $(cat "$scratch/out")"
looked 0 "$bundle" --follow 1 --hops 5
says_line out "^ *1  *0.000000s  n1 *starts"
no_match earlier "$scratch/out" || fail "something is earlier than the first event"
looked 0 "$bundle" --follow "${crash% *}"
says_line out "  crash ${crash#* }"
says_line out "${crash#* }: status goes from up to down"

# What cannot be looked at.
looked 2 "$bundle" --until soon
complains '--until: found "soon", expected a time as "4.2s", the number of an event, or "violation"'
looked 2 "$bundle" --until 4.2
complains "expected a time"
looked 2 "$bundle" --until 0
complains "events count from 1"
looked 2 "$bundle" --follow voilation
complains 'did you mean "violation"'
looked 2 "$bundle" --follow 999999999
complains "the run ends at .*, with event"
looked 2 "$bundle" --show n4 --show n44
complains 'unknown node "n44", did you mean "n4"'
looked 2 "$sound" --follow violation
complains "the run violates no claim"
looked 2 "$sound" --until violation
complains "the run violates no claim"

# A bundle of another run is not looked into.
sed 's/"digest":"[0-9a-f]*"/"digest":"0123456789abcdef"/' "$bundle" >"$scratch/tampered.json"
looked 4 "$scratch/tampered.json" --show n1
complains "the bundle's 0123456789abcdef"
looked 4 "$scratch/tampered.json" --follow violation
complains "the bundle's 0123456789abcdef"
