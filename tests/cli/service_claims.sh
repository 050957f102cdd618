#!/bin/sh
# The claims of services accuse no healthy system and pass no broken one, and the report's figures are right.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq
cd "$FAULTLINE_SOURCE_DIR/tests/cli/services"

# reports CODE FILTER SCENARIO [OPTION...]: the filter is true of the run's report.
reports() {
  code=$1
  filter=$2
  shift 2
  exits "$code" "$SIMULATE" run --json "$@"
  json_holds "$scratch/out" \
    "def claim(name): .claims[] | select(.name | endswith(name)); def saturation: .measures[\"services.table\"][0][\"saturation-percent\"]; $filter" || fail "$*: not $filter in $(jq -c 'del(.claims[] | select(.kind != "eventually"))' "$scratch/out")"
}
healthy() { exits 0 "$SIMULATE" sweep --jobs 1 --seeds 1..5 "$@"; }
holds='[claim("goodput-recovers").status] | all(. == "holds")'
open='claim("goodput-recovers").status == "not-judged"'
violated='.violation | endswith("goodput-recovers")'
web=systems.0.config

# ---- Goodput.
exits 0 "$SIMULATE" sweep --jobs 1 --seeds 1..50 few-requests.json
reports 0 "$holds" few-requests.json --seed 2
healthy few-requests.json --set $web.service_time=3s --set $web.workers=100 --set clients.0.interval=100ms
reports 0 "$holds" hedged-and-cancelled.json
reports 0 "$holds" limiter-does-its-job.json
reports 0 "$holds" limiter-does-its-job.json --set $web.limiter=off --set $web.refusals=30%
reports 0 "$open" few-requests.json --set clients.0.until=20s
reports 0 "$open" most-requests-fail.json
reports 1 "$violated" most-requests-fail.json --set clients.0.interval=100ms
reports 1 "$violated" most-requests-fail.json --set duration=300s --set quiet=250s
# A good beginning of the quiet time does not excuse a collapse in it, and a short one is within the bound.
set -- few-requests.json --set quiet=50s --set $web.service_time=10ms --set $web.brownout_at=20s --set $web.brownout_factor=200 \
  --set clients.0.interval=50ms --set clients.0.give_up_after=1s --set clients.0.in_flight=100 --set $web.workers=100
reports 1 "$violated" "$@" --set $web.brownout_for=1h
reports 0 'claim("goodput-recovers").slow_seconds > 30' "$@" --set $web.brownout_for=40s
reports 0 "$holds" "$@" --set $web.brownout_for=2s
# The verdict and its sentence name the same node.
for node in db-1 db-3; do
  reports 1 "claim(\"db.goodput-recovers\") | .node == \"$node\" and (.message | contains(\"at $node \"))" hedged-and-cancelled.json \
    --set 'checks=["db.goodput-recovers"]' --set "faults=[{\"at\": \"1s\", \"upgrade\": \"$node\", \"config\": {\"failures\": \"100%\"}}]"
done

# ---- Another machine at an old address.
reports 0 '.virtual_seconds == 720' group-shrinks-and-grows.json --set systems.3.config.effects=true --set systems.3.config.idempotency=true
set -- hedged-and-cancelled.json --set duration=12s --set clients.0.interval=50ms --set clients.0.in_flight=100
healthy "$@" --set 'faults=[{"at": "3s", "for": "1s", "crash": "gw", "wipe": true}]'
reports 1 '.violation == "gw.calls-are-new"' "$@" --set 'faults=[{"at": "3s", "for": "1s", "crash": "gw"}]' \
  --set systems.0.mutant=calls-renumbered

# ---- Other claims that settings must not mislead: a fast host, a version with other rules, many calls with one key, round robin.
healthy few-requests.json --set 'hosts={"big": {"nodes": ["n1"], "speed": "200%"}}'
healthy "$@" --set 'faults=[{"at": "3s", "upgrade": "db-2", "config": {"refusals": "30%"}}]'
healthy "$@" --set "$web={\"calls\": \"db\", \"fan_out\": 300, \"calls_in_turn\": true}" --set 'clients.0={"retry_after": "9s", "give_up_after": "9s"}'
healthy "$@" --set systems.1.nodes=2 \
  --set "$web={\"pick\": \"round-robin\", \"endpoints\": [{\"name\": \"a\", \"calls\": [{\"to\": \"db\", \"wait\": false}, {\"to\": \"db\"}]}]}"

# ---- Progress: long work and refusals are no stall. A service that hangs or fails is one.
set -- few-requests.json --set quiet=50s --set 'checks=["clients.progress", "service.jobs-bounded"]' --set $web.service_time=10ms
reports 0 'claim("progress").status == "holds"' "$@" --set $web.slow_share=2% --set $web.slow_time=8s \
  --set clients.0.interval=0s --set clients.0.think=100ms
reports 1 '.violation == "clients.progress"' "$@" --set $web.brownout_at=20s --set $web.brownout_for=1h --set $web.brownout_factor=100000 \
  --set clients.0.interval=200ms
reports 0 'claim("progress").message | contains("limit_per is 30s")' "$@" --set $web.limiter=fixed-window --set $web.limit_per=30s \
  --set clients.0.interval=100ms
reports 1 '.violation == "clients.progress"' "$@" --set 'faults=[{"at": "5s", "upgrade": "n1", "config": {"failures": "100%"}}]' \
  --set clients.0.interval=100ms

# ---- A client with its defaults.
reports 3 '(claim("progress").message | contains("retry_after")) and (.assumed[0] | contains("retry_after"))' default-client.json
reports 0 '.assumed == [] and .clients.given_up == 0' default-client.json --set clients.0.retry_after=2s
reports 1 '.assumed[0] | contains("give_up_after")' default-client.json --set clients.0.retry_after=5s --set $web.service_time=3s
reports 0 '.unpromised.failed > 0 and (.assumed[0] | contains("in_flight"))' few-requests.json --set clients.0.interval=50ms \
  --set $web.workers=100
exits 0 "$SIMULATE" validate default-client.json
says err 'warning: c1 keeps the default "retry_after" of 200ms .* web may take 30'
exits 0 "$SIMULATE" validate few-requests.json
[ ! -s "$scratch/err" ] || fail "a patient client is warned: $(cat "$scratch/err")"

# ---- The report. 6.5 requests a second, of 0.5 s each, keep 80 % of four workers busy.
reports 0 'saturation | . > 77 and . < 83' group-saturation.json
# One client keeps one of two workers busy, and waits for a minute after the crash.
set -- few-requests.json --set clients.0.interval=0s --set $web.workers=2 --set quiet=0s
reports 0 'saturation | . > 48 and . < 51' "$@" --set 'faults=[{"at": "20s", "kill": "n1"}]'
reports 0 '.clients | .unknown == 1 and .in_flight == 1 and .given_up == 0' "$@"
exits 0 "$SIMULATE" run "$@" --set clients.0.give_up_after=25s --set 'faults=[{"at": "20s", "kill": "n1"}]'
says out 'operations 24 ok, 0 failed, 1 given up, 1 in flight;'
reports 0 '.clients.p50_seconds | . > 0.38 and . < 0.41' region-of-clients.json
reports 0 '.clients.p50_seconds < 0.13' region-of-clients.json --set 'network.links=[{"from": "brazil", "to": "india", "latency": "50ms"}]'
