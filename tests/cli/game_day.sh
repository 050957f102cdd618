#!/bin/sh
# The trials of the game day, each with a manifest that fails and its mended twin; the default cluster; and what was assumed.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"
cases=$FAULTLINE_SOURCE_DIR/tests/manifests/cases

# made FILE FILTER: the objects of good.yaml as a list, changed by jq.
"$SIMULATE" import "$cases/good.yaml" --out good.json >/dev/null
made() {
  jq 'def pod: .[0].spec.template.spec; def server: pod.containers[0];
      def note(key; text): .[0].metadata.annotations["faultline.dev/" + key] = text;
      def scaler(least; most): . + [{apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: {name: "shop"},
        spec: {scaleTargetRef: {apiVersion: "apps/v1", kind: "Deployment", name: "shop"}, minReplicas: least, maxReplicas: most,
               metrics: [{type: "Resource", resource: {name: "cpu", target: {type: "Utilization", averageUtilization: 60}}}]}}]
        | server.resources.requests.cpu = "100m" | del(.[0].spec.replicas);
      def spread(key): pod.topologySpreadConstraints = [{maxSkew: 1, topologyKey: key, whenUnsatisfiable: "DoNotSchedule",
        labelSelector: {matchLabels: {app: "shop"}}}];
      def nodes(terms): pod.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms =
        [{matchExpressions: terms}];
      def other(name): .[0] | .metadata.name = name | .spec.selector.matchLabels.app = name | .spec.template.metadata.labels.app = name;
      .systems[0].config.objects | del(.[].metadata.annotations, .[0].spec.template.metadata.annotations) | '"$2"'
      | {apiVersion: "v1", kind: "List", items: .}' good.json >"$1"
}
# tried EXIT FILE TRIAL
tried() { exits "$1" "$SIMULATE" drill "$2" --trial "$3" --jobs 1 --json; }
finds() { is "[.findings[] | [.rule, .level]] | unique == [[\"$1\", \"$2\"]]"; }
passes() {
  tried 0 "$@"
  is '.findings == [] and .table[0].runs > 0'
}

# ---- peak
made peak.json 'scaler(2; 8)'
passes peak.json peak
made slow.json 'scaler(2; 8) | .[-1].spec.behavior.scaleUp.stabilizationWindowSeconds = 600'
tried 0 slow.json peak
finds autoscaler-misses-peak warning
is '.findings[0] | .field == "spec.behavior.scaleUp" and .fix != null'
# With an idle second container, the server's limit is a quarter of what the pod requests.
made throttled.json 'scaler(2; 8) | server.resources.limits.cpu = "100m"
  | pod.containers += [{name: "agent", image: "agent:1", resources: {requests: {cpu: "300m"}}}]'
tried 1 throttled.json peak
finds autoscaler-misses-peak error
is '.findings[0].fix.changes[0].value == 17'

# ---- apply
tried 1 "$cases/hpa-replicas.yaml" apply
finds replicas-under-autoscaler error
is '.findings[0] | .detail == "4 pods cut to 1" and .fix.changes == [{object: "Deployment shop", field: "spec.replicas", value: null}]'
made owned.json 'scaler(4; 8)'
passes owned.json apply
# To remove a number above 1 would cut the workload once, so the user is asked.
made equal.json 'scaler(3; 8) | .[0].spec.replicas = 3'
tried 0 equal.json apply
finds replicas-under-autoscaler warning
is '.findings[0] | .fix == null and (.question | test("edit-last-applied"))'

# ---- rollouts-zone-loss
made skewed.json 'spread("topology.kubernetes.io/zone")'
tried 1 skewed.json rollouts-zone-loss
finds rollout-skews-spread error
is '.findings[0].fix.changes[0].value == ["pod-template-hash"]'
made even.json 'spread("topology.kubernetes.io/zone") | pod.topologySpreadConstraints[0].matchLabelKeys = ["pod-template-hash"]'
passes even.json rollouts-zone-loss
is '.table[0].seconds_down == 0'

# ---- drain-crashes
tried 1 "$cases/good.yaml" drain-crashes
finds budget-keeps-unhealthy error
is '.findings[0].fix.changes[0].value == "AlwaysAllow"'
made evictable.json '.[2].spec.unhealthyPodEvictionPolicy = "AlwaysAllow"'
passes evictable.json drain-crashes
exits 0 "$SIMULATE" run evictable.json --set trial=drain-crashes:stated --set 'checks=["kubernetes.actions-apply"]' --json
is '.measures["kubernetes.drains"] == null'

# ---- dependency-down
database='. + [other("db"), (.[1] | .metadata.name = "db" | .spec.selector.app = "db")]'
made stated.json 'server.livenessProbe = {httpGet: {port: "http"}} | note("liveness-needs"; "managed-db")'
tried 1 stated.json dependency-down
finds liveness-follows-dependency error
# shellcheck disable=SC2016  # the variable is the container's
made shown.json "$database"' | server.env = [{name: "DB", value: "db"}]
  | server.livenessProbe = {exec: {command: ["sh", "-c", "pg_isready -h \"$DB\""]}}'
tried 0 shown.json dependency-down
finds liveness-follows-dependency warning
made unready.json 'note("readiness-needs"; "managed-db")'
tried 0 unready.json dependency-down
finds readiness-follows-dependency warning
made alone.json "$database"' | server.env = [{name: "DB", value: "db"}] | server.livenessProbe = {exec: {command: ["id", "db"]}}'
passes alone.json dependency-down

# ---- rollout-node-loss, and a quorum
two='.[0].spec.replicas = 2 | server.readinessProbe.initialDelaySeconds = 10'
made thin.json "$two"' | .[0].spec.strategy.rollingUpdate.maxUnavailable = 1'
tried 0 thin.json rollout-node-loss
finds rollout-no-margin warning
# Without a spare node, these pods could not roll out with maxUnavailable: 0.
made apart.json "$two"' | .[0].spec.strategy.rollingUpdate.maxUnavailable = 1
  | pod.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution =
    [{topologyKey: "kubernetes.io/hostname", labelSelector: {matchLabels: {app: "shop"}}}]'
tried 0 apart.json rollout-node-loss
finds rollout-no-margin warning
is '.findings[0].fix == null'
made careful.json "$two"
passes careful.json rollout-node-loss
made three.json '.[0].spec.strategy.rollingUpdate.maxUnavailable = 1'
passes three.json rollout-node-loss
made quorum.json '.[0].spec.strategy.rollingUpdate.maxUnavailable = 1 | note("quorum"; "majority")'
tried 0 quorum.json rollout-node-loss
finds rollout-no-margin warning
refused() {
  made wrong.json "$1"
  exits 2 "$SIMULATE" validate wrong.json
  says err "$2"
}
refused 'note("quorum"; "4")' 'from 1 to 3'
refused 'note("qourum"; "2")' 'did you mean "faultline.dev/quorum"'
refused 'note("liveness-needs"; "db")' 'no such probe'
refused 'note("readiness-needs"; "DB!")' 'expected a Service'
refused '.[0].spec.template.metadata.annotations["faultline.dev/quorum"] = "2"' 'not of its template'

# ---- A trial needs its premise, and the user's promises hold in it too.
exits 2 "$SIMULATE" run "$cases/good.yaml" --set trial=peak
says err 'peak needs a workload behind a Service'
echo '{"manifests": "careful.json", "promises": {"none": {"measure": "shop.errors", "below": "0.1%"}}}' >promised.json
tried 1 promised.json rollout-node-loss
finds promise-violated error

# ---- The default cluster has room.
passes "$cases/six-spread.yaml" drain
tried 1 "$cases/claim-rolling.yaml" rollout
is 'any(.findings[]; .rule == "rollout-volume-deadlock")'
tried 1 "$cases/budget-selects-cronjob.yaml" drain
finds budget-selects-unscalable error
made hosts.json 'spread("kubernetes.io/hostname") | .[0].spec.replicas = 6'
passes hosts.json drain
made pinned.json 'pod.nodeSelector["topology.kubernetes.io/zone"] = "east" | server.resources.requests.cpu = "1500m"'
passes pinned.json drain
made choosy.json '[(nodes([{key: "role", operator: "In", values: ["edge", "infra"]}, {key: "role", operator: "NotIn", values: ["edge"]}]) | other("a")),
  (nodes([{key: "role", operator: "DoesNotExist"}, {key: "generation", operator: "Gt", values: ["4"]}]) | other("b")),
  (nodes([{key: "kubernetes.io/arch", operator: "NotIn", values: ["amd64"]}]) | other("c")),
  (server.resources.limits = {"example.com/gpu": 2, "ephemeral-storage": "200Gi"} | other("d")),
  (spread("topology.kubernetes.io/zone") | pod.topologySpreadConstraints[0] |= (.minDomains = 4 | .labelSelector.matchLabels.app = "e")
   | .[0].spec.replicas = 4 | other("e"))]'
exits 0 "$SIMULATE" run choosy.json --set load=0 --set duration=40s --json
is '.measures["kubernetes.workloads"] | length == 5 and all(.ready == .desired)'

# ---- Load goes only where it has a meaning, and a test of Helm is no part of the cluster.
for port in '.protocol = "UDP"' '.name = "metrics"'; do
  made quiet.json ".[1].spec.ports[0] |= ($port)"' | . + [{apiVersion: "v1", kind: "Pod", spec: {containers: [{name: "t", image: "t"}]},
    metadata: {name: "probe", annotations: {"helm.sh/hook": "test"}}}]'
  "$SIMULATE" import quiet.json --out out >/dev/null
  is 'all(.systems[]; .protocol != "kubernetes-load") and all(.systems[0].config.objects[]; .kind != "Pod")'
  is '(.remarks | any(test("no load.*shop"))) and (.not_simulated | any(test("Pod probe")))'
done

# ---- A stored scenario knows what was assumed, until the figure is changed.
made costly.json '.[0].spec.replicas = 1 | server.resources.limits.cpu = "10m"'
"$SIMULATE" import costly.json --out stored.json >/dev/null
jq '.systems[0].config.images += [{"cost": "5ms", "workers": 1, "queue": 2}]' stored.json >assumed.json
tried 0 assumed.json start
is '.findings[0].rests_on == ["an assumed load"]'
jq '(.systems[] | select(.name == "load-shop") | .config.interval) = "90ms"' assumed.json >edited.json
tried 1 edited.json start

# ---- With many workloads the trials send fewer requests, and find the same.
# shellcheck disable=SC2016  # the variables are jq's
made many.json '[range(11) as $n | "w\($n)" as $name | other($name), (.[1] | .metadata.name = $name | .spec.selector.app = $name)]
  | del(server.lifecycle) | .[2].spec.template.spec.containers[0].livenessProbe = {httpGet: {port: "http"}, periodSeconds: 3}'
"$SIMULATE" import many.json --out many-stored.json >/dev/null
exits 0 "$SIMULATE" run many-stored.json --set trial=rollout --json
is '[.measures["kubernetes.workloads"] | to_entries[] | select(.value.failed > 0).key] == ["deployment/w0"]'
"$SIMULATE" run many-stored.json --set trial=burst --json >out || true
is '[.measures["kubernetes.workloads"] | to_entries[] | select(.value.restarts.liveness > 0).key] == ["deployment/w1"]'
is '.remarks | any(test("answers 2 requests a second"))'

# ---- The former names give the same runs.
digest_of() { "$SIMULATE" run "$cases/good.yaml" --set load=1 --json "$@" | digest_in; }
same_text "$(digest_of --set trial=roll-out --set nodes=4)" "$(digest_of --set trial=rollout --set nodes=4)" || fail "roll-out and rollout differ"
same_text "$(digest_of --set trial=machine-loss:m2)" "$(digest_of --set trial=node-loss:m2)" || fail "machine-loss and node-loss differ"
echo "six trials and their twins, the default cluster, and assumptions"
