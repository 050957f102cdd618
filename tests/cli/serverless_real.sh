#!/bin/sh
# Files that others wrote: two traces of Azure, and Services from Knative's documentation.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs_data platform/knative platform/arrivals
data=$real_data/platform

replay() {
  exits 0 "$SIMULATE" run serverless/burst --verbose --set duration=1h --set "clients=[{\"arrivals\": \"$data/arrivals/$1\"}]" --set "systems.0.config=$2"
}
# 199 invocations of 31 functions, whose durations sum to 10599.170 s.
replay azure-functions-2021.csv '{"timeout": "900s", "init": "0s", "memory": 1024, "prices": {"function-time": 3600, "invocations": 0}}'
says out '199 recorded arrivals.*serverless.cost 10599.170000.*serverless.invocations 199 ok.*and 26 more'
replay azure-llm-code.csv '{}'
says out '8,819 recorded arrivals.*not read: "ContextTokens", "GeneratedTokens".*serverless.invocations 8819 ok'

# The assumed load has 50 requests at once.
exits 0 "$SIMULATE" run "$data/knative/target-10.yaml" --verbose
says out 'serverless.most-instances [89] '
exits 0 "$SIMULATE" run "$data/knative/min-max.yaml" --verbose
says out 'serverless.cold-starts none.*serverless.most-instances 5 '
exits 0 "$SIMULATE" run "$data/knative/traffic.yaml" --verbose
says out 'tag-header-revision-2: 15[0-9]* invocations, [0-9]* cold serverless.bill'
exits 0 "$SIMULATE" run "$data/knative/config-autoscaler.yaml"
says out '_example sets nothing'
