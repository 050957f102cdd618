#!/bin/sh
# sweep --vary scenario= and --against.
set -eu
# shellcheck source=tests/support/script.sh
. tests/support/script.sh

cp docs/guides/cost/*.json "$scratch"
cd "$scratch"
designs() {
  code=$1
  shift
  exits "$code" "$SIMULATE" sweep functions.json --vary scenario=group.json,fleet.json --seeds 1 --measure clients.p99-ms "$@"
}

printf 'time\n1\n2\n' >arrivals.csv
designs 0 --against cost --svg cost.svg --set duration=30min
says out 'fleet.json 0.34 '
[ "$(grep -c '<circle' cost.svg)" -eq 3 ] || fail "the drawing has not one point for each design"
grep -q '>3: scenario=fleet.json<' cost.svg || fail "the drawing has no legend"
designs 2 --against costs --svg cost.svg
says err '--against: found "costs", did you mean "cost"'
exits 2 "$SIMULATE" sweep functions.json --vary scenario=../none.json
says err '../none.json: cannot read it'
exits 1 "$SIMULATE" sweep cloud/shuffle-sharding --vary scenario=cloud/retry-without-token --seeds 1
says out 'reproduce .* run cloud/retry-without-token --seed 1'
