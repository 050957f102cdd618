#!/bin/sh
# A scenario's own promises are claims for every command, and each verdict says what it did not check and what it assumed.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"

rolling=services/rolling-restart
# promised CODE SCENARIO PROMISE ARGUMENT...
promised() {
  code=$1 scenario=$2 promise=$3
  shift 3
  exits "$code" "$SIMULATE" run "$scenario" --set "promises={\"p\": $promise}" --set 'expect=no violation' "$@"
}

# Errors count the requests that never reached a server. Without a promise, the verdict shows their share.
exits 1 "$SIMULATE" run "$rolling" --json --bundle broken.json
is '.violation == "promises.few-errors"'
is '.clients.ok == 2553 and (.claims[] | select(.name == "promises.few-errors").message | endswith("(435 of 2988)"))'
exits 0 "$SIMULATE" run "$rolling" --set 'promises={}' --set 'expect=no violation'
says out 'every claim holds; 14\.[0-9]% of requests failed'
exits 0 "$SIMULATE" sweep "$rolling" --set 'promises={}' --set 'expect=no violation' --seeds 1..3
says out 'every claim holds in 3 seeds; 1[45]\.[0-9]% of requests failed'
promised 0 "$rolling" '{"measure": "web.errors", "below": "20%"}'
file_lacks out 'of requests failed'
promised 1 "$rolling" '{"measure": "web.errors", "below": "20%", "window": "3s"}'
promised 0 "$rolling" '{"measure": "clients.errors", "at_most": "0%", "from": "13s"}'
promised 1 "$rolling" '{"measure": "web.p99", "below": "10s"}'
says out 'got no answer'
promised 1 "$rolling" '{"measure": "web.per-second", "at_least": 120, "window": "2s"}'
promised 1 "$rolling" '{"measure": "web.outage", "below": "2s"}' --set faults.0.step=0s
promised 0 "$rolling" '{"measure": "web.outage", "below": "2s"}'
# A client that has no room drops requests, and these are not served.
promised 1 "$rolling" '{"measure": "web.errors", "below": "1%"}' --set 'faults=[]' --set clients.web.in_flight=1
# Clients hide these failures by asking again.
exits 0 "$SIMULATE" run services/restarts
says out '% of \(attempts\|requests\) failed'
promised 1 services/restarts '{"measure": "gateway.failed-attempts", "below": "5%"}'

# A pause between a request that was given up and the next one does not split an outage.
promised 1 raft/partition '{"measure": "store.outage", "at_most": "10s"}' --set clients.0.give_up_after=8s \
  --set 'faults=[{"at": "2s", "for": "15s", "crash": "store"}]'
# Requests that never end are no errors, but they decide nothing either.
promised 3 "$rolling" '{"measure": "web.errors", "below": "1%"}' --set 'faults=[{"at": "2s", "kill": "web"}]' --set quiet=0s \
  --set duration=6s --set clients.web.give_up_after=60s --set clients.web.in_flight=1000
dead_end() { # CODE TIME
  promised "$1" "$rolling" '{"measure": "web.p99", "below": "2s"}' --set "faults=[{\"at\": \"$2\", \"kill\": \"web\"}]" \
    --set quiet=0s --set duration=6s --set clients.web.give_up_after=60s --set clients.web.in_flight=1000 --json
}
dead_end 3 4500ms
dead_end 0 5500ms
is '.not_checked | to_entries | any(.value == "promises.p is broken if they get no answer")'
promised 1 "$rolling" '{"measure": "web.errors", "below": "1%"}' --set 'checks=["clients.progress"]'
promised 0 "$rolling" '{"measure": "web.per-second", "above": 100, "window": "2s"}' --set 'faults=[]' --set clients.web.from=5s

# Any measure, by the name of its system.
promised 1 raft/partition '{"measure": "store.outage", "below": "100ms"}'
promised 0 raft/partition '{"measure": "store.outage", "below": "5s"}'
promised 1 serverless/burst '{"measure": "cost", "below": 0.0001}'
promised 0 serverless/burst '{"measure": "serverless.cold-starts", "below": "5%"}'
promised 1 "$rolling" '{"measure": "web.goodput", "above": 120}'
says out 'at point [0-9]* of 20'

# What cannot be judged is undecided, in every form of the report.
promised 3 serverless/burst '{"measure": "serverless.cold-starts", "below": 5}' --junit undecided.xml --trace undecided.jsonl
says out 'not checked.* promises.p: .*does not compare with 5'
grep -q '<testcase classname="not checked" name="promises.p"><error' undecided.xml || fail "no error in: $(cat undecided.xml)"
exits 0 "$SIMULATE" export undecided.jsonl --to html
says out '<h2>Not checked: the verdict is undecided</h2>.*does not compare'
unasked='promises={"p": {"measure": "web.errors", "below": "1%", "from": "10s"}}'
for command in run 'sweep --seeds 1..2' 'sweep --seeds 1..2 --vary clients.web.count=1,2'; do
  # shellcheck disable=SC2086 # its words
  exits 3 "$SIMULATE" $command "$rolling" --set "$unasked" --set 'expect=no violation' --set clients.web.until=5s \
    --set 'remarks=["the cache is warm"]' --set 'not_simulated=["TLS"]' --json
  is '.undecided_by == ["promises.p"] and .assumed == ["the cache is warm"] and (.not_checked | has("TLS"))'
done
exits 3 "$SIMULATE" sweep "$rolling" --seeds 1 --set "$unasked" --set 'expect=no violation' --set clients.web.until=5s \
  --find systems.web.nodes=1..4
says err 'undecided, not checked: promises.p'
exits 0 "$SIMULATE" run raft/partition --set quiet=0s --json
is '.verdict == "ok" and .undecided_by == [] and (.not_checked | has("clients.progress"))'
exits 3 "$SIMULATE" run raft/partition --set quiet=0s --set 'checks=["raft.election-safety", "clients.progress"]'

# Mistakes.
promised 2 "$rolling" '{"measure": "wab.errors", "below": "1%"}'
says err 'did you mean "web.errors"'
promised 2 "$rolling" '{"measure": "web.errors", "below": 0.1}'
says err 'expected a share'
promised 2 "$rolling" '{"measure": "web.p99"}'
promised 2 "$rolling" '{"measure": "web.goodput", "above": 1, "window": "1s"}'
promised 2 "$rolling" '{"measure": "web.p99", "below": "1s", "window": "1ns"}'
exits 2 "$SIMULATE" run "$rolling" --set systems.wab.nodes=2
says err 'did you mean "web"'

# The other commands.
exits 1 "$SIMULATE" sweep "$rolling" --seeds 1..3 --junit sweep.xml
grep -q 'name="promises.few-errors"><failure' sweep.xml || fail "no failure in: $(cat sweep.xml)"
exits 1 "$SIMULATE" sweep "$rolling" --seeds 1..2 --set promises.fast.below=5s --vary clients.web.give_up_after=1s,5s --json
is '[.cells[].violated] == [2, 0]'
exits 0 "$SIMULATE" shrink broken.json --out small.json
exits 1 "$SIMULATE" replay small.json --json
is '.violation == "promises.few-errors" and .virtual_seconds < 4 and all(.faults[]; .left_out or (.what | contains("n1")))'

web=$FAULTLINE_SOURCE_DIR/scenarios/manifests/web.yaml
exits 1 "$SIMULATE" drill "$web" --trial start --runs 1 --set 'promises={"fast": {"measure": "web.p99", "below": "1ms"}}' --json
is '.findings[0] | .what == "promises.fast is violated." and .workload == "deployment/web"'
exits 0 "$SIMULATE" drill "$web" --trial start --runs 1 --set 'promises={"fast": {"measure": "web.p99", "below": "1s"}}'
exits 3 "$SIMULATE" drill "$web" --trial start --runs 1 --set 'promises={"fast": {"measure": "wab.p99", "below": "1s"}}'
says out 'requests went to web'
