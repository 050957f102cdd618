#!/bin/sh
# `sweep --after` does not take a failure that is only rarer for gone, and says which rate its seeds exclude.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"
cp "$FAULTLINE_BUILD_DIR/tests/crashing.so" .
echo '{"name": "flaky", "systems": [{"protocol": "flaky", "nodes": 1, "config": {}}], "duration": "2s"}' >flaky.json
exits 1 "$SIMULATE" sweep flaky.json --seeds 1..100 --out bugs --load ./crashing.so

# after CODE PERCENT OPTION...
after() {
  code=$1
  percent=$2
  shift 2
  exits "$code" "$SIMULATE" sweep flaky.json --load ./crashing.so --set "systems.0.config.percent=$percent" --after bugs/flaky.good-1.json "$@"
}

for rarer in 20 2; do
  after 1 "$rarer"
  says out 'gone no: flaky.good is still violated'
done
after 1 20 --json
says out '"excluded_rate":null,"rarer_percent":null,"gone_percent":null'

after 0 0
says out 'seeds 1..300 .* excluded a failure rate of 1 % or more, with 95 % confidence.* 3,000 seeds would exclude 0.1 %'
no_match gone out || fail "clean seeds do not show that it is gone: $(cat out)"
after 0 0 --json
says out '"clean_seeds":300,"excluded_rate":0.0099[0-9]*,"rarer_percent":99,"gone_percent":99'

# The user may ask for fewer seeds or more.
after 0 20 --seeds 1
says out 'excluded only a failure rate of 9[56] % or more.* 300 seeds would exclude 1 %'
after 0 20 --seeds 1 --json
says out '"rarer_percent":99,"gone_percent":1}'
after 0 0 --seeds 1..1000
says out 'excluded a failure rate of 0.3 % or more'

# The highest seed has no others after it.
sed -i 's/"seed":1,/"seed":9223372036854775807,/' bugs/flaky.good-1.json
after 0 0
says out 'seeds 9223372036854775508..9223372036854775807'

# A seed that cannot judge the claim shows nothing.
echo '{"name": "short", "systems": [{"protocol": "raft", "nodes": 3}], "duration": "100ms", "quiet": "0s"}' >short.json
sed 's/"claim":"flaky.good"/"claim":"raft.leader-exists"/' bugs/flaky.good-1.json >election.json
exits 3 "$SIMULATE" sweep short.json --after election.json
says out 'verdict undecided.* excluded no failure rate: no seed has judged the claim'

# Fewer duplicates make a real bug rarer.
cat >partly-fixed.json <<'END'
{"name": "partly-fixed",
 "systems": [{"protocol": "raft", "nodes": 5, "mutant": "votes-not-voters", "config": {"pre_vote": false}}],
 "network": {"latency": {"uniform": ["1ms", "40ms"]}, "duplicate": "80%"},
 "faults": [{"every": "600ms", "for": "300ms", "crash": {"role": "leader"}}],
 "checks": ["raft.election-safety"], "duration": "30s"}
END
exits 1 "$SIMULATE" sweep partly-fixed.json --seeds 1..100 --out raft --time-limit 60s
exits 1 "$SIMULATE" sweep partly-fixed.json --set network.duplicate=5% --after raft/*.json --junit report.xml
says out 'gone no: raft.election-safety is still violated'
grep -q '<failure' report.xml || fail "the JUnit file has no failure: $(cat report.xml)"
exits 2 "$SIMULATE" sweep partly-fixed.json --junit partly-fixed.json
exits 2 "$SIMULATE" sweep partly-fixed.json --junit report.xml --vary network.duplicate=1%,2%
