#!/bin/sh
# simulate drill: it finds known mistakes from manifests alone, its commands show them, and its fixes fix them.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/drill.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/drill.sh"
needs jq
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/scenarios/manifests/*.yaml .

exits 0 "$SIMULATE" drill well-made.yaml --junit clean.xml
says out 'assumed of each image'
says out 'no findings in'
grep -q '<testcase' clean.xml || fail "JUnit: $(cat clean.xml)"
no_match '<failure' clean.xml || fail "JUnit: $(cat clean.xml)"

# One seed of a trial is enough for sound manifests, unless more are asked for.
drills 0 well-made.yaml --trial rollout
is '.table | all(.runs == 1)'
drills 0 well-made.yaml --trial rollout --runs 2
is '.table | all(.runs == 2)'

drills 1 web.yaml --junit web.xml
rules no-pre-stop rollout-no-room no-disruption-budget liveness-kills-busy
found error no-pre-stop 'lifecycle.preStop$' 'lifecycle.preStop.sleep.seconds: 5'
found warning rollout-no-room podAntiAffinity 'strategy.rollingUpdate.maxUnavailable: 1'
rests rollout-no-room 'default cluster'
found warning no-disruption-budget labels 'a PodDisruptionBudget'
rests no-disruption-budget 'start time'
found warning liveness-kills-busy 'livenessProbe$' 'livenessProbe.failureThreshold'
rests liveness-kills-busy burst
# Errors come first, and then what is stuck.
is '.findings | map(select(.number <= 2) | .rule) == ["no-pre-stop", "rollout-no-room"]'
is '.table | map(select(.ended | not) | .trial) == ["roll-out", "bad-version"]'
is '.findings | map(select(.trial == "burst"))[0].place == "web.yaml:29"'
grep -q '<testsuite name="drain" tests="1" failures="1"' web.xml || fail "JUnit: $(cat web.xml)"
cp out web.json
shown() { jq -r ".findings | map(select(.rule == \"$1\"))[0].command" web.json; }
exits 0 sh -c "$(shown rollout-no-room)"
says out "Pending.* didn't match pod anti-affinity rules"
exits 0 sh -c "$(shown liveness-kills-busy)"
says out 'Running [1-9]'
exits 0 sh -c "$(shown no-pre-stop)"
says out '[1-9][0-9]* of [0-9]* failed: '

# On a cluster whose size is stated, the deadlock is an error. Its fix lets the rollout go on to the next finding, which is known.
drills 1 web.yaml --trial rollout --set nodes=3 --jobs 3
found error rollout-no-room podAntiAffinity 'strategy.rollingUpdate.maxUnavailable: 1$'
cp out three.json
drills 1 web.yaml --trial rollout --set nodes=3 --jobs 1
same_bytes out three.json || fail "the report depends on the threads"
drills 0 web-cured.yaml
rules

# A probe that waits long enough outlasts the burst too.
sed 's/failureThreshold: 6/timeoutSeconds: 5/' web-cured.yaml >patient.yaml
drills 0 patient.yaml --trial burst
rules

# spoilt SED TRIAL LEVEL RULE FIELD FIX OPTION...: one mistake in the well-made example.
spoilt() {
  sed "$1" well-made.yaml >spoilt.yaml
  trial=$2 level=$3 rule=$4 field=$5 fix=$6
  shift 6
  drills "$([ "$level" = error ] && echo 1 || echo 0)" spoilt.yaml --trial "$trial" "$@"
  found "$level" "$rule" "$field" "$fix"
}
spoilt 's/rollingUpdate: .*/type: Recreate/' rollout warning rollout-stops-all strategy.type '?'
spoilt 's/rollingUpdate: .*/type: Recreate/' rollout error rollout-stops-all strategy.type '?' --set load=5
spoilt 's/maxUnavailable: 0/maxUnavailable: 100%/' bad-version error rollout-stops-all maxUnavailable 'strategy.*: 1'
spoilt '/^          readinessProbe/,+2d' bad-version error no-readiness-probe readinessProbe 'a readinessProbe with tcpSocket'
spoilt 's/^      maxUnavailable: 1/      minAvailable: 3/' drain error budget-blocks-drain minAvailable 'maxUnavailable: 1'
# The drain stops at the first budget, and both are found. Only its owner knows whether the StatefulSet can spare a member.
is '.findings | map([.workload, .fix != null]) | sort == [["deployment/web", true], ["statefulset/store", false]]'
spoilt 's/replicas: 3/replicas: 1/' zone-loss warning single-replica spec.replicas 'replicas: 2'
is '.findings | any(.workload == "statefulset/store" and .fix == null)'
slow='images=[{"workload": "deployment/web", "start": "90s"}]'
spoilt '' start error liveness-kills-starting livenessProbe 'a startupProbe' --set "$slow"
large='images=[{"workload": "deployment/web", "memory": 200000000}]'
spoilt '' start error out-of-memory limits.memory 'resources.limits.memory: 512Mi' --set "$large"
spoilt '' start error crash-loop image '?' --set 'images=[{"workload": "deployment/web", "crash_after": "3s"}]'
spoilt '' start error never-ready image '?' --set 'images=[{"workload": "deployment/web", "exists": false}]'
spoilt '' start error unschedulable resources.requests '?' --set 'nodes={"count": 3, "cpu": "400m"}'
# No preStop hook outlasts this lag, so none may be suggested.
spoilt '' rollout warning no-pre-stop lifecycle.preStop '?' --set systems.0.config.endpoint_lag=50s

exits 2 "$SIMULATE" drill web.yaml --trial rolout
says err 'did you mean "rollout"'
exits 2 "$SIMULATE" drill raft/partition
says err 'needs Kubernetes manifests'
exits 0 "$SIMULATE" import web.yaml --out imported.json
drills 0 imported.json --trial roll-out --runs 1
found warning rollout-no-room podAntiAffinity strategy
sed '1,/^---/d' web.yaml >service.yaml
exits 3 "$SIMULATE" drill service.yaml
