#!/bin/sh
# Kubernetes takes its machines from an autoscaling group: it grows for pending pods, as far as they need, and shrinks again.
set -eu
# shellcheck source=tests/support/script.sh
. tests/support/script.sh

scenario=cluster-autoscaler/pending-pods
# at TIME MACHINES PODS [ARGUMENTS...]: so many instances and pods run then.
at() {
  time=$1 expected="$2 $3"
  shift 3
  exits 0 "$SIMULATE" replay $scenario --until "$time" --show instances --show pods "$@"
  [ "$(grep -c '^ *i-.* running' "$scratch/out") $(grep -c 'web-.* Running' "$scratch/out")" = "$expected" ] ||
    fail "at $time, expected $expected: $(cat "$scratch/out")"
}

at 25s 1 2
at 110s 4 8
at 290s 4 8
at 470s 1 1
exits 0 "$SIMULATE" sweep $scenario --seeds 1..3

at 110s 3 6 --set systems.1.config.groups.0.max=3
# No machine helps a pod that is too large, or that wants a label which none has.
pod=systems.0.config.objects.0.spec.template.spec
at 110s 1 0 --set $pod.containers.0.resources.requests.cpu=5
at 110s 1 0 --set "$pod.nodeSelector={\"disk\": \"ssd\"}"
# Machines whose names were used before are drained too.
again='{"at": "480s", "scale": "deployment/web", "replicas": 8}, {"at": "600s", "scale": "deployment/web", "replicas": 1}'
twice="systems.0.config.actions=[{\"at\": \"30s\", \"scale\": \"deployment/web\", \"replicas\": 8}, {\"at\": \"300s\", \"scale\": \"deployment/web\", \"replicas\": 1}, $again]"
at 590s 4 8 --set duration=900s --set "$twice"
at 890s 1 1 --set duration=900s --set "$twice"

# Without the cloud's control plane, the pods wait.
at 110s 1 2 --set 'faults=[{"at": "20s", "crash": "cloud"}]'
exits 1 "$SIMULATE" run $scenario --set "systems.2.config={\"hosts\": 1, \"vcpus\": 4}" --set 'checks=["cluster-autoscaler.pods-get-machines"]' \
  --strict
says out 'pods wait for 2 more machines'
exits 2 "$SIMULATE" run $scenario --set systems.4.config.group=others
says err 'cloud has no group "others"'
