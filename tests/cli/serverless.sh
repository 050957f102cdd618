#!/bin/sh
# The serverless platform from outside: its report, incident pair, triggers, settings, and the files of Knative.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

for platform in lambda knative; do
  exits 0 "$SIMULATE" run serverless/burst --set "systems.0.config.platform=$platform"
  says out 'serverless.cold-starts [0-9.]*%, median wait [0-9]*ms serverless.cost 0\.[0-9]* serverless.instances [^ ]* at most [0-9]*'
done
says out 'knative, which does not use keep_alive'

# A slow start brings far too many pods in every seed; either cure prevents it.
exits 1 "$SIMULATE" run serverless/slow-start
says out 'violation of serverless.no-overshoot'
exits 0 "$SIMULATE" sweep serverless/slow-start-cured --seeds 1..20
exits 0 "$SIMULATE" sweep serverless/slow-start-cured --seeds 1..20 --set systems.0.config.min_scale=0 --set systems.0.config.max_scale=5
for platform in lambda knative; do
  for name in nemesis retries; do
    exits 0 "$SIMULATE" sweep "serverless/$name" --seeds 1..10 --set "systems.0.config.platform=$platform" --set 'requires=[]'
  done
  exits 0 "$SIMULATE" run serverless/triggers --verbose --set "systems.0.config.platform=$platform"
  says out 'queue.messages \([0-9]*\) sent: \1 deleted, 0 left'
done

wrong() {
  exits 2 "$SIMULATE" run serverless/burst --set "systems.0.$1"
  says err "$2"
}
wrong nodes=1 'expected at least 2'
wrong 'config.functions=["a memroy=5"]' 'did you mean "memory"'
wrong 'config.functions=["a platform=knative"]' 'platform is a setting of the whole platform'
wrong 'config.functions=["a route=r percent=30"]' 'add up to 30'
wrong config.reserved_concurrency=901 '100 must stay unreserved'
wrong 'config.triggers=["queue=jobs"]' 'unknown system "jobs"'

cat >service.yaml <<'END'
apiVersion: serving.knative.dev/v1
kind: Service
metadata: {name: hello}
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/maxScale: "3", autoscaling.knative.dev/window: 1m10s}
    spec:
      containerConcurrency: 20
      containers: [{image: hello, resources: {requests: {cpu: 250m, memory: 1Gi}}}]
  traffic: [{revisionName: hello-old, percent: 10}, {latestRevision: true, percent: 90}]
END
exits 0 "$SIMULATE" run service.yaml --verbose --bundle b.json
says out 'hello-00001: 1[0-9]\{4\} invocations.* hello-old: 1[0-9]\{3\} invocations'
grep -qF 'percent=90 container_concurrency=20 max_scale=3 memory=1024 millicores=250 stable_window=70s"' b.json || fail "other settings"
changed() {
  sed "$1" service.yaml >changed.yaml
  exits 2 "$SIMULATE" run changed.yaml
  says err "$2"
}
changed 's/"3"/3/' 'line 7: .*quotation marks'
changed 's/1m10s/long/' 'line 7: .*expected a duration'
changed 's/containerConcurrency/containerConcurency/' 'line 9: .*did you mean "containerConcurrency"'
changed 's/percent: 90/percent: 80/' 'add up to 90'
changed 's,/v1,/v1alpha1,' 'no longer served'
wrong config.memory=64000 'Lambda allows 128 to 10240 MiB'
wrong 'config.functions=["a memory=64"]' 'Lambda allows 128 to 10240 MiB'

# A file promises nothing about pods: an overshoot is a finding, and the run goes on to its cost.
sed '/annotations\|metadata:$\|traffic/d; s/containerConcurrency: 20/containerConcurrency: 1/' service.yaml >single.yaml
exits 0 "$SIMULATE" run single.yaml
says out 'overshoot hello-00001 has [0-9]* pods, needs [0-9]* .*\.cost '

# Lambda adds pollers while a queue has work: 10 messages a second of 2 s each need 20.
cat >queue.json <<'END'
{"name": "queue", "duration": "130s", "clients": [{"target": "jobs", "interval": "100ms", "until": "120s"}], "systems": [
  {"name": "fn", "protocol": "serverless", "nodes": 3, "config": {"duration": "2s", "triggers": ["queue=jobs batch_size=1"]}},
  {"name": "jobs", "protocol": "queue", "nodes": 3}]}
END
exits 0 "$SIMULATE" run queue.json --verbose
says out 'queue.messages \([0-9]*\) sent: \1 deleted, 0 left'
says out 'most-instances [23][0-9] '
for line in concurrency=5 max_concurrency=8; do
  exits 0 "$SIMULATE" run queue.json --verbose --set "systems.0.config.triggers=[\"queue=jobs batch_size=1 $line\"]"
  says out "most-instances ${line#*=} "
done
