#!/bin/sh
# Claims about progress judge only requests that were made, could reach a server, and had time to finish. Each excuse has a
# control beside it: the same scenario with a real stall.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"

# holds SEEDS SCENARIO [OPTION...]: no seed violates a claim.
holds() {
  seeds=$1
  shift
  "$SIMULATE" sweep --jobs 1 --seeds "$seeds" "$@" >out 2>&1 || fail "$*: exit $?: $(cat out)"
}

# violates CLAIM SCENARIO [OPTION...]
violates() {
  claim=$1
  shift
  status=0
  "$SIMULATE" run "$@" >out 2>&1 || status=$?
  if [ "$status" -ne 1 ] || ! grep -q "violation of $claim" out; then fail "$*: exit $status, without $claim: $(cat out)"; fi
}

# not_judged WHY SCENARIO [OPTION...]: clients.progress says why it does not judge the run.
not_judged() {
  why=$1
  shift
  "$SIMULATE" run --json "$@" >out 2>&1 || [ $? -eq 3 ] || fail "$*: $(cat out)"
  grep -q "\"clients.progress\"[^}]*not.judged[^}]*$why" out || fail "$*: no \"$why\" in $(cat out)"
}

# ---- Requests that were made.
cat >rare.json <<'END'
{"name": "rare-client", "systems": [{"protocol": "serverless", "nodes": 2}],
 "clients": [{"workload": "events", "interval": "3s"}],
 "faults": [{"at": "10s", "for": "10s", "crash": "n1"}], "duration": "40s", "quiet": "20s"}
END
holds 1..200 rare.json
cat >store.json <<'END'
{"name": "store", "systems": [{"name": "store", "protocol": "raft", "nodes": 3}],
 "clients": [{"think": "6s", "reads": "100%"}],
 "faults": [{"at": "5s", "for": "2s", "crash": "store"}], "duration": "47s", "quiet": "40s", "checks": ["clients.progress"]}
END
holds 1..10 store.json
violates clients.progress store.json --set systems.0.mutant=noop-missing
# A client that has crashed has forgotten its request.
holds 1..10 store.json --set 'clients.0.rate={"7s": 0.001}' --set clients.0.think=7ms \
  --set 'faults=[{"at": "5s", "for": "2s", "crash": "store"}, {"at": "6s", "for": "500ms", "kill": "c1"}]'

# ---- Requests that could reach a server.
cat >gate.json <<'END'
{"name": "gate-closed",
 "systems": [{"name": "store", "protocol": "raft", "nodes": 3},
             {"name": "lb", "protocol": "balancer", "nodes": 1,
              "config": {"preset": "haproxy", "backends": "store", "check": "leader", "check_interval": "5s", "rise": 2}}],
 "clients": [{"through": "lb", "think": "100ms"}], "duration": "40s", "quiet": "20s"}
END
holds 1..10 gate.json
holds 1..3 gate.json --set systems.0.protocol=paxos
holds 1..3 balancer/patroni --set clients.0.think=50ms
"$SIMULATE" run gate.json >out
grep -q 'raft.clients-served: for the clients behind lb' out || fail "the report does not say what is left out: $(cat out)"
# The system as a whole still owes them answers, and the servers owe them to clients that ask directly.
violates clients.progress gate.json --set systems.1.config.rise=100
violates raft.clients-served gate.json --set systems.0.mutant=repeated-unanswered --set network='{"loss": "4%"}' \
  --set 'clients=[{"through": "lb", "think": "100ms"}, {"reads": "0%", "think": "20ms"}]'
# A request that is sent once may be lost, to a fault or to the network.
cat >plain.json <<'END'
{"name": "plain", "systems": [{"name": "store", "protocol": "quorum", "nodes": 3}],
 "clients": [{"workload": "register", "think": "50ms"}], "duration": "30s", "quiet": "20s"}
END
holds 1..3 plain.json --set clients.0.retry_after=2s --set network='{"loss": "2%"}'
holds 1..3 plain.json --set clients.0.retry_after=60s --set clients.0.give_up_after=60s \
  --set 'faults=[{"at": "8s", "for": "1s", "crash": "store"}]'
holds 1..3 plain.json --set clients.0.count=2 --set 'network={"links": [{"from": "c2", "to": "store", "loss": "100%"}]}'
# The broker has three partitions, and a client five keys.
cat >broker.json <<'END'
{"name": "broker", "systems": [{"protocol": "broker", "nodes": 3}], "clients": [{"think": "50ms"}], "duration": "20s"}
END
not_judged "asked for something that does not exist" broker.json --seed 10
holds 1..1 broker/batches --set systems.0.config.partitions=1 --set 'requires=[]'
holds 1..1 broker/batches --set clients.0.retry_after=60s --set clients.0.give_up_after=60s --set 'requires=[]'

# ---- Requests that had time to finish.
cat >slow.json <<'END'
{"name": "ten-second-function",
 "systems": [{"name": "fn", "protocol": "serverless", "nodes": 3, "config": {"duration": "10s", "timeout": "30s"}}],
 "clients": [{"count": 3, "retry_after": "60s", "give_up_after": "60s"}], "duration": "120s"}
END
holds 1..3 slow.json
cat >web.json <<'END'
{"name": "web",
 "systems": [{"protocol": "service", "nodes": 1, "config": {"workers": 100, "service_time": "3s", "service_distribution": "fixed"}}],
 "clients": [{"think": "100ms", "retry_after": "60s"}], "duration": "30s", "quiet": "15s", "checks": ["clients.progress"]}
END
not_judged "c1 gives up after 2s, and the fastest answer takes 3" web.json
not_judged "c1 gives up after 2s, and the fastest answer takes 2" web.json --set clients.0.retry_after=200ms \
  --set systems.0.config.service_time=1ms --set 'network={"latency": "1200ms"}'
cat >far.json <<'END'
{"name": "far", "systems": [{"name": "db", "protocol": "occ-store", "nodes": 3}], "clients": [{"think": "200ms"}],
 "network": {"links": [{"from": "c1", "to": "db", "latency": "1200ms"}]}, "duration": "20s", "quiet": "15s"}
END
not_judged "c1 gives up after 2s, and the fastest answer takes 2" far.json
excuses() { # OPTION...: clients-served accuses nobody, though it may have nothing to judge.
  "$SIMULATE" sweep --jobs 1 --seeds 1..3 plain.json --set 'checks=["quorum.clients-served"]' "$@" >out 2>&1 || [ $? -eq 3 ] ||
    fail "$*: $(cat out)"
}
excuses --set 'network={"latency": "400ms"}'
grep -q 'quorum.clients-served: not judged in 3 seeds' out || fail "a claim without anything to judge holds: $(cat out)"
excuses --set systems.0.fsync=1500ms
excuses --set systems.0.cost=20ms --set clients.0.count=40
exit 0
