#!/bin/sh
# A report says what its run did not test: faults that were left out, claims that cannot fail, and clients that got nothing.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

wipe=tests/reported/scenarios/wipe-left-out.json

# exits CODE ARGUMENTS...
ends() { # CODE ARGUMENT...: its complaints count as output
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" "$@"
  cat "$scratch/err" >>"$scratch/out"
}
# A sentence may continue on the next line.
calm() { # CODE COMMAND ARGUMENTS...: three Raft servers without faults
  code=$1 command=$2
  shift 2
  ends "$code" "$command" "$wipe" --set 'faults=[]' "$@"
}

# Faults that were left out.
for form in --verbose --color=never; do
  ends 0 run "$wipe" "$form"
  says out 'faults 2.000s left out: crash with wipe of n2, because the atlas protects'
done
ends 0 run "$wipe" --json
says out '"faults":\[{"at_seconds":2,"what":"left out: crash with wipe of n2[^}]*"left_out":true,"reason":"the atlas'
only='checks=["raft.election-safety"]'
ends 0 run "$wipe" --set "$only" --set faults.0.crash=store
says out 'crash n[13], disk lost.*left out: crash with wipe of n[12] n[23],'
ends 0 run "$wipe" --set "$only" --set 'faults.0.crash={"role": "leader"}'
says out 'left out: crash with wipe of the leader, because the atlas'
ends 0 run "$wipe" --set "$only" --set 'faults.0.crash={"role": "leader"}' --set atlas=false
says out 'crash n. (leader), disk lost'
never_says out 'left out'
calm 0 run --set 'faults=[{"at": "1s", "for": "1s", "kill": "store", "shape": "rolling", "step": "3s"}]'
says out '7.000s left out: kill of n3, because its turn comes after faults stop'
calm 0 run --set 'faults=[{"every": "1000h", "kill": "n1"}]' --set 'nemesis={"every": "1000h", "mix": [{"kill": "n1"}]}' --verbose
says out 'left out: kill, because this seed draws no time.*left out: the nemesis, because'
ends 0 sweep "$wipe" --set "$only" --seeds 1..12
says out 'not checked.* some faults: left out in 7 seeds, first 1'

# Only a run without a quiet time leaves liveness open.
for quiet in 5s 100ms; do
  calm 0 run --set quiet=$quiet --json
  says out '"raft.leader-exists","kind":"eventually","status":"holds".*"clients.progress","kind":"eventually","status":"holds"'
  says out '"warnings":\[\]'
done
calm 0 run --set quiet=0s --json
for claim in raft.leader-exists clients.progress; do
  says out "\"$claim\",\"kind\":\"eventually\",\"status\":\"not-judged\",\"message\":\"the run has no quiet time\""
done
calm 0 run --set clients.0.until=4s
says out 'not checked.* clients.progress: no client asks in the quiet time'
calm 3 run --set quiet=0s --set 'checks=["raft.leader-exists"]'
calm 0 sweep --set quiet=0s --seeds 1..3
says out 'not checked.* raft.leader-exists, clients.progress: not judged in 3 seeds'
# The first leader comes after 150 to 300 ms, so only some of these runs have a history.
calm 3 sweep --set duration=230ms --seeds 1..20 --verbose
says out 'not judged raft.linearizable-kv history: in [0-9]* seeds*, holds in [0-9]'
# A bound of the protocol that --set has replaced does not apply.
calm 0 run --set 'within={"paxos.leader-exists": "1s"}'
calm 2 run --set 'within={"paxos.leader-exits": "1s"}'

sed 's/"duration": "10s"/"duration": "10s", "quiet": "0s", "checks": ["raft.leader-exists", "clients.progress"]/' "$wipe" >"$scratch/short.json"
ends 0 validate "$scratch/short.json"
says out 'warning: raft.leader-exists cannot fail: the run has no quiet time.*warning: clients.progress cannot fail'
ends 0 validate scenarios/*/*.json
# The seeds of three released mutants depend on clients that give up early, and `validate` says so.
grep -v '^scenarios/mutants/service-.*keeps the default "retry_after"' "$scratch/out" | grep warning && fail "a stock scenario has a warning"

# No operation succeeds: the servers never stand for election.
sleepy='systems.0.config={"election_timeout_min": "1h", "election_timeout_max": "2h"}'
calm 3 run --set "$sleepy" --set "$only"
says out 'verdict undecided: clients.succeed was not checked; 100.0% of requests failed; no operation of any client succeeded'
calm 3 run --set "$sleepy" --set "$only" --set 'faults=[{"at": "3s", "for": "1s", "kill": "n1"}]' --json
says out '"verdict":"undecided".*"warnings":\[{"name":"no-success"'
calm 3 sweep --set "$sleepy" --set "$only" --seeds 4..6
says out 'verdict undecided: no violation in 3 seeds; no operation of any client succeeded in 3 seeds, first 4'
calm 3 run --set 'faults=[{"at": "0s", "kill": "store"}]' --set quiet=0s
says out 'clients.succeed: no operation of any client succeeded'

# Messages stay unhandled: the clients' requests go to servers of another protocol.
cat >"$scratch/deaf.json" <<'END'
{"name": "deaf", "duration": "2s", "quiet": "0s", "clients": [{"think": "50ms"}], "skip": ["clients.progress"],
 "systems": [{"name": "front", "protocol": "service", "nodes": 1, "config": {"calls": "store"}},
             {"name": "store", "protocol": "raft", "nodes": 3}]}
END
ends 0 run "$scratch/deaf.json"
says out 'verdict every claim holds.*; [0-9]* messages were unhandled'
ends 0 sweep "$scratch/deaf.json" --seeds 1..2
says out 'verdict every claim holds in 2 seeds.*; messages were unhandled in 2 seeds, first 1'
ends 0 sweep "$scratch/deaf.json" --seeds 1..2 --json
says out '"warnings":\[{"name":"unhandled","message":"[^"]*","seeds":2,"first":1}'
