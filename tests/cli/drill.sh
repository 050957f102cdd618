#!/bin/sh
# simulate drill: it finds known mistakes from manifests alone, its commands show them, and its cures cure them.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/scenarios/manifests/*.yaml .

is() { jq -e "$1" out >/dev/null || fail "not $1 in: $(jq -c .findings out)"; }
# found TRIAL FIELD CURE: the patterns of a finding.
found() { is ".findings | any(.trial == \"$1\" and (.field | test(\"$2\")) and (.cure.text // \"none\" | test(\"^$3\")))"; }

exits 0 "$SIMULATE" drill well-made.yaml --junit clean.xml
head -n 2 out | grep -q 'assumed of each image' || fail "it begins with $(head -n 2 out)"
says out 'no findings in 48 runs'
[ "$(grep -c '<testcase' clean.xml) $(grep -c '<failure' clean.xml)" = '16 0' ] || fail "JUnit: $(cat clean.xml)"

# Errors in a roll-out, a liveness probe under load, and a roll-out without a machine.
exits 1 "$SIMULATE" drill web.yaml --json --junit web.xml
found drain 'lifecycle.preStop$' 'lifecycle.preStop.sleep.seconds: 5'
found burst 'livenessProbe$' 'livenessProbe.failureThreshold'
found roll-out podAntiAffinity 'strategy.rollingUpdate.maxUnavailable: 1'
is '.table | length == 8 and (map(select(.ended | not) | .trial) == ["roll-out", "bad-version"])'
is '.findings | map(select(.trial == "burst"))[0].place == "web.yaml:29"'
grep -q '<testsuite name="burst" tests="1" failures="1"' web.xml || fail "JUnit: $(cat web.xml)"
cp out web.json
exits 1 "$SIMULATE" drill web.yaml --json --jobs 1
cmp -s out web.json || fail "the report depends on the threads"
shown() { jq -r ".findings | map(select(.trial == \"$1\"))[0].command" web.json; }
exits 0 sh -c "$(shown roll-out)"
says out "Pending.* didn't match pod anti-affinity rules"
exits 0 sh -c "$(shown burst)"
says out 'Running [1-9]'
exits 0 sh -c "$(shown drain)"
says out '[1-9][0-9]* of [0-9]* failed: '

# The cures, made in the file.
sed 's/^  replicas: 3/&\n  strategy: {rollingUpdate: {maxUnavailable: 1}}/' web.yaml >rolls.yaml
exits 1 "$SIMULATE" drill rolls.yaml --json --trial roll-out
is '.findings | length == 1'
found roll-out 'lifecycle.preStop$' lifecycle.preStop
exits 0 "$SIMULATE" drill web-cured.yaml

# A probe that waits long enough outlasts the burst too.
sed 's/failureThreshold: 6/timeoutSeconds: 5/' web-cured.yaml >patient.yaml
exits 0 "$SIMULATE" drill patient.yaml --trial burst

# spoilt SED TRIAL FIELD CURE OPTION...: one mistake in the well-made example.
spoilt() {
  sed "$1" well-made.yaml >spoilt.yaml
  trial=$2 field=$3 cure=$4
  shift 4
  exits 1 "$SIMULATE" drill spoilt.yaml --json --runs 3 --trial "$trial" "$@"
  found "$trial" "$field" "$cure"
}
spoilt 's/rollingUpdate: .*/type: Recreate/' roll-out strategy.type 'a RollingUpdate'
spoilt '/^          readinessProbe/,+2d' bad-version readinessProbe 'a readinessProbe'
spoilt 's/^      maxUnavailable: 1/      minAvailable: 3/' drain minAvailable 'maxUnavailable: 1'
spoilt 's/replicas: 3/replicas: 1/' zone-loss spec.replicas 'replicas: 2'
spoilt '' start livenessProbe 'a startupProbe' --set 'images=[{"workload": "deployment/web", "start": "90s"}]'
spoilt '' start limits.memory 'resources.limits.memory: 512Mi' --set 'images=[{"workload": "deployment/web", "memory": 200000000}]'
spoilt '' start resources.requests none --set 'machines={"count": 3, "cpu": "400m"}'
# No preStop hook outlasts this lag, so none may be suggested.
spoilt '' roll-out lifecycle.preStop none --set systems.0.config.endpoint_lag=50s

exits 2 "$SIMULATE" drill web.yaml --trial rollout
says err 'did you mean "roll-out"'
exits 2 "$SIMULATE" drill raft/partition
says err 'needs Kubernetes manifests'
exits 0 "$SIMULATE" import web.yaml --out imported.json
exits 1 "$SIMULATE" drill imported.json --trial roll-out --runs 1
says out podAntiAffinity
sed '1,/^---/d' web.yaml >service.yaml
exits 3 "$SIMULATE" drill service.yaml
