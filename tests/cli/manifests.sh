#!/bin/sh
# Manifests in place of a scenario: every way to give them, what a scenario can add, YAML, and Secrets.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq zstd
cd "$scratch"
web=$FAULTLINE_SOURCE_DIR/scenarios/manifests/web.yaml
made=$FAULTLINE_SOURCE_DIR/scenarios/manifests/well-made.yaml

workload='.measures["kubernetes.workloads"]["deployment/web"]'
control='.scenario.systems[0].config'

# ---- One run, however the objects come.
exits 0 "$SIMULATE" run "$web" --json --bundle bundle.json
is "$workload | .ready == 3 and .requests > 100 and .failed == 0"
is '.remarks | any(test("a default cluster: 3 nodes .* in 3 zones"))'
digest=$(jq -r .digest out)
same() {
  "$@" --json >out || fail "$*: exit $?"
  is ".digest == \"$digest\""
}
mkdir -p app/more app/.github
sed '/^---/,$d' "$web" >app/deployment.yaml
sed '1,/^---/d' "$web" >app/more/service.yml
echo 'on: push' >app/.github/ci.yaml
same "$SIMULATE" run app/deployment.yaml app/more/service.yml
same "$SIMULATE" run app
same "$SIMULATE" run - <"$web"
same "$SIMULATE" run app/deployment.yaml - <app/more/service.yml
sed 's/$/\r/' "$web" | { printf '\357\273\277' && cat; } | same "$SIMULATE" run -
echo '{"manifests": ["deployment.yaml", "more"]}' >app/scenario.json
same "$SIMULATE" run app/scenario.json
"$SIMULATE" import - --out imported.json <"$web" >out
says out '3 pods, requests of 750m and 384Mi'
same "$SIMULATE" run imported.json
jq '{apiVersion: "v1", kind: "List", items: .systems[0].config.objects}' imported.json | same "$SIMULATE" run -
exits 0 "$SIMULATE" sweep app --seeds 1..2
exits 0 "$SIMULATE" validate app
exits 0 "$SIMULATE" replay app --until 30s --show pods
says out 'web-.* 1/1 Running'
rm -r app
exits 0 "$SIMULATE" replay bundle.json
exits 2 "$SIMULATE" run imported.json imported.json
says err 'only one'

# ---- What a scenario adds.
sed 's/value: "http/value: "https/' "$made" >v2.yaml
cat >scenario.json <<END
{"manifests": "$made", "machines": {"count": 4, "cpu": 2}, "load": {"web": 5},
 "images": [{"image": "example.com/web", "start": "20s"}], "actions": [{"at": "100s", "apply": "v2.yaml"}]}
END
exits 0 "$SIMULATE" run scenario.json --json
is "$workload | .first_ready_ms > 20000 and .rested_ms > 160000 and .failed == 0"
is '.measures["kubernetes.workloads"]["statefulset/store"] | .rested_ms < 100000 and .requests > 100'
is '.remarks | any(test("4 nodes of 2 cores")) and any(test("5 requests a second to web$"))'
exits 0 "$SIMULATE" run scenario.json --set nodes.count=5 --json
is '.remarks | any(test("5 nodes of 2 cores"))'
for wrong in 'nodes=0 /nodes' 'load={"wbe":1} mean "web"' 'trial=rolout mean "rollout"' 'images=1 a list' 'traces=no.json no.json'; do
  exits 2 "$SIMULATE" run "$web" --set "${wrong%% *}"
  says err "${wrong#* }"
done
cat >traces.json <<'END'
[{"traceId": "1", "id": "1", "kind": "SERVER", "name": "get", "timestamp": 1000000, "duration": 50000, "localEndpoint": {"serviceName": "store"}},
 {"traceId": "1", "id": "2", "parentId": "1", "kind": "SERVER", "name": "ask", "timestamp": 1005000, "duration": 40000,
  "localEndpoint": {"serviceName": "Web-Service"}}]
END
exits 0 "$SIMULATE" import "$made" traces.json --out traced.json --json
is "$control.images | map(select(.workload == \"statefulset/store\"))[0].settings.endpoints[0] | .time == \"10ms\" and .calls[0].to == \"default/web\""
is "$control.images | all(.calls == null)"
exits 0 "$SIMULATE" run traced.json --json
is "$workload | .requests > 50 and .failed == 0"

# ---- The default cluster has room, and what the pods ask for.
# pod LINE: a Deployment with this line in its pod, or in its container if it is indented.
pod() {
  printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n  replicas: %s\n  selector: {matchLabels: {app: web}}\n' "${2:-3}"
  printf '  template:\n    metadata: {labels: {app: web}}\n    spec:\n      containers:\n      - name: c\n        image: i\n      %s\n' "$1"
}
for line in '  resources: {requests: {cpu: 30, memory: 100Gi}}' '  resources: {limits: {nvidia.com/gpu: 2}}' \
  '  ports: [{containerPort: 80, hostPort: 80}]' 'nodeSelector: {disk: ssd, topology.kubernetes.io/zone: eu-1a}' 'nodeName: mine' \
  'topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]' \
  'priorityClassName: high' 'volumes: [{name: v, persistentVolumeClaim: {claimName: absent}}]'; do
  pod "$line" 7 >big.yaml
  exits 0 "$SIMULATE" run big.yaml --json
  is "$workload.ready == 7"
done
pod 'schedulerName: mine' >other.yaml
printf -- '---\n{apiVersion: example.com/v1, kind: Service, metadata: {name: web}}\n' >>other.yaml
exits 0 "$SIMULATE" run other.yaml
says out 'not simulated: 1 Service'
says out 'not simulated: schedulerName of Deployment web'

# ---- YAML.
# refused WORDS: the text on standard input is, with these words.
refused() {
  cat >bad.yaml
  exits 2 "$SIMULATE" run bad.yaml
  says err "bad.yaml: $1"
}
for pair in 010=8 0x10=16 1_0=10 0o11=9 +2=2 3.0=3; do
  pod '' "${pair%=*}" >number.yaml
  exits 0 "$SIMULATE" import number.yaml --json
  is "$control.objects[0].spec.replicas == ${pair#*=}"
done
pod 'nodeSelector: {<<: [{a: first}, {a: second, b: second}], b: own, c: !!str 1, d: "no", e: 1.2.3}' >merged.yaml
exits 0 "$SIMULATE" import merged.yaml --json
is "$control.objects[0].spec.template.spec.nodeSelector == {a: \"first\", b: \"own\", c: \"1\", d: \"no\", e: \"1.2.3\"}"
pod 'nodeSelector: {example.com/a: no}' | refused 'line 13: spec.template.spec.nodeSelector.example.com/a: found a boolean'
pod '  imagePulPolicy: Never' | refused 'line 13: spec.template.spec.containers\[0\].imagePulPolicy: unknown field, did you mean'
pod '  image: again' | refused 'line 13: spec.template.spec.containers\[0\].image: duplicate key, in lines 12 and 13'
pod '  workingDir: "open' | refused 'line 14: this is not YAML.* begins in line 13'
pod '  workingDir: {{ .Values.dir }}' | refused 'line 13: this is a template'
pod 'volumes: &v [*v]' | refused 'line 13: this alias has no complete anchor'
printf '# nothing\n---\n' | refused 'it is empty'
printf 'apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: a}\nspec:\n  schedule: "61 * * * *"\n  jobTemplate: {spec: {template: {spec: %s}}}\n' \
  '{restartPolicy: Never, containers: [{name: c, image: i}]}' | refused 'line 5: spec.schedule: found "61"'
head -c 100000 /dev/zero | tr '\0' '[' | refused 'line 1: this is nested deeper than 100 levels'
awk 'BEGIN { print "a0: &a0 [x, x]"; for (i = 1; i < 60; ++i) printf "a%d: &a%d [*a%d, *a%d]\n", i, i, i - 1, i - 1 }' |
  refused 'line 1[0-9]: anchors and aliases add more than 200000 values'
awk 'BEGIN { print "a0: &a0 x"; for (i = 1; i < 200; ++i) printf "a%d: &a%d [*a%d]\n", i, i, i - 1 }' | refused 'line 101: this is nested deeper'

# ---- The value of a Secret is nowhere: aHVudGVyMg== is hunter2.
secret() { printf -- '---\napiVersion: v1\nkind: Secret\nmetadata: {name: s, annotations: {copy: hunter2}}\n%s\n' "$1"; }
{
  cat "$web"
  secret 'data: {a: aHVudGVyMg==}'
  secret 'stringData: {a: hunter2}'
} >secret.yaml
# A cluster that is too small fails a claim, and so the report has the command that repeats the run.
# shellcheck disable=SC2002 # only a pipe cannot be read again
cat secret.yaml | exits_reading 1 "$SIMULATE" run - --set nodes=2 --verbose --trace trace.jsonl --bundle secret.json
cat "$scratch/out" "$scratch/err" >all
grep -q '^reproduce' all || fail "no command in $(tail all)"
grep -q 'not simulated: 2 Secret' all || fail "the Secrets are not listed"
jq -r .run.trace secret.json | base64 -d | zstd -dc >>all
"$SIMULATE" import secret.yaml --out - >>all
for line in 'data: {a: hunter2!}' 'data: hunter2' 'data: {a: [hunter2]}' 'stringData: {a: *hunter2}' 'stringData: {a: "hunter2' \
  'stringData: {a: hunter2, a: hunter2}' 'stringData: {a:hunter2}'; do
  secret "$line" | refused 'line [56]'
  cat err >>all
done
no_match -e hunter2 -e aHVudGVyMg all trace.jsonl secret.json || fail "a Secret is told"

# ---- Istio: who gets a sidecar.
# containers READY FILE...
containers() {
  ready=$1
  shift
  exits 0 "$SIMULATE" replay "$@" --until 30s --show pods
  [ "$(grep -c " $ready  *Running" out)" -eq 3 ] || fail "$*: expected three pods with $ready: $(cat out)"
}
labelled() { echo "{apiVersion: v1, kind: Namespace, metadata: {name: $1, labels: {$2}}}" >namespace.yaml; }
echo '{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: web}, spec: {host: web}}' >rule.yaml
containers 1/1 "$web"
containers 2/2 "$web" rule.yaml
labelled default 'istio-injection: enabled'
containers 2/2 "$web" namespace.yaml
sed 's|^    metadata:$|&\n      annotations: {sidecar.istio.io/inject: "false"}|' "$web" >refusing.yaml
containers 1/1 refusing.yaml namespace.yaml
labelled default 'istio-injection: disabled, istio.io/rev: stable'
containers 1/1 "$web" namespace.yaml
labelled shop 'istio.io/rev: stable'
containers 1/1 "$web" namespace.yaml rule.yaml
exits 0 "$SIMULATE" run "$web" namespace.yaml
says out 'the namespace "shop" gets sidecars, and has no pods'
echo '{"actions": [{"at": "40s", "apply": "rule.yaml"}]}' >later.json
containers 2/2 later.json "$web"
exits 0 "$SIMULATE" run "$web" rule.yaml --json
is "$workload | .requests > 100 and .failed == 0"
is '.claims | any(.name == "mesh.configuration-converges" and .status == "holds")'
