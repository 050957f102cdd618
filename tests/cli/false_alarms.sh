#!/bin/sh
# Claims accuse no correct system whose scenario differs from the one that they were written for. Each such case has a control
# beside it: the same scenario with a real bug.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"

# holds SEEDS SCENARIO [OPTION...]: no seed violates a claim.
holds() {
  seeds=$1
  shift
  "$SIMULATE" sweep --jobs 1 --seeds "$seeds" "$@" --set 'requires=[]' >out 2>&1 || fail "$*: exit $?: $(cat out)"
}

# violates CLAIM SCENARIO [OPTION...]
violates() {
  claim=$1
  shift
  status=0
  "$SIMULATE" run "$@" >out 2>&1 || status=$?
  if [ "$status" -ne 1 ] || ! grep -q "violation of $claim" out; then fail "$*: exit $status, without $claim: $(cat out)"; fi
}

# ---- Writes that go on in the quiet time.
cat >gossip.json <<'END'
{"name": "busy-gossip",
 "systems": [{"name": "db", "protocol": "gossip", "nodes": 6, "config": {"certificate_active": "120s"}}],
 "network": {"latency": {"uniform": ["1ms", "5ms"]}},
 "clients": [{"count": 3, "keys": 20, "think": "100ms", "reads": "0%", "cas": false, "appends": false},
             {"count": 3, "keys": 20, "key_offset": 20, "think": "100ms", "reads": "0%", "cas": false, "appends": false}],
 "duration": "40s", "quiet": "35s", "checks": ["gossip.deletions-win", "gossip.convergence"]}
END
holds 1..2 gossip.json
# Sites that tell each other nothing are found out by the keys that nobody writes any more.
for claim in gossip.deletions-win gossip.convergence; do
  violates "$claim" gossip.json --set systems.0.config.rumours=false --set systems.0.config.anti_entropy=none \
    --set clients.1.operations=40 --set "checks=[\"$claim\"]"
done
cat >crdt.json <<'END'
{"name": "busy-crdt",
 "systems": [{"protocol": "crdt-pn-counter", "nodes": 4, "config": {"style": "op", "edit_until": "0s"}}],
 "network": {"latency": {"uniform": ["1ms", "30ms"]}}, "duration": "20s", "quiet": "17s", "checks": ["crdt-pn-counter.forgotten"]}
END
holds 1..2 crdt.json
holds 1..2 crdt.json --set systems.0.config.style=delta
holds 1..2 crdt.json --set 'faults=[{"at": "1s", "crash": "n1"}]' --set core=majority
violates crdt-pn-counter.forgotten crdt.json --set systems.0.config.style=delta --set systems.0.mutant=acks-ignored \
  --set systems.0.config.delta_buffer=10000 --strict

# ---- Polls of records that the history does not name.
cat >broker.json <<'END'
{"name": "shared-partition", "systems": [{"protocol": "broker", "nodes": 3}],
 "clients": [{"workload": "kafka", "keys": 3, "think": "50ms"}, {"workload": "kafka-batches", "keys": 1, "operations": 5}],
 "duration": "5s", "checks": ["broker.kafka"]}
END
holds 1..2 broker.json
holds 1..2 broker.json --set clients.1.workload=kafka-tables
violates broker.kafka broker/read-uncommitted --set 'clients=[{"workload": "kafka", "keys": 3, "reads": "100%"},
  {"workload": "kafka-transactions", "keys": 3}, {"workload": "kafka-batches", "keys": 3, "operations": 5}]'

# ---- A balancer that brings transfers to a participant. The client gets no answer, but no wrong one either.
cat >bank.json <<'END'
{"name": "bank-behind-balancer",
 "systems": [{"name": "bank", "protocol": "two-phase-commit", "nodes": 4},
             {"name": "lb", "protocol": "balancer", "nodes": 1,
              "config": {"preset": "haproxy", "backends": "bank", "check": "connect", "check_interval": "3s", "rise": 2}}],
 "clients": [{"workload": "transfers", "keys": 10, "think": "200ms", "through": "lb"}],
 "faults": [{"at": "12s", "for": "3s", "crash": "bank"}], "duration": "40s", "quiet": "20s"}
END
holds 1..5 bank.json --set 'checks=["two-phase-commit.told-is-decided"]'
holds 1..5 bank.json --set systems.1.config.policy=original

# ---- A majority with a learner in it.
holds 1..12 raft/nemesis --set systems.0.config.learners=1
holds 44..44 raft/nemesis --set systems.0.config.learners=1 # two of four voters lose entries
"$SIMULATE" run --json raft/nemesis --seed 8 --set systems.0.config.learners=1 >out || [ $? -eq 3 ] || fail "$(cat out)"
grep -q '"clients.progress"[^}]*not.judged[^}]*too few voters' out || fail "the report does not say what is left out: $(cat out)"
cat >learner.json <<'END'
{"name": "learner", "systems": [{"name": "store", "protocol": "raft", "nodes": 4, "config": {"learners": 1}}],
 "clients": [{"think": "100ms", "reads": "100%"}], "faults": [{"at": "1s", "for": "1s", "crash": "store"}],
 "duration": "24s", "quiet": "20s"}
END
violates raft.leader-exists learner.json --set systems.0.config.election_timeout_min=1min \
  --set systems.0.config.election_timeout_max=2min --set 'checks=["raft.leader-exists"]' --set 'within={"raft.leader-exists": "5s"}'
violates clients.progress learner.json --set systems.0.mutant=noop-missing --set 'checks=["clients.progress"]' --set clients.0.think=3s

# ---- Election timeouts without chance. The claims are right that nobody leads, but that is no bug of the protocol.
for seed in 10000008 10000013; do
  "$SIMULATE" soak --vary raft/wan --from "$seed" --runs 1 --jobs 1 --out soak >out 2>&1 || fail "soak: $(cat out)"
  grep -q 'past a limit (settings): raft' out || fail "soak: $(cat out)"
done
# A single copy in memory survives no crash.
"$SIMULATE" soak --vary primary-backup/memory --from 10000019 --runs 1 --jobs 1 --out soak >out 2>&1 || fail "soak: $(cat out)"
grep -q 'past a limit (faults)' out || fail "soak: $(cat out)"
# Nor does a system that needs all its servers survive the loss of one.
"$SIMULATE" soak --vary isr/set-back-clocks --from 10000019 --runs 1 --jobs 1 --out soak >out 2>&1 || fail "soak: $(cat out)"
grep -q 'past a limit (faults)' out || fail "soak: $(cat out)"

# ---- Probes across a partition that outlasts the faults, and a leader that is known only between two looks.
holds 10000038..10000038 swim/partition-and-crash --set faults.1.for=120s
holds 10000023..10000023 storefront/three-regions-nemesis --set duration=80s --set 'checks=["raft.knows-leader"]'

# ---- This alarm was true: a static member came back while the leader assigned partitions to its old id.
holds 10000025..10000025 broker/late-workers --set clients.0.count=1

# ---- A chain of which most servers return at once.
holds 1..5 chain/failures --set systems.0.nodes=6

# ---- A host has many turns to compare its data while another is cut off.
set -- dynamo/sessions --set 'faults=[{"at":"1s","for":"20s","partition":"n1"}]' --set duration=27s --set clients.0.think=200ms \
  --set systems.0.config.repair_interval=200ms
holds 1..5 "$@"
violates dynamo.compares-with-all "$@" --set systems.0.mutant=same-partner

# ---- This alarm was true: a worker waited again for sends that had ended during its work.
holds 1..20 mpi/workers --set systems.0.config.work=1ms
exit 0
