#!/bin/sh
# simulate drill: no fix does harm, no harm passes in silence, and no error rests on an object that is not simulated.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/drill.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/drill.sh"
needs jq
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR"/tests/manifests/cases/*.yaml .

# edited SED CODE FILE TRIAL
edited() {
  sed "$1" "$3" >edited.yaml
  drills "$2" edited.yaml --trial "$4"
}
was_tried() { is '.findings[0].question | test("Tried without success")'; }

# ---- Fixes
drills 0 a-no-surge-under-quota.yaml --patch fixes.yaml
rules rollout-no-margin
found warning rollout-no-margin maxUnavailable '?'
no_match '^kind' fixes.yaml || fail "$(cat fixes.yaml)"
edited "s/pods: '2'/pods: '3'/" 0 a-no-surge-under-quota.yaml rollout-node-loss
found warning rollout-no-margin maxUnavailable '?'
edited 's/maxSurge: 0/maxSurge: 1/' 0 a-no-surge-under-quota.yaml rollout-node-loss
was_tried
edited "s/maxSurge: 0/maxSurge: 1/; s/pods: '2'/pods: '3'/" 0 a-no-surge-under-quota.yaml rollout-node-loss
found warning rollout-no-margin maxUnavailable 'strategy.rollingUpdate.maxUnavailable: 0$'
# That fix needs a third pod. An autoscaler or an operator may have taken its place.
mv edited.yaml roomy.yaml
cat roomy.yaml - >scaled.yaml <<'END'
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {minReplicas: 2, maxReplicas: 3, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
END
drills 0 scaled.yaml --trial rollout-node-loss
found warning rollout-no-margin maxUnavailable '?'
edited "s/pods: '3'/pods: '4'/" 0 scaled.yaml rollout-node-loss
found warning rollout-no-margin maxUnavailable strategy
for tight in 's/maxUnavailable: 1}/maxUnavailable: 0}/' 's/maxReplicas: 3/maxReplicas: 4/'; do
  edited "$tight" 0 scaled.yaml start
  rests quota-exceeded maxReplicas
done
edited '1i {apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: api}}\n---' 0 roomy.yaml rollout-node-loss
says out 'a quota may have no room'
sed '/^apiVersion: policy/,/^---/d; s/^ *readinessProbe:/&\n          initialDelaySeconds: 60/' roomy.yaml >bare.yaml
edited "s|pods: '3'|count/poddisruptionbudgets.policy: '0'|" 0 bare.yaml drain
found warning no-disruption-budget . '?'
edited "s|pods: '3'|count/poddisruptionbudgets.policy: '1'|" 0 bare.yaml drain
found warning no-disruption-budget . 'a PodDisruptionBudget'
drills 1 a-recreate.yaml --trial rollout
found error rollout-volume-deadlock strategy 'strategy.type: Recreate.*without --server-side'
# The patched files are read as the originals were, so what --set overwrites is no fix.
drills 1 c-quota-full.yaml --trial rollout --set 'systems.0.config.objects.0.spec.strategy={"rollingUpdate": {"maxUnavailable": 0}}'
was_tried
# A scenario that names its manifests, and one that has them.
echo '{"manifests": "c-quota-full.yaml"}' >named.json
exits 0 "$SIMULATE" import c-quota-full.yaml --out stored.json
for file in c-quota-full.yaml named.json stored.json; do
  drills 1 $file --trial rollout
  found error quota-exceeded maxUnavailable 'strategy.rollingUpdate.maxUnavailable: 1$'
done
# A scenario lacks the path of a probe, so its copy is a fix, but stays out of the patch.
sed 's|^ *readinessProbe:|        livenessProbe: {httpGet: {path: /live, port: 8080}}\n&|' roomy.yaml >live.yaml
exits 0 "$SIMULATE" import live.yaml --out live.json
drills 1 live.json --trial start --patch fixes.yaml --set 'systems.0.config.images=[{"start": "90s"}]'
found error liveness-kills-starting livenessProbe 'a startupProbe'
says err 'left out liveness-kills-starting'
no_match startupProbe fixes.yaml || fail "$(cat fixes.yaml)"

# ---- Harm
drills 1 b-unready-endpoints.yaml
found error requests-fail publishNotReadyAddresses '?'
is '.findings | map(.trial_name) | sort == ["bad-version", "drain", "rollout"]'
drills 1 b-selects-cache.yaml --trial start --strict
found warning port-undeclared '^spec.selector$' '?'
edited 's/^  selector: {app: shop}/&\n  clusterIP: None/' 0 b-selects-cache.yaml start
found warning port-undeclared '^spec.selector$' '?'
drills 1 b-hook-outlasts-grace.yaml --trial start --strict
found warning killed-after-grace terminationGracePeriodSeconds '?'
# No rule knows these: two pods cannot take the load of three, and pods that share a volume all stop first.
drills 1 good.yaml --trial drain --set load=25 --set 'images=[{"cost": "100ms", "workers": 1, "queue": 10}]'
found error requests-fail spec.selector '?'
edited 's/replicas: 1/replicas: 2/; s/^      containers:/      nodeSelector: {kubernetes.io\/hostname: one}\n&/' 0 claim-recreate.yaml rollout
found warning unexplained-harm spec '?'

# ---- What the files show
edited "s/pods: '3'/pods: '2'/" 1 c-quota-full.yaml start
found error quota-exceeded spec.replicas '?'
edited "s/pods: '3'/limits.cpu: '9'/" 0 c-quota-full.yaml start
rests quota-exceeded LimitRange
drills 1 c-missing-key.yaml --trial start
found error key-unresolved 'configMapKeyRef.key$' '?'
for sound in 's/key: mode/key: MODE/' 's/key: mode/&, optional: true/' 's/name: web, key/name: elsewhere, key/'; do
  edited "$sound" 0 c-missing-key.yaml start
  rules
done
edited 's/configMapKeyRef/secretKeyRef/; s/kind: ConfigMap/kind: Secret/; s/^data: .*/stringData: {MODE: hunter2}/' 1 c-missing-key.yaml start
no_match hunter2 out || fail "the report has the value of a Secret"
edited '/^data:/d' 0 c-missing-key.yaml start
rests key-unresolved 'no controller fills'
drills 1 c-ingress-port.yaml --trial start
is '.findings | map([.rule, .object, .place]) == [["route-without-backend", "Ingress web", "c-ingress-port.yaml:54"]]'
edited 's/number: 8080/number: 80/' 0 c-ingress-port.yaml start
rules
drills 1 c-millibytes.yaml --trial start
found error absurd-quantity limits.memory '?'
edited 's/requests: .*/limits: {ephemeral-storage: 500m}/' 1 roomy.yaml start
found error absurd-quantity limits.ephemeral-storage '?'
edited 's/^      containers:/      volumes: [{name: a, emptyDir: {sizeLimit: 500m}}, {name: b, emptyDir: {sizeLimit: 64Ki}}]\n&/' 0 roomy.yaml start
is '.findings | map(.field | test("0.*sizeLimit")) == [true]'
drills 1 c-500-cores.yaml --trial start --strict
found warning absurd-quantity requests.cpu '?'

# ---- Custom resources
drills 0 d-pods-of-a-rollout.yaml --strict
drills 0 d-replicas-from-keda.yaml --strict
for none in 'maxUnavailable: 0' 'minAvailable: 100%'; do
  edited "s/minAvailable: 1/$none/" 1 d-replicas-from-keda.yaml drain
  found error budget-blocks-drain . 'maxUnavailable: 1'
done
edited '/minReplicaCount/d' 0 d-replicas-from-keda.yaml drain
rests budget-blocks-drain ScaledObject/web
edited 's/scaleTargetRef: {name: web}/scaleTargetRef: {name: other}/' 1 d-replicas-from-keda.yaml drain
