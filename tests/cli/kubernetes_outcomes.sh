#!/bin/sh
# Nothing of a cluster is green in silence: it is refused, a violation, or listed as not checked. A correct one is not accused.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cp "$FAULTLINE_SOURCE_DIR"/tests/manifests/cases/*.yaml "$FAULTLINE_SOURCE_DIR"/tests/manifests/cases/*.json "$scratch"
cd "$scratch"

violates() { # CLAIM MANIFESTS OPTION...
  claim=$1
  shift
  exits 1 "$SIMULATE" run "$@" --set load=1
  says out "violation of [a-z-]*[.]$claim"
}
passes() { exits 0 "$SIMULATE" run "$@" --set load=1; }

# ---- Refused.
exits 2 "$SIMULATE" run invalid.yaml
for field in serviceAccountName seccompProfile hostPort fieldPath clusterIP externalTrafficPolicy loadBalancerSourceRanges; do
  says err "$field"
done
exits 2 "$SIMULATE" run apply-selector.json
says err '/actions/0/apply/0/spec/selector: the field is immutable'
# Also a field that a scenario does not keep.
claim() { echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: $1,
  accessModes: [ReadWriteOnce], resources: {requests: {storage: $2}}}}"; }
claim slow 1Gi >first.yaml
echo '{"manifests": ["good.yaml", "first.yaml"], "actions": [{"at": "20s", "apply": "second.yaml"}]}' >claim.json
claim slow 2Gi >second.yaml
exits 0 "$SIMULATE" validate claim.json
claim fast 1Gi >second.yaml
exits 2 "$SIMULATE" validate claim.json
says err 'storageClassName: the field is immutable'

# ---- Replicas.
exits 0 "$SIMULATE" replay apply-without-replicas.json --set load=1 --until 120s --show workloads
says out 'deployment/shop 1/1 '
exits 0 "$SIMULATE" replay hpa-external.yaml --set load=1 --until 100s --show workloads
says out 'deployment/shop 4/4 '

# ---- Jobs.
violates jobs-succeed job.yaml --set 'images=[{"exit_code": 1}]'
sed 's/backoffLimit: 1/backoffLimit: 9/' job.yaml >patient.yaml
violates containers-stay-up patient.yaml --set 'images=[{"exit_code": 1}]'
passes job.yaml --set 'images=[{"run_for": "1h"}]' --set duration=200s
says out 'Jobs that had not finished at the end: job/migrate'

# ---- Containers: those that a fault ends are not accused.
violates containers-stay-up good.yaml --set 'images=[{"crash_after": "20s"}]'
passes good.yaml --set 'faults=[{"at": "20s", "every": "10s", "until": "45s", "for": "1s", "kill": "m1"}]'
says out 'workloads whose containers were restarted: deployment/shop'

# ---- Drains.
drain='actions=[{"at": "30s", "drain": "all", "for": "5s"}]'
violates drains-finish tolerates-cordon.yaml --set "$drain"
says out 'pdb/till allows no eviction'
# In this seed the Job's pod is on a later node. On the first, the drain would evict it, and so mend the budget.
violates drains-finish budget-selects-job.yaml --set "$drain" --seed 2
says out 'SyncFailed.*job/migrate'
passes good.yaml --set 'actions=[{"at": "30s", "drain": "all", "for": "10min"}]' --set duration=200s
says out 'nodes whose drain had not finished at the end: m2, m3'

# ---- Dead wiring, in a run and in a sweep.
remarks() { # MANIFESTS PATTERN
  passes "$1"
  says out "$2"
  exits 0 "$SIMULATE" sweep "$1" --set load=1 --seeds 1 --jobs 1
  says out "$2"
}
remarks selector-typo.yaml 'Services that select no pod: shop.*workloads without requests: deployment/shop'
remarks hpa-no-request.yaml 'hpa/shop only keeps minReplicas and maxReplicas: the container shop of deployment/shop requests no cpu'
echo '{"manifests": "good.yaml", "actions": [{"at": "20s", "apply": "selector-typo.yaml"}]}' >broken.json
remarks broken.json 'Services that select no pod: shop'
# A route of weight 0, and one for a header that no load sends.
for route in '{route: [{destination: {host: shop}, weight: 0}, {destination: {host: other}, weight: 1}]}' \
  '{match: [{headers: {user: {exact: a}}}], route: [{destination: {host: shop}}]}'; do
  echo "{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: shop}, spec: {hosts: [shop], http: [$route]}}" >route.yaml
  passes good.yaml route.yaml --set duration=40s
  says out 'workloads without requests: deployment/shop'
done
passes good.yaml --json
json_holds out '.measures["kubernetes.remarks"] == null' || fail "good.yaml has remarks"

# ---- A request that a LimitRange gives is not missing.
exits 1 "$SIMULATE" drill hpa-no-request.yaml --trial start --runs 1 --jobs 1
echo '{apiVersion: v1, kind: LimitRange, metadata: {name: a}, spec: {limits: [{type: Container, defaultRequest: {cpu: 1}}]}}' >range.yaml
exits 0 "$SIMULATE" drill hpa-no-request.yaml range.yaml --trial start --runs 1 --jobs 1

# ---- An annotation for Faultline is kept, and changes no run.
digest() { "$SIMULATE" run "$1" --set duration=10s --json | digest_in; }
pod() { echo "{apiVersion: v1, kind: Pod, metadata: {name: a$1}, spec: {containers: [{name: a, image: a}]}}"; }
pod '' >plain.yaml
pod ', annotations: {faultline.dev/accept: no-pre-stop}' >annotated.yaml
same_text "$(digest plain.yaml)" "$(digest annotated.yaml)" || fail "an annotation has changed the run"
exits 0 "$SIMULATE" import annotated.yaml --json
says out '"faultline.dev/accept": *"no-pre-stop"'
