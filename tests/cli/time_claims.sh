#!/bin/sh
# The one rule for claims about time: stuck fails, slow does not, and a stated bound is exact. Faults do what the file says.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq
cd "$scratch"

# reports CODE FILTER SCENARIO [OPTION...]: the filter is true of the run's report.
reports() {
  code=$1
  filter=$2
  shift 2
  exits "$code" "$SIMULATE" run --json "$@"
  json_holds out "def claim(name): .claims[] | select(.name == name); $filter" || fail "$*: not $filter in $(cat out)"
}
digest() { "$SIMULATE" run --json "$@" | digest_in; }

# ---- Slow through settings, size and delays.
cat >election.json <<'END'
{"name": "election",
 "systems": [{"protocol": "raft", "nodes": 3, "config": {"election_timeout_min": "10s", "election_timeout_max": "20s"}}],
 "duration": "30s", "quiet": "30s"}
END
slow='claim("raft.leader-exists") | .status == "holds" and .slow_seconds > 10 and (.message | contains("election_timeout_m"))'
reports 0 "($slow) and .warnings[0].name == \"slow\"" election.json
reports 0 "$slow" election.json --set duration=2s --set quiet=2s
reports 1 '.violation == "raft.leader-exists" and .virtual_seconds < 30' election.json --set 'within={"raft.leader-exists": "9s"}'
reports 1 '.violation == "raft.leader-exists"' election.json --set 'within={"raft.leader-exists": "9s"}' --set duration=2s --set quiet=2s
reports 0 '.warnings == []' election.json --set 'within={"raft.leader-exists": "29s"}'
exits 0 "$SIMULATE" sweep election.json --seeds 1..5
says out 'slow in 5 seeds: raft.leader-exists took 1[0-9.]*s in seed'
cat >tail.json <<'END'
{"name": "tail", "systems": [{"protocol": "raft", "nodes": 5}], "clients": [{"count": 3, "think": "20ms"}],
 "network": {"latency": {"log-normal": {"median": "5ms", "sigma": 1.5}}, "fifo": true}, "duration": "20s"}
END
reports 0 'claim("raft.knows-leader").message | contains("held back")' tail.json
reports 1 '.violation == "raft.knows-leader"' tail.json --set 'within={"raft.knows-leader": "1s"}'
reports 0 '.not_checked | has("raft.knows-leader")' tail.json --set 'within={"raft.knows-leader": "1s"}' --set 'skip=["raft.knows-leader"]'
exits 2 "$SIMULATE" run tail.json --set 'skip=["raft.knows-leader"]' --set 'checks=["raft.knows-leader"]'
same_text "$(digest tail.json)" "$(digest tail.json --set 'checks=["raft.election-safety"]')" || fail "a copy has changed the run"

# ---- Stuck, though the run ends before the bound. Sites that are alike for a moment prove nothing.
cat >silent.json <<'END'
{"name": "silent", "systems": [{"protocol": "gossip", "nodes": 5, "config": {"rumours": false, "anti_entropy": "none"}}],
 "clients": [{"count": 3, "think": "100ms"}], "duration": "10s"}
END
reports 1 '.violation == "gossip.convergence" and .virtual_seconds == 10' silent.json
same_text "$(digest silent.json)" "$(digest silent.json --set quiet=0s)" || fail "a copy has changed the digest"
reports 0 'claim("gossip.convergence").status == "not-judged"' silent.json --set quiet=0s
exits 1 "$SIMULATE" sweep silent.json --seeds 1..20 --set duration=70s --set quiet=60s --set clients.0.keys=1 --out bugs
says out 'violation in 20 of 20'
says out 'differ in key 0'
bundle=$(find bugs -name '*.json' | head -n 1)
exits 1 "$SIMULATE" replay "$bundle"
exits 0 "$SIMULATE" shrink "$bundle" --out small.json
exits 1 "$SIMULATE" replay small.json
says out 'violation of gossip.convergence'

# ---- Patience.
recovery=$FAULTLINE_SOURCE_DIR/tests/recovery
reports 0 'claim("raft.keeps-up").slow_seconds > 100' "$recovery/recovers/catching-up.json" --seed 3
reports 1 'claim("raft.keeps-up").message | contains("strict")' "$recovery/recovers/catching-up.json" --strict
# A stored scenario may name the rule of release 0.4.
reports 0 'claim("raft.keeps-up").slow_seconds > 100' "$recovery/recovers/catching-up.json" --seed 3 --set liveness=scaled
exits 1 "$SIMULATE" run "$recovery/stuck/follower-stuck.json" --bundle stuck.json
exits 1 "$SIMULATE" replay stuck.json
reports 1 '.violation == "raft.keeps-up"' "$recovery/stuck/follower-stuck.json" --set duration=9s --set quiet=500ms
reports 0 'claim("raft.steady-leader") | .status == "not-judged" and (.message | contains("5 %"))' \
  "$recovery/stuck/follower-stuck.json" --set systems.0.mutant=
reports 0 'claim("gossip.convergence").message | contains("cannot reach")' silent.json --set 'systems.0.config={}' \
  --set 'faults=[{"at": "1s", "for": "forever", "partition": "n1"}]'

# ---- Faults.
cat >start.json <<'END'
{"name": "start", "systems": [{"protocol": "election", "nodes": 3}], "skip": ["election.largest-wins"],
 "faults": [{"at": "0s", "for": "1ns", "partition": "n1"}], "duration": "4s"}
END
spared='.not_checked | has("the messages that nodes send when they start")'
reports 0 "($spared) and .messages.cut == 0" start.json
reports 0 "($spared | not) and .messages.cut > 0" start.json --set faults.0.at=before-start
exits 0 "$SIMULATE" sweep start.json --seeds 1..2
says out '"at": "before-start"'
cat >down.json <<'END'
{"name": "down", "systems": [{"protocol": "raft", "nodes": 3}], "clients": [{"think": "50ms"}],
 "faults": [{"at": "500ms", "for": "1h", "crash": ["n1", "n2"]}], "duration": "6s"}
END
reports 0 '.not_checked | keys[0] | startswith("the rest of a crash")' down.json
reports 0 '.not_checked | has("the rest of a crash for 2s")' down.json --set 'faults=[]' \
  --set 'nemesis={"every": "1s", "mix": [{"at": "2s", "for": "2s", "crash": "n1"}]}'
reports 1 'claim("raft.leader-exists").message | contains("n1 (down), n2 (down)")' down.json --set faults.0.for=forever
reports 0 '.not_checked == {} and (.faults | length) == 1' down.json --set faults.0.for=forever --set faults.0.crash=n1
exits 2 "$SIMULATE" run down.json --set faults.0.for=forever --set core=majority
exits 2 "$SIMULATE" run down.json --set faults.0.for=always
says err 'a duration .* or "forever"'

# ---- The report names the cause, and its counts add up.
cat >breaker.json <<'END'
{"name": "breaker",
 "systems": [{"name": "api", "protocol": "service", "nodes": 1, "config": {"calls": "db", "breaker": true}},
             {"name": "db", "protocol": "service", "nodes": 1}],
 "clients": [{"interval": "20ms"}], "faults": [{"at": "3s", "for": "10s", "crash": "db"}], "duration": "40s"}
END
exits 0 "$SIMULATE" run breaker.json
says out 'breakers api-1 to db: open at 8.*breaker_open_for of api is 60s'
exits 0 "$SIMULATE" run breaker.json --set duration=80s --verbose
says out 'open at 8[0-9.]*s, half-open at 68[0-9.]*s, closed at 68'
exits 1 "$SIMULATE" run breaker.json --set 'within={"api.goodput-recovers": "5s"}'
says out 'its breaker for db is open since 8[0-9.]*s, and breaker_open_for is 60s'
for scenario in raft/partition gossip/nemesis dynamo/nemesis; do
  reports 0 '.messages | .sent + .duplicated == .delivered + .lost + .cut + .to_down + .corrupt + .in_flight' "$scenario"
done
