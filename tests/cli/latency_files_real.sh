#!/bin/sh
# Round trips that others measured between the regions of AWS.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/far.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/far.sh"
needs_data platform/latency/aws-2020

real=$real_data/platform/latency/aws-2020
far 0 --set "network.latency_files=$real"
says out 'latency p50 70.[45]ms'
# All 19 files.
nodes='' regions=''
for file in "$real"/*.dat; do
  region=$(basename "$file" .dat)
  nodes="$nodes\"at-$region\"," regions="$regions\"$region\": \"at-$region\","
done
far 0 --set "network.latency_files=$real" --set "systems=[{\"name\": \"web\", \"protocol\": \"service\", \"nodes\": [$nodes], \"config\": {\"service_time\": \"0s\"}}]" \
  --set "regions={$regions}" --set clients.0.near=ap-southeast-2
says out 'max 41[2-9]ms'
