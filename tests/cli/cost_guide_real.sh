#!/bin/sh
# The figures of docs/guides/cost-and-latency.md for a real hour of arrivals.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs_data platform/arrivals/azure-llm-code.csv

cp docs/guides/cost/*.json "$scratch"
cd "$scratch"
cat "$real_data/platform/arrivals/azure-llm-code.csv" >arrivals.csv
exits 0 "$SIMULATE" sweep functions.json --vary scenario=group.json,fleet.json --seeds 1 --measure clients.p99-ms --against cost --svg cost.svg
says out 'functions.json 0.13 5[12][0-9] 0 group.json 0.5[56][0-9]* 12,[0-4][0-9]* 0 fleet.json 0.68 3,[34][0-9]* 0'
