#!/bin/sh
# Manifests that others wrote.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/manifests.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/manifests.sh"
needs_data platform/kubernetes platform/kubernetes-odd platform/istio
data=$real_data/platform
needs jq
cd "$scratch"

runs kubernetes/online-boutique 12 1570m 1368Mi 12 16 '12 Deployment, 12 Service, 11 ServiceAccount' shoppingassistantservice
runs kubernetes/sock-shop 14 799m 1700Mi 14 1 'not simulated: 1 Namespace'
runs kubernetes/bookinfo 6 0m 0Mi 6 0
runs kubernetes/guestbook 6 600m 600Mi 6 0
runs kubernetes/zookeeper 3 1500m 3072Mi 3 0 '3 nodes'
runs kubernetes/cassandra 3 1500m 3072Mi 3 0 'no Service, so one is assumed: cassandra' 'not simulated: lifecycle.preStop'
runs kubernetes/php-apache 1 200m 0Mi 1 0
runs kubernetes/php-apache-hpa 0 0m 0Mi 0 0 'not in the files: Deployment php-apache'
runs kubernetes/podinfo 1 100m 64Mi 1 0
runs kubernetes/podinfo-hpa 0 0m 0Mi 0 0
runs kubernetes/helm-etcd 3 750m 768Mi 3 1 '1 NetworkPolicy' 'helm.sh/hook'
runs kubernetes/helm-ingress-nginx 1 100m 90Mi 2 0
runs kubernetes-odd/list 1 0m 0Mi 1 0 '4 Service'
runs kubernetes-odd/alias 1 0m 0Mi 1 0 '1 Broker, 1 Namespace, 1 Trigger'
runs kubernetes-odd/crlf 0 0m 0Mi 3 0 '1 DaemonSet'
runs kubernetes-odd/octal 0 0m 0Mi 0 0 '1 CronJob'
runs kubernetes-odd/kyaml 1 200m 0Mi 1 0
exits 0 "$SIMULATE" import "$data/kubernetes-odd/octal.yaml" --out -
no_match defaultMode out || fail "a field that is not simulated is kept"
sed 's/replicas: .*/replicas: 010/' "$FAULTLINE_SOURCE_DIR/scenarios/manifests/web.yaml" >octal.yaml
exits 0 "$SIMULATE" import octal.yaml --out -
says out '"replicas": 8'
exits 0 "$SIMULATE" run "$data/kubernetes/podinfo.yaml" "$data/kubernetes/podinfo-hpa.yaml" --json
is "${workloads}[\"deployment/podinfo\"].ready == 2"

for pair in 'old-version line 1: apiVersion: Deployment is not served in extensions/v1beta1' 'duplicate-key line 13: spec.selector: duplicate' \
  'unknown-field line 6: spec.ipFamily: unknown field' 'patch line 5: .patch: this is a patch of Kustomize' 'template line 4: .* render it'; do
  exits 2 "$SIMULATE" run "$data/kubernetes-odd/${pair%% *}.yaml"
  says err "${pair%% *}.yaml: ${pair#* }"
done

# ---- Istio's rules steer the requests.
for file in "$data"/istio/*.yaml; do exits 0 "$SIMULATE" run "$file"; done
exits 0 "$SIMULATE" replay "$data/istio/all-fields.yaml" --until 20s --show control-1 --json
for words in '"max_requests":33,"max_per_host":99,"max_pending":14,"max_retries":4' '"max_ejection":"11%"' '"ring-hash"' '"ring_size":42'; do
  says out "$words"
done
# routed SERVICE HEADER FILE...
routed() {
  printf '{"load": {"%s": 20}, "systems": [{"name": "load-%s", "config": {"headers": ["%s"], "timeout": "10s"}}]}' "$1" "$1" "$2" >load.json
  service=".measures[\"kubernetes.services\"][\"$1\"]"
  shift 2
  exits 0 "$SIMULATE" run load.json "$@" --json
}
bookinfo=$data/kubernetes/bookinfo.yaml
subsets=$data/istio/bookinfo-subsets.yaml
split='(.by_workload["deployment/reviews-v2"] / .requests | . > 0.07 and . < 0.13) and .by_workload["deployment/reviews-v3"] == null and .failed == 0'
routed reviews a=b "$bookinfo" "$subsets" "$data/istio/bookinfo-90-10.yaml"
is "$service | $split"
says out 'subset v2-mysql of ratings'
is '.measures["mesh.attempts"] | test("^reviews[|]v1 [0-9]+, reviews[|]v2 [0-9]+$")'
exits 0 "$SIMULATE" replay load.json "$bookinfo" "$subsets" "$data/istio/bookinfo-90-10.yaml" --until 30s --show pods
[ "$(grep -c ' 2/2 ' out)" = 6 ] || fail "not every pod of Bookinfo has its sidecar"
for version in v1 v2; do
  echo "--- {apiVersion: v1, kind: Service, metadata: {name: reviews-$version}, spec: {selector: {app: reviews, version: $version}, ports: [{port: 9080}]}}"
done >versions.yaml
routed reviews a=b "$bookinfo" versions.yaml "$data/istio/gateway-api-90-10.yaml"
is "$service | $split"
routed ratings end-user=jason "$bookinfo" "$subsets" "$data/istio/bookinfo-abort.yaml"
is "$service | .failures.injected == .requests and .requests > 100"
routed ratings end-user=other "$bookinfo" "$subsets" "$data/istio/bookinfo-abort.yaml"
is "$service | .failed == 0 and .requests > 100"
routed ratings end-user=jason "$bookinfo" "$subsets" "$data/istio/bookinfo-delay.yaml"
is "$service | .failed == 0"
exits 0 "$SIMULATE" run load.json "$bookinfo" "$subsets" "$data/istio/bookinfo-delay.yaml" --json --set systems.0.config.timeout=6900ms
is "$service | .failed == .requests and .requests > 100"

sed 's/reviews/recommendation/g' "$bookinfo" >recommendation.yaml
routed recommendation a=b recommendation.yaml "$data/istio/breaker.yaml" "$data/istio/mirror.yaml" --set load.recommendation=2
is "$service.by_workload | keys == [\"deployment/recommendation-v1\"]"
is '.measures | tostring | test("recommendation-v2")'
routed recommendation a=b recommendation.yaml "$data/istio/timeout.yaml" --set 'images=[{"cost": "1100ms", "workers": 100, "settings": {"service_distribution": "fixed"}}]'
is "$service | .failed == .requests and .requests > 100"
routed recommendation a=b recommendation.yaml "$data/istio/breaker.yaml" --set 'images=[{"cost": "500ms"}]'
is "$service.failures.overload > 100"
