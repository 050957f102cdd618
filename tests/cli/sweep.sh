#!/bin/sh
# simulate sweep: the same result from any number of threads, a bundle of each cause, an end in time, and a clean one by Ctrl-C.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

partition=scenarios/raft/partition.json
mutant=scenarios/mutants/raft-heartbeat-race.json

# swept WANTED ARGUMENTS...: sweeps and wants that exit code.
swept() {
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" sweep "$@"
}

# What may differ between two sweeps: how long they took.
timeless() {
  sed -E 's/ in [0-9.]+ of wall clock.*//; s/"(wall_seconds|seeds_per_second)":[^,]*,//g' "$1"
}

# A sound scenario, cut short so that this takes no time. What it shows in its full length is not required.
quick() {
  wanted=$1
  shift
  swept "$wanted" "$partition" --set duration=2s --set 'faults=[]' --set 'requires=[]' "$@"
}

# One result, whatever the number of threads.
for arguments in "--seeds 1..60" "--seeds 3..90 --stop-after 5 --json" "--seeds 3..90 --stop-after 1"; do
  for jobs in 1 4; do
    # shellcheck disable=SC2086
    swept 1 "$mutant" $arguments --jobs "$jobs"
    timeless "$scratch/out" >"$scratch/jobs$jobs"
  done
  same_bytes "$scratch/jobs1" "$scratch/jobs4" || fail "$arguments: four threads come to something else than one"
done

# Every claim holds.
quick 0 --seeds 1..20 --verbose
[ ! -s "$scratch/err" ] || fail "a sound sweep wrote to stderr"
grep -q "^verdict    every claim holds in 20 seeds" "$scratch/out" || fail "a sound sweep does not say so"
no_match "^reproduce" "$scratch/out" || fail "a sound sweep has nothing to reproduce"
grep -q "^  NOT REACHED  raft.snapshot-installed  *sometimes: no seed" "$scratch/out" || fail "what no seed reaches is not called out"
quick 0 --seeds 9 --set quiet=0s --json
grep -q '"first_seed":9,"last_seed":9,"seeds":1,"ended":null,"verdict":"ok"' "$scratch/out" || fail "a sweep of one seed: $(cat "$scratch/out")"
grep -q '"failures":\[\],.*"not_reached":\[.*"raft.snapshot-installed"' "$scratch/out" || fail "--json has no failures or no unreached"
grep -q '"not_judged":\["raft.leader-exists","clients.progress"\]' "$scratch/out" || fail "--json does not say what was never judged"
grep -q '"unreached":\[[^]]*"raft.snapshot-installed"[^]]*\],"untested":\["raft.leader-exists","clients.progress"\],.*"format":1}' "$scratch/out" ||
  fail "--json lacks the first names of these lists, or its format"

# A sweep that does not reach what its scenario requires fails, and one that ended before is undecided.
quick 1 --seeds 1..3 --set 'requires=["raft.snapshot-installed"]'
grep -q "^  NOT REACHED  raft.snapshot-installed  *sometimes, required: no seed" "$scratch/out" || fail "what is required is not told: $(cat "$scratch/out")"
grep -q "^verdict    not reached: no violation in 3 seeds, but a required claim was missed" "$scratch/out" || fail "the verdict: $(cat "$scratch/out")"
grep -q "requires that some seed reaches raft.snapshot-installed" "$scratch/out" || fail "the verdict does not name what was missed"
quick 1 --seeds 1..3 --set 'requires=["raft.snapshot-installed"]' --json
grep -q '"verdict":"not-reached",.*"required":\["raft.snapshot-installed"\],"missed":\["raft.snapshot-installed"\]' "$scratch/out" || fail "--json: $(cat "$scratch/out")"
quick 3 --seeds 1..100000000 --set 'requires=["raft.snapshot-installed"]' --time-limit 200ms
swept 0 "$partition" --seeds 1..5 --set 'requires=["raft.leader-deposed"]'
"$SIMULATE" run "$partition" --set duration=2s --set 'faults=[]' --set 'requires=["raft.snapshot-installed"]' --verbose >"$scratch/out" || fail "a single run need not reach what is required: exit $?"
grep -q "not reached  raft.snapshot-installed  *sometimes, required" "$scratch/out" || fail "a run does not say what is required"

# Seeds in which nothing is judged say nothing.
quick 3 --seeds 1..3 --set 'checks=["raft.leader-exists"]' --set quiet=0s
grep -q "^undecided  3 seeds: 1 2 3$" "$scratch/out" || fail "a sweep that judges nothing: $(cat "$scratch/out")"

# What a seed comes to is what run makes of it.
"$SIMULATE" run "$mutant" --seed 20 >"$scratch/run" || true
swept 1 "$mutant" --seeds 20 --json
digest=$(sed -n 's/.*digest \([0-9a-f]*\),.*/\1/p' "$scratch/run")
grep -q "\"failures\":\[{\"seed\":20,\"claim\":\"raft.match-is-replicated\",\"digest\":\"$digest\"" "$scratch/out" || fail "seed 20 is not what run makes of it"

# A bundle for each cause, of its cheapest seed, which replays; the report ends with how to reproduce the cheapest of all.
swept 1 "$mutant" --seeds 1..60 --out "$scratch/new/bugs" --verbose
[ "$(awk 'length > 80 && !/^  *(\/|.*replay|.*kept)/ && !/^reproduce/' "$scratch/out" | wc -l)" -eq 0 ] || fail "the report is wider than 80 columns"
grep -q "^  reached      raft.split-vote  *sometimes: [0-9]* seeds*, [0-9.]*%" "$scratch/out" || fail "what is reached is not counted"
causes=$(sed -n 's/^failures .* \([0-9]*\) causes\{0,1\}$/\1/p' "$scratch/out")
[ "$causes" -ge 2 ] || fail "only $causes causes"
[ "$(find "$scratch/new/bugs" -type f | wc -l)" -eq "$causes" ] || fail "there are not $causes bundles"
for bundle in "$scratch"/new/bugs/*.json; do
  status=0
  "$SIMULATE" replay "$bundle" >"$scratch/replayed" || status=$?
  [ "$status" -eq 1 ] || fail "$bundle: replay exits with $status"
  grep -q "^replay     confirmed" "$scratch/replayed" || fail "$bundle: not confirmed"
done
sed -n 's/^reproduce  //p; s/^           \(.* replay .*\)/\1/p' "$scratch/out" >"$scratch/commands"
[ "$(wc -l <"$scratch/commands")" -eq 2 ] || fail "the report does not end with two commands"
while read -r line; do
  status=0
  sh -c "$line" >"$scratch/again" </dev/null || status=$?
  [ "$status" -eq 1 ] || fail "exit $status: $line"
  grep -o 'digest [0-9a-f]\{16\}' "$scratch/again" >>"$scratch/digests"
done <"$scratch/commands"
[ "$(sort -u "$scratch/digests" | wc -l)" -eq 1 ] || fail "the commands that reproduce a failure do two things"

# The violation that the scenario expects.
grep -q "the violation of raft.match-is-replicated was expected; it took 1" "$scratch/out" || fail "the expected violation is not told"
swept 0 "$mutant" --seeds 1..5 --set systems.0.mutant=
grep -q "raft.match-is-replicated was" "$scratch/out" || fail "an expected violation that is not found is not told"

# A failure starts from its decisive event, and a bundle knows how often its failure came.
known=$(find "$scratch/new/bugs" -name 'raft.match-is-replicated-*.json')
swept 1 "$mutant" --seeds 1..8
grep -q "^           decisive: event [0-9,]* at [0-9.]*s: " "$scratch/out" || fail "no decisive event: $(cat "$scratch/out")"
swept 1 "$mutant" --seeds 1..8 --json
grep -q '"decisive":\[[0-9]' "$scratch/out" || fail "--json has no decisive event"
grep -q '"frequency":{"seeds":60,"failed":[0-9]*}' "$known" || fail "the bundle does not say how often"

# Is it gone? Without the bug as many seeds as it takes say so; with it the first that is known says no.
swept 0 "$mutant" --set systems.0.mutant= --after "$known"
grep -q "^rarer      yes, 99 % certain: [0-9,]* seeds without a violation of" "$scratch/out" || fail "it is gone: $(cat "$scratch/out")"
swept 0 "$mutant" --set systems.0.mutant= --after "$known" --json
grep -q '"earlier":{"claim":"raft.match-is-replicated","seeds_before":60,.*"gone_percent":99}' "$scratch/out" || fail "--json: $(cat "$scratch/out")"
swept 1 "$mutant" --after "$known"
grep -q "^gone       no: raft.match-is-replicated is still violated, in 1 of 1 seed" "$scratch/out" || fail "it is not gone: $(cat "$scratch/out")"
swept 1 "$mutant" --after "$known" --json
grep -q '"gone_percent":null}' "$scratch/out" || fail "--json: $(cat "$scratch/out")"
sed 's/"frequency":{[^}]*}/"frequency":{"seeds":1000,"failed":1}/' "$known" >"$scratch/rare.json"
swept 3 "$mutant" --set systems.0.mutant= --after "$scratch/rare.json" --time-limit 10ms
grep -q "^rarer      not known yet, [0-9]* % certain" "$scratch/out" || fail "few seeds are no certainty: $(cat "$scratch/out")"
grep -q "99,000 99 %" "$scratch/out" || fail "how many it takes is not told: $(cat "$scratch/out")"

# The claims of a group that begins during the run are unknown before it. They count all the same.
swept 1 scenarios/ranges/first.json --set 'swarm={"config":{"store":{"log":["paxos"]}}}' --set 'requires=[]' --seeds 1..20 --out "$scratch/lying" \
  --set 'faults=[{"at":"500ms","disk":"store","effect":"lie","for":"1s"},{"at":"1s","for":"100ms","crash":"store"}]'
for bundle in "$scratch"/lying/paxos*.json; do
  grep -q '"frequency":{"seeds":20,"failed":[1-9]' "$bundle" || fail "$bundle: $(head -c 300 "$bundle")"
  swept 1 scenarios/ranges/first.json --set 'swarm={"config":{"store":{"log":["paxos"]}}}' --set 'requires=[]' --after "$bundle" \
    --set 'faults=[{"at":"500ms","disk":"store","effect":"lie","for":"1s"},{"at":"1s","for":"100ms","crash":"store"}]'
  grep -q "^gone       no: paxos" "$scratch/out" || fail "--after $bundle: $(cat "$scratch/out")"
done

# Claims that a checker gives up on, and scenarios without claims or clients.
quick 0 --seeds 1..3 --set 'clients=[]'
quick 0 --seeds 1..3 --set 'checks=["raft.log-matching"]' --verbose
[ "$(grep -c "^  holds" "$scratch/out")" -eq 1 ] || fail "checks are not heeded"

# --stop-after ends at that failure, and says so.
swept 1 "$mutant" --seeds 1..100000 --stop-after 7 --json
grep -q '"ended":"stop-after",.*"failed":7,' "$scratch/out" || fail "--stop-after 7: $(head -c 300 "$scratch/out")"

# --time-limit ends in time, with what there is.
before=$(date +%s)
swept 0 "$partition" --seeds 1..1000000 --time-limit 2s
[ $(($(date +%s) - before)) -le 20 ] || fail "--time-limit 2s took $(($(date +%s) - before)) s"
grep -q "^ended      by the time limit, with seeds 1\.\.[0-9]*$" "$scratch/out" || fail "--time-limit: $(cat "$scratch/out")"
seeds=$(sed -n 's/^ended .*1\.\.\([0-9]*\)$/\1/p' "$scratch/out")
timeless "$scratch/out" | grep -v -e "^ended" -e "^not checked: the seeds from" -e " seeds 1\.\." -e "^$" >"$scratch/limited"
swept 0 "$partition" --seeds "1..$seeds"
timeless "$scratch/out" | grep -v -e " seeds 1\.\." -e "^$" | same_bytes - "$scratch/limited" || fail "--time-limit comes to something else than its seeds"

# So does Ctrl-C.
"$SIMULATE" sweep "$mutant" --seeds 1..1000000000 --jobs 1 >"$scratch/out" 2>"$scratch/err" &
sweeper=$!
sh tests/support/interrupt.sh "$sweeper" || fail "it ended before Ctrl-C"
status=0
wait "$sweeper" || status=$?
[ "$status" -eq 1 ] || fail "Ctrl-C: exit $status, should be 1"
grep -q "^ended      by an interrupt, with seeds 1\.\." "$scratch/out" || fail "Ctrl-C: $(cat "$scratch/out")"
grep -q "^reproduce" "$scratch/out" || fail "Ctrl-C: the report has no end"

# Bad input.
refused() {
  words=$1
  shift
  swept 2 "$@"
  [ ! -s "$scratch/out" ] || fail "$*: bad input, but there is a report"
  grep -q -e "$words" "$scratch/err" || fail "$*: the complaint does not say \"$words\": $(cat "$scratch/err")"
}
for seeds in x 9..1 1.. ..9 1...9 -1..3 1..99999999999999999999 1..2..3; do
  refused "^--seeds: found \"$seeds\", expected A..B" "$partition" --seeds="$seeds"
done
for limit in 0s 5 soon; do refused "^--time-limit: .*\"$limit\"" "$partition" --time-limit "$limit"; done
refused "nowhere.json: cannot read it" nowhere.json
refused "this is a folder; name one of its scenarios: scenarios/raft/bad-upgrade.json," scenarios/raft
refused "SCENARIO" --seeds 1..2
refused "jobs" "$partition" --jobs 0
refused "stop-after" "$partition" --stop-after 0
refused "^--set x" "$partition" --set x
echo '{"name":"x","systems":[{"protocol":"raff","nodes":3}],"duration":"1s"}' >"$scratch/bad.json"
refused 'did you mean "raft"?' "$scratch/bad.json"
: >"$scratch/file"
sed 's/"frequency":{[^}]*},//' "$known" >"$scratch/once.json"
sed 's/"frequency":{[^}]*}/"frequency":{"seeds":5,"failed":6}/' "$known" >"$scratch/odd.json"
refused "it does not say how often the failure came" "$mutant" --after "$scratch/once.json"
refused "expected how many seeds of an earlier sweep failed" "$mutant" --after "$scratch/odd.json"
refused "scenarios/swim/lossy.json has no claim raft.match-is-replicated" scenarios/swim/lossy.json --after "$known"
refused "cannot read it" "$mutant" --after "$scratch/none.json"
refused "$scratch/file/bugs: cannot make this folder" "$partition" --out "$scratch/file/bugs"
refused "$scratch/file: cannot make this folder" "$partition" --out "$scratch/file"
exit 0
