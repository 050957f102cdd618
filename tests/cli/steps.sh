#!/bin/sh
# Clients with steps: their operations, the claim clients.steps, and what a scenario must not say.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

# scenario SYSTEMS STEPS [MEMBERS]: writes s.json, with one client.
scenario() { printf '{"name": "s", "systems": [%s], "clients": [{"steps": [%s]}], "duration": "12s"%s}' "$1" "$2" "${3:+, $3}" >s.json; }
three() { printf '{"protocol": "%s", "nodes": 3, "config": {%s}}' "$1" "${2:-}"; }
ran() {
  code=$1
  shift
  exits "$code" "$SIMULATE" run s.json --verbose "$@"
}
holds() {
  ran 0 "$@"
  says out 'holds clients.steps'
}
refused() {
  pattern=$1
  shift
  ran 2 "$@"
  says err "$pattern"
}

# ---- expectations
put='{"at": "3s", "to": "n2", "f": "put", "key": 0, "value": "1"}'
get='{"f": "get", "key": 0, "expect": "1"}'
all="$put, $get, $put"', {"f": "cas", "key": 0, "old": "2", "value": "3", "expect": false},
  {"f": "cas", "key": 0, "old": "1", "value": "2", "expect": true}, {"f": "append", "key": 0, "value": "2"},
  {"f": "get", "key": 0, "expect": "22"}, {"f": "delete", "key": 0, "expect_outcome": "ok"}, {"f": "get", "key": 0, "expect": null}'
scenario "$(three raft)" "$all"
exits 0 "$SIMULATE" run s.json --verify
holds
says out 'operations 9 ok, 0 failed, 0 unknown'
says out 'holds raft.linearizable-kv'
says out 'c1 get key 0: "22", as expected'
exits 0 "$SIMULATE" sweep s.json --seeds 1..10 --jobs 1 --set 'swarm={}' --set 'maybe={}'
wrong='clients.0.steps.1.expect=null'
ran 1 --set "$wrong" --bundle b.json
says out 'step 2 of c1 (get key 0) expected null, but got "1"'
exits 1 "$SIMULATE" replay b.json
says out 'step 2 of c1'
ran 0 --set "$wrong" --set 'skip=["clients.steps"]'
ran 1 --set "$wrong" --set 'checks=["clients.steps"]'
ran 1 --set "$wrong" --set 'checks=["raft.election-safety"]'
ran 1 --set 'clients.0.steps.7.expect_outcome=unknown'
says out 'expected no answer, but got success'

# ---- steps that were not decided
ran 3 --set 'clients.0.steps.8.at=20s'
says out 'step 9 of c1 (get key 0) never began'
exits 3 "$SIMULATE" sweep s.json --seeds 1..2 --jobs 1 --set 'clients.0.steps.8.at=20s'
ran 3 --set 'clients.0.steps.8.at=11999ms'
says out 'has no result: the run ended first'
scenario "$(three raft)" "$put, $get"', {"at": "5s", "f": "get", "key": 1}' '"faults": [{"at": "3001ms", "for": "1s", "crash": "c1"}]'
ran 3
says out 'step 2 of c1 (get key 0) never began: its client crashed'
says out 'c1 get key 1: null'

# ---- a client stays with its server, and shrinking keeps the fault that matters
scenario "$(three gossip)" "$put"', {"at": "5s", "to": "n1", "f": "get", "key": 0, "expect": "1"}'
holds
ran 1 --set 'faults=[{"at": "1s", "for": "1s", "pause": "n3"}, {"at": "4s", "for": "4s", "crash": "n1"}]' --set quiet=2s --bundle b.json
says out 'but got no answer'
# Its threads share the steps. A race between them shows only in some tries.
for _ in $(seq 10); do exits 0 "$SIMULATE" shrink b.json --out small.json; done
exits 1 "$SIMULATE" replay small.json --verbose
says out 'crash n1.*but got no answer'
no_match 'pause n3' out || fail "shrink has kept a fault that does not matter"

# ---- until its first step, a client changes nothing for the others; then it may write their values
random='{"count": 2, "keys": 1, "unique_values": false, "think": "50ms"}'
scenario "$(three raft)" "$put"
ran 0 --set "clients=[$random]" --history without.jsonl
holds --set "clients=[$random, {\"steps\": [$put, $put]}]" --history with.jsonl
says out 'holds raft.linearizable-kv'
same_text "$(sed -n 2,100p with.jsonl)" "$(sed -n 2,100p without.jsonl)" || fail "a waiting client has changed the run"

# ---- CRDTs. merges TYPE FIRST LEFT RIGHT RESULT: n1 and n2 edit during a partition, and every message arrives twice
merges() {
  scenario "$(three "crdt-$1" '"edit_interval": "0s"')" \
    "{$2}, {\"at\": \"2s\", \"to\": \"n1\", $3}, {\"to\": \"n2\", $4}, {\"at\": \"8s\", \"to\": \"n3\", \"f\": \"read\", \"expect\": $5}" \
    '"network": {"duplicate": "100%"}, "faults": [{"at": "1500ms", "for": "1s", "partition": "n1", "against": ["n2", "n3"]}]'
  for style in state op delta; do holds --set "systems.0.config.style=$style"; done
}
add='"f": "add", "value"'
write='"f": "write", "value"'
merges g-counter "$add: 1" "$add: 2" "$add: 2" 5
refused 'expected from 0 to' --set clients.0.steps.0.value=-1
merges pn-counter "$add: 1" "$add: -5" "$add: 2" -2
merges lww-register "$write: \"a\"" "$write: \"c\"" "$write: \"b\"" '"b"'
merges mv-register "$write: \"a\"" "$write: \"c\"" "$write: \"b\"" '["c", "b"]'
merges g-set "$add: \"x\"" "$add: \"x\"" "$add: \"y\"" '["y", "x"]'
merges 2p-set "$add: \"x\"" "$add: \"x\"" '"f": "remove", "value": "x"' '[]'
merges or-set "$add: \"x\"" "$add: \"x\"" '"f": "remove", "value": "x"' '["x"]'
ran 1 --set 'faults=[]' --set clients.0.steps.2.at=3s
says out 'expected \["x"\], but got \[\]'
merges or-map '"f": "put", "key": "k", "value": "a"' '"f": "put", "key": "k", "value": "b"' '"f": "delete", "key": "k"' '{"k": ["b"]}'
merges text '"f": "insert", "position": 0, "value": "abc"' '"f": "insert", "position": 3, "value": "d"' \
  '"f": "erase", "position": 0, "count": 2' '"cd"'
refused 'only ASCII' --set clients.0.steps.0.value=ä
refused '"steps" is missing' --set 'clients=[{}]'

# ---- a saga that its last service refuses
service() { printf '{"name": "%s", "protocol": "saga-service", "nodes": 1, "config": {"balance": %s}}' "$1" "$2"; }
scenario "{\"protocol\": \"saga\", \"nodes\": 1}, $(service stock 5), $(service payment 5), $(service shipping 3)" \
  '{"f": "order", "amount": 5, "expect": "refused"}, {"f": "order", "amount": 3, "expect": "approved"}'
holds
says out 'reached saga.compensated'
refused 'did you mean "refused"' --set clients.0.steps.0.expect=refuse

# ---- services
scenario "$(three service '"endpoints": [{"name": "good"}, {"name": "bad", "failures": "100%"}]')" \
  '{"f": "call", "endpoint": "good", "expect": "ok"}, {"to": "n3", "f": "call", "endpoint": "bad", "expect": "failed"}'
holds
refused 'did you mean "good"' --set clients.0.steps.0.endpoint=god

keyed='{"f": "call", "key": "a", "expect": "ok"}'
exits 0 "$SIMULATE" run services/duplicates-with-keys --set 'requires=[]' --set 'faults=[]' --set 'network={}' \
  --set "clients=[{\"steps\": [$keyed, $keyed, "'{"f": "call", "key": "a", "payload": 1, "expect": "mismatch"}]}]'

# ---- mistakes
scenario "$(three raft)" "$put, $get"
refused 'steps/0/f.*did you mean "put"' --set clients.0.steps.0.f=putt
refused 'steps/0/to.*no node "c1"' --set clients.0.steps.0.to=c1
refused 'steps/0/value.*expected a string' --set clients.0.steps.0.value=1
refused 'put has no result' --set clients.0.steps.0.expect=ok
refused 'unknown field "value"' --set clients.0.steps.1.value=x
refused '"key" is missing' --set 'clients.0.steps.1={"f": "get"}'
refused 'before the previous step' --set clients.0.steps.1.at=1s
refused 'think.*no effect beside "steps"' --set clients.0.think=1s
refused 'those of one client' --set clients.0.count=2
refused 'expected a list of steps' --set 'clients.0.steps=[]'
scenario "$(three raft)" "$(yes "$get," | head -n 10000) $get"
refused 'at most 10000'
exits 0 "$SIMULATE" describe raft --verbose
says out '{"f":"cas","key":0,"old":"0","value":"1"}'

# ---- the other stores
for protocol in gossip paxos chain primary-backup isr hash-ring ranges; do
  scenario "$(three "$protocol")" "$all"
  holds
done
for protocol in quorum dynamo; do
  scenario "$(three "$protocol")" "$put, $get"
  holds
  refused 'unknown function "append"' --set clients.0.steps.0.f=append
done
refused 'cart of dynamo takes no steps; these do: kv' --set clients.0.workload=cart
