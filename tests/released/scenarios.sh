#!/bin/sh
# scenarios.sh RELEASE: the scenarios and baselines that a release has stored open.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs zstd
cd "$scratch"
ln -s "$FAULTLINE_SOURCE_DIR/tests/released/$1" stored
zstd -dc stored/scenarios.tar.zst | tar -xf -
# shellcheck disable=SC2046 # names of scenarios have no spaces
exits 0 "$SIMULATE" validate $(find scenarios -name '*.json')

for input in stored/inputs/*.json; do
  # Baselines are no scenarios, and those with the release's own modules and programs need these.
  if grep -q -s -E '"(systems|manifests)"' "$input" &&
    ! grep -q -E '"protocol": ?"(kettle|meter|courier|witnesses|maelstrom|mpi)"' "$input"; then
    exits 0 "$SIMULATE" validate "$input"
  fi
done
if [ -f stored/inputs/baseline.json ]; then
  exits 0 "$SIMULATE" drill stored/inputs/shop.yaml --trial rollout --runs 1 --strict --baseline stored/inputs/baseline.json
fi
