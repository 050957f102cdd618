#!/bin/sh
# kubernetes.sh [MACHINES [REPLICAS [OPTION...]]]: five virtual minutes of a cluster in three zones, with ten pods for each machine, in
# Deployments of REPLICAS that have probes, a Service and a budget. All are rolled at 60 s, and a zone is down from 65 s to 170 s.
set -eu

machines=${1:-1000}
replicas=${2:-100}
shift $(($# < 2 ? $# : 2))
awk -v machines="$machines" -v replicas="$replicas" 'BEGIN {
  printf "{name: `large-cluster`, duration: `300s`, quiet: `130s`, systems: [{name: `control`, protocol: `kubernetes`, nodes: 3,\n"
  printf "config: {actions: [{at: `60s`, set: `all`, image: `:v2`}], objects: [\n"
  for (i = 0; i * replicas < machines * 10; ++i) {
    name = "metadata: {name: `app" i "`}"
    label = "{app: `app" i "`}"
    printf "{apiVersion: `apps/v1`, kind: `Deployment`, %s, spec: {replicas: %d, selector: {matchLabels: %s},\n", name, replicas, label
    printf "template: {metadata: {labels: %s}, spec: {containers: [{name: `app`, image: `app%d:v1`,\n", label, i
    printf "resources: {requests: {cpu: `100m`, memory: `256Mi`}}, readinessProbe: {httpGet: {port: 80}}}]}}}},\n"
    printf "{apiVersion: `v1`, kind: `Service`, %s, spec: {selector: %s, ports: [{port: 80}]}},\n", name, label
    printf "{apiVersion: `policy/v1`, kind: `PodDisruptionBudget`, %s, spec: {maxUnavailable: 5, selector: {matchLabels: %s}}},\n", name, label
  }
  printf "]}},\n"
  for (zone = 0; zone < 3; ++zone) printf "{name: `z%d`, protocol: `kubelet`, nodes: %d},\n", zone, (machines + zone) / 3
  printf "{name: `load`, protocol: `kubernetes-load`, nodes: 1, config: {service: `app0`}}],\n"
  printf "zones: {a: [`z0`, `control-1`], b: [`z1`, `control-2`], c: [`z2`, `control-3`]},\n"
  printf "faults: [{at: `65s`, for: `105s`, crash: `a`}]}\n"
}' | sed 's/\([a-zA-Z][a-zA-Z]*\): /"\1": /g; s/`/"/g' | "${SIMULATE:-build/release/bin/simulate}" run - "$@"
