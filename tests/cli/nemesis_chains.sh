#!/bin/sh
# The ready-made nemesis: their classes of faults, chains, the busiest node, and faults that last.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"

echo '{"name": "t", "systems": [{"name": "db", "protocol": "raft", "nodes": 5}], "clients": [{"count": 2, "think": "100ms"}],
       "duration": "20s", "nemesis": "default"}' >t.json

# ran [OPTION...]: leaves the bundle in bundle.json, and the faults in faults.txt.
ran() {
  exits 0 "$SIMULATE" run t.json --bundle bundle.json --trace trace.jsonl "$@"
  jq -r 'select(.kind == "fault") | "\(.t) \(.text)"' trace.jsonl >faults.txt
}
scenario_is() { file_is bundle.json ".scenario | $1"; }
has() { scenario_is "any(.nemesis.mix[]; $1)"; }
lacks() { scenario_is "any(.nemesis.mix[]; $1) | not"; }
# time_of PATTERN: of the first such fault, in nanoseconds.
time_of() { sed -n "s/^\([0-9]*\) $1.*/\1/p" faults.txt | head -n 1; }

# ---- classes
ran
usual=$(jq .digest bundle.json)
for stored in '{}' '{"edition": 1}' '{"edition": 2}'; do
  ran --set "nemesis=$stored"
  same_text "$(jq .digest bundle.json)" "$usual" || fail "$stored is another nemesis"
done
has .then
has '.crash and .for == "forever"'
has '.partition and .for == "forever"'
scenario_is '.core == "tolerated"'
exits 0 "$SIMULATE" replay bundle.json
says out confirmed

ran --set 'nemesis.without=["power-loss", "crash-stop", "partition"]'
says out 'faults that the nemesis is without: power-loss, partition, crash-stop'
lacks '[.. | objects | .crash, .partition] | any'
has .kill
ran --set 'nemesis.only=["pause"]'
lacks '(.pause or .slow) | not'
ran --set nemesis.at=9s
[ "$(time_of '')" -ge 9000000000 ] || fail "a fault begins before 9s: $(cat faults.txt)"
exits 2 "$SIMULATE" run t.json --set 'nemesis.without=["power-los"]'
says err 'did you mean "power-loss"'
# Each of these would plan no fault.
for idle in null '{"edition": null}' '{"edition": 3}' '{"mix": null}' '{"every": "1s", "mix": []}' '{"until": "0s"}' '{"at": "15s"}' \
  '{"at": "15s", "every": "1s", "mix": [{"crash": "any"}]}' '{"every": "1s", "mix": [{"at": "16s", "crash": "any"}]}'; do
  exits 2 "$SIMULATE" run t.json --set "nemesis=$idle"
  says err /nemesis
done
exits 2 "$SIMULATE" run t.json --set 'nemesis.only=["twin"]'
says err 'it leaves no fault'

# ---- a chain
ran --set nemesis=none --set 'faults=[{"at": "2s", "for": "9s", "partition": {"role": "leader"}, "then": [
  {"crash": {"role": "leader"}, "when": {"becomes": "leader", "after": "5ms"}, "for": "1s", "ends_previous": true},
  {"pause": "same", "after_end": "30ms", "for": "1s"}]}]'
crashed=$(time_of crash)
same_text "$(time_of heal)" "$crashed" || fail "the crash has not ended the partition: $(cat faults.txt)"
[ "$(time_of pause)" = $((crashed + 1030000000)) ] || fail "the pause has not followed the restart: $(cat faults.txt)"
[ "$(sed -n -E 's/^[0-9]+ (crash|pause) (n[0-9]).*/\2/p' faults.txt | uniq | wc -l)" = 1 ] || fail "not the same node: $(cat faults.txt)"
[ "$(sed -n -E 's/^[0-9]+ (crash|cut off) (n[0-9]).*/\2/p' faults.txt | uniq | wc -l)" = 2 ] || fail "no successor: $(cat faults.txt)"
exits 2 "$SIMULATE" run t.json --set 'faults=[{"at": "2s", "crash": "n1", "then": [{"crash": "n2", "for": "forever"}]}]'
says err '/faults/0/then/0/for'
exits 2 "$SIMULATE" run t.json --set 'faults=[{"at": "2s", "clog": "n1", "flap": "1s", "then": [{"pause": "n2", "ends_previous": true}]}]'
says err 'it cannot end early'

# ---- the traffic shows each leader in turn
for seed in 1 2 3; do
  for role in leader busiest; do
    ran --seed "$seed" --set nemesis=none --set "faults=[{\"at\": \"2s\", \"for\": \"2s\", \"crash\": {\"role\": \"$role\"}},
                                                         {\"at\": \"8s\", \"for\": \"2s\", \"crash\": {\"role\": \"$role\"}}]"
    grep -o 'crash n[0-9]' faults.txt >"$role.txt"
  done
  same_bytes leader.txt busiest.txt || fail "seed $seed: the busiest node is not the leader"
done

# ---- lasting faults
ran --set 'systems.0.tolerates={"stopped": 0, "lasting_partitions": false}'
lacks '.for == "forever"'
says out 'crash-stop, lasting-partition'
# Without check_quorum, a leader that reaches only one follower keeps that from voting.
exits 1 "$SIMULATE" sweep t.json --seeds 1..1000 --stop-after 1 --set systems.0.config.check_quorum=false --out found
says out clients.progress
exits 0 "$SIMULATE" sweep t.json --seeds 1..100
