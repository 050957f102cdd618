#!/bin/sh
# simulate soak --vary: a fixed share of the variations of the stock scenarios, and a control for each thing that it can report.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
export COLUMNS=300 # a row on one line, also with a long path

cd "$scratch"

# varied WANTED ARGUMENTS...: soaks from seed 1, and wants that exit code.
varied() {
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" soak --vary --from 1 "$@"
}

shows() {
  grep -qE -e "$1" out || fail "no \"$1\" in: $(cat out)"
}

# The share: each kind of client, and each system that has a claim about serving them.
varied 0 --runs 41 balancer/patroni
shows 'patroni.json +41 +39 +0 +0 '
varied 0 --runs 3 balancer/nemesis balancer/one-slow-request-cured broker/batches broker/retention chain/failures \
  choreography/orders dynamo/nemesis isr/nemesis lock-service/tokens mesh/raft paxos/nemesis primary-backup/nemesis quorum/partition \
  raft/crashes raft/partition saga/orders serverless/nemesis serverless/retries services/nemesis two-phase-commit/chaos
shows '^not checked: [0-9]+ of [0-9]+ variations'

# A bug that only other numbers show. The printed command and the bundle repeat it, and the number of threads changes nothing.
cat >bug.json <<'END'
{"name": "bug", "systems": [{"name": "store", "protocol": "raft", "nodes": 3, "mutant": "noop-missing"}],
 "clients": [{"reads": "100%", "think": "20ms"}], "duration": "6s", "quiet": "3s", "checks": ["clients.progress", "raft.election-safety"],
 "within": {"raft.leader-exists": "1s"}}
END
varied 1 --runs 30 --jobs 1 bug.json
shows '^violation: clients.progress: '
command=$(grep -m 1 -e ' run bug.json --seed [0-9]* --set quiet=6s$' out) || fail "no command: $(cat out)"
status=0
eval "$command" >again || status=$?
if [ "$status" -ne 1 ] || ! grep -q 'violation of clients.progress' again; then fail "$command: exit $status: $(cat again)"; fi
status=0
"$SIMULATE" replay "$(find soak/bug -name 'varied-*.json' | head -n 1)" >again || status=$?
[ "$status" -eq 1 ] || fail "the bundle: replay exits with $status"
mv out one_thread
varied 1 --runs 30 --jobs 3 bug.json
same_bytes out one_thread || fail "three threads give another result: $(diff one_thread out)"

# The next soak continues, and leaves the seeds of a soak without variations alone.
"$SIMULATE" soak --vary --runs 2 bug.json >out 2>err || true
[ "$(cat soak/bug/next-varied)" -eq 33 ] || fail "the next seed is $(cat soak/bug/next-varied), should be 33"
[ ! -e soak/bug/next ] || fail "it has written the next seed of a plain soak"

# Promises that other numbers make false.
cat >busy.json <<'END'
{"name": "busy", "systems": [{"protocol": "service", "nodes": 1, "config": {"workers": 1, "queue": 9, "service_time": "8ms"}}],
 "clients": [{"interval": "10ms", "retry_after": "2s"}], "duration": "12s", "quiet": "6s"}
END
varied 0 --runs 24 busy.json
shows '^past a limit \(overload\): service.goodput-recovers'
cat >tight.json <<'END'
{"name": "tight", "systems": [{"protocol": "raft", "nodes": 3, "config": {"election_timeout_min": "300ms", "election_timeout_max": "400ms"}}],
 "duration": "3s", "quiet": "3s", "within": {"raft.leader-exists": "430ms"}, "checks": ["raft.leader-exists"]}
END
varied 0 --runs 14 tight.json
shows '^past a limit \(slower\): raft.leader-exists'
shows 'tight.json +14 +[0-9]+ +0 +[1-9] +[0-9]+ +[1-9]$' # a minimum above the maximum is refused
varied 0 --runs 11 actors/supervision
shows '^past a limit \(settings\): actors.exact-result'
# If the original fails too, the variation is not to blame.
varied 1 --runs 11 actors/supervisor-gives-up

status=0
"$SIMULATE" soak --runs 1 busy.json >out 2>err || status=$?
[ "$status" -eq 2 ] || fail "--runs without --vary: exit $status"
exit 0
