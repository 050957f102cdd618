#!/bin/sh
# The judgement of simulate drill, on manifests that differ from a good one in one thing: what is a finding, which findings are
# errors, and where a question stands in place of a fix.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/drill.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/drill.sh"
needs jq
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/tests/manifests/cases/*.yaml .

drills 0 good.yaml
rules
drills 0 exporter-first.yaml --trial rollout --trial bad-version
rules
drills 0 hpa-external.yaml --trial start --trial drain
rules
# The canary is a single pod, but its Service is never down.
drills 0 canary.yaml --trial drain --trial zone-loss
rules

# ---- Volumes
drills 1 claim-rolling.yaml --trial rollout
found error rollout-volume-deadlock spec.strategy 'strategy.type: Recreate [^;]*$'
drills 1 claim-one-pod.yaml --trial rollout --set nodes=6
found error rollout-volume-deadlock spec.strategy 'strategy.type: Recreate [^;]*$'
drills 0 claim-recreate.yaml --trial rollout --trial drain
rules single-replica
found warning single-replica spec.replicas '?'
sed 's/replicas: 1/replicas: 3/' claim-one-pod.yaml >contested.yaml
drills 1 contested.yaml --trial start
found error volume-contested volumes '?'
{
  cat claim-one-pod.yaml
  echo ---
  sed -n '/^apiVersion: batch/,$p' budget-selects-cronjob.yaml
  echo '          volumes: [{name: data, persistentVolumeClaim: {claimName: wiki}}]'
} >backup.yaml
drills 1 backup.yaml --trial start
is '.findings | map([.rule, .level, .workload]) == [["volume-contested", "error", "cronjob/report"]]'

# ---- Ports
drills 1 probe-port-name.yaml --trial start --trial drain
rules probe-port-unresolved
found error probe-port-unresolved 'readinessProbe.httpGet.port$' '?'
drills 1 target-port-name.yaml --trial start
found error service-port-unresolved 'ports.0..targetPort$' '?'
is '.findings[0].harm.failed > 0'
sed 's/^  - {port: 80, targetPort: http}/  - {name: a, port: 80, targetPort: 9999}\n  - {name: b, port: 81, targetPort: debug}/' good.yaml >side.yaml
drills 0 side.yaml --trial start
found warning service-port-unresolved 'ports.1..targetPort$' '?'
drills 1 exporter-hides.yaml --trial rollout --trial bad-version
found error no-pre-stop 'containers.1..lifecycle' lifecycle
is '.findings | any(.rule == "no-readiness-probe" and (.field | test("containers.1.")))'
drills 0 admin-port.yaml --trial burst
rules
# No further node would help this rollout.
sed '/^---/,$d; s/^  template:/  updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}\n&/' host-port-protocol.yaml >surge.yaml
drills 1 surge.yaml --trial rollout
found error rollout-no-room 'maxSurge$' 'maxSurge: 0'

# ---- Drains
drills 1 tolerates-cordon.yaml --trial drain
found error budget-blocks-drain minAvailable '?'
is '.table | map(select(.ended | not) | .workload) == ["deployment/till"]'
is '.not_checked | tostring | test("without a port or a Service.*deployment/agent")'
for file in budget-selects-job budget-selects-cronjob; do
  drills 1 $file.yaml --trial drain
  rules budget-selects-unscalable
  found error budget-selects-unscalable '^spec.selector$' 'part: web'
done
{ cat good.yaml; echo ---; sed -n '/^apiVersion: policy/,$p' good.yaml | sed 's/name: shop/name: second/'; } >two.yaml
drills 1 two.yaml --trial drain
found error budgets-overlap spec.selector '?'
drills 0 six-spread.yaml --trial drain
rules
drills 1 six-spread.yaml --trial drain --set nodes=3
rules drain-unfinished
found error drain-unfinished topologySpreadConstraints '?'

# ---- Wiring that is dead
drills 1 selector-typo.yaml --trial start
found error service-without-pods spec.selector '?'
is '(.table | all(.no_requests)) and (.not_checked | tostring | test("without requests.*deployment/shop"))'
# A program may label its leader, and a controller labels each pod.
leader() { cat good.yaml; printf -- '---\n{apiVersion: v1, kind: Service, metadata: {name: leader}, spec: {ports: [{port: 8080}], selector: {app: shop, %s}}}\n' "$1"; }
leader 'role: leader' >leader.yaml
drills 0 leader.yaml --trial start
found warning service-without-pods spec.selector '?'
leader 'pod-template-hash: abc' >hashed.yaml
drills 0 hashed.yaml --trial start
rules
sed '$s/app: shop/app: shopp/' good.yaml >unprotected.yaml
drills 1 unprotected.yaml --trial start
found error budget-without-pods spec.selector '?'
sed 's/^  selector: {app: shop, part: web}/  selector: {app: shop}/; s/targetPort: http/targetPort: 8080/' budget-selects-cronjob.yaml >wide.yaml
drills 1 wide.yaml --trial start
found error service-selects-job spec.selector '?'
drills 1 hpa-no-request.yaml --trial start
found error autoscaler-cannot-act 'requests.cpu$' '?'
drills 1 hpa-replicas.yaml --trial apply
found error replicas-under-autoscaler spec.replicas 'no spec.replicas'
drills 1 job.yaml --trial start --set 'images=[{"exit_code": 1}]'
found error job-failed image '?'
drills 1 budget-selects-cronjob.yaml --trial start --set 'images=[{"image": "task", "exit_code": 1}]'
found error job-failed 'jobTemplate.*image' '?'

# plus OBJECT CODE LEVEL RULE FIELD: the good manifests with one more object.
plus() {
  printf '%s\n---\n%s\n' "$(cat good.yaml)" "$1" >plus.yaml
  drills "$2" plus.yaml --trial start
  found "$3" "$4" "$5" '?'
}
route() {
  echo "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: r},
    spec: {parentRefs: [{group: '', kind: Service, name: shop}], rules: [{backendRefs: [$1]}]}}"
}
plus "$(route '{name: shop, port: 8080}')" 1 error route-without-backend spec.rules
plus "$(route '{name: shop, port: 80}, {name: elsewhere, port: 80}')" 0 warning route-without-backend spec.rules
autoscaler() {
  echo "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: $1},
    spec: {scaleTargetRef: {apiVersion: apps/v1, kind: $2, name: shop}, minReplicas: 3, maxReplicas: 3}}"
}
plus "$(autoscaler a DaemonSet)" 1 error autoscaler-cannot-act scaleTargetRef
plus "$(autoscaler a Deployment; echo ---; autoscaler b Deployment)" 1 error autoscaler-cannot-act scaleTargetRef

# edited SED TRIAL CODE LEVEL RULE FIELD FIX: the good manifests with one change.
edited() {
  sed "$1" good.yaml >edited.yaml
  drills "$3" edited.yaml --trial "$2"
  found "$4" "$5" "$6" "$7"
}
edited 's/, targetPort: http//' start 0 warning port-undeclared targetPort '?'
edited 's/httpGet: {port: http}/httpGet: {port: 80}/' start 0 warning port-undeclared readinessProbe '?'
edited 's/periodSeconds: 5/initialDelaySeconds: 20/; s/^  replicas: 3/&\n  progressDeadlineSeconds: 15/' \
  start 1 error progress-deadline-too-short progressDeadline '?'
edited 's/maxUnavailable: 1/maxUnavailable: 100%/' drain 0 warning budget-too-loose maxUnavailable 'maxUnavailable: 1'
sed 's/replicas: 3/replicas: 0/' good.yaml >none.yaml
drills 1 none.yaml --trial start --set 'load={"shop": 5}'
found error requests-fail spec.selector '?'

# ---- Warnings, and fixes that would do harm
drills 0 controller.yaml
is '.findings | all(.level == "warning" and .fix == null)'
drills 0 own-hook.yaml --trial rollout
found warning no-pre-stop 'preStop$' '?'
rests no-pre-stop 'hook that takes no time'
drills 0 has-the-sleep.yaml --trial drain
rules single-replica
found warning single-replica spec.replicas '?'
drills 0 good.yaml --trial burst --runs 1 --set 'promises={"few": {"measure": "shop.errors", "below": "1%"}}'
found warning promise-violated spec '?'
# A stated load makes the outage an error.
drills 1 has-the-sleep.yaml --trial drain --set load=5
# A second pod would end the outage, but this one may run only in one zone: the fix does not hold in all trials.
spread='      topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}]'
sed "s|^      containers:|$spread\n&|" has-the-sleep.yaml >may-scale.yaml
drills 0 may-scale.yaml --trial drain
found warning single-replica spec.replicas 'replicas: 2 and a PodDisruptionBudget'
sed 's|^      containers:|      volumes: [{name: data, hostPath: {path: /data}}]\n&|' may-scale.yaml >host-path.yaml
drills 0 host-path.yaml --trial drain
found warning single-replica spec.replicas '?'
sed 's|^      containers:|      nodeSelector: {topology.kubernetes.io/zone: a}\n&|' may-scale.yaml >one-zone.yaml
drills 0 one-zone.yaml --trial drain --set nodes=6
found warning single-replica spec.replicas '?'
is '.findings[0].question | test("Tried without success")'
# The other containers of a pod sleep too.
sed '/lifecycle:/,+2d' exporter-first.yaml >abrupt.yaml
drills 1 abrupt.yaml --trial rollout
is '.findings[0].fix.changes | length == 2'

# ---- One cause in many workloads is one finding, whatever the place of the container
{ sed '/lifecycle:/,+2d; s/shop/till/g' good.yaml; echo ---; cat exporter-hides.yaml; } >both.yaml
drills 1 both.yaml --trial rollout
is '.findings | map(select(.rule == "no-pre-stop")) | (map(.number) | unique | length) == 1 and (map(.field) | unique | length) == 2'

# ---- A stated quorum
sed '0,/^metadata: {name: shop}/s||metadata: {name: shop, annotations: {faultline.dev/quorum: majority}}|' good.yaml >quorum.yaml
drills 0 quorum.yaml --trial drain
rules
sed 's/maxUnavailable: 1/maxUnavailable: 2/' quorum.yaml >loose.yaml
drills 1 loose.yaml --trial drain
found error quorum-lost maxUnavailable 'maxUnavailable: 1'
