#!/bin/sh
# conda_package.sh RATTLER_BUILD: the recipe gives a package, which works in a fresh prefix. Nothing is published.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs micromamba
needs_namespaces
cd "$scratch"
stored=$FAULTLINE_SOURCE_DIR/tests/released/e59751d8

exits 0 "$1" build --recipe "$FAULTLINE_SOURCE_DIR/packaging/conda" --channel conda-forge --output-dir channel --package-format conda:3
exits 0 micromamba create --yes --prefix "$scratch/prefix" --override-channels --channel "$scratch/channel" --channel conda-forge \
  faultline gxx cmake make ninja
ls -l channel/linux-64/faultline-*.conda
export PATH="$scratch/prefix/bin:$PATH" XDG_CACHE_HOME="$scratch/cache"

exits 0 simulate --version
says out "$(sed -n 's/^  version: //p' "$FAULTLINE_SOURCE_DIR/packaging/conda/recipe.yaml")"
exits 0 simulate run raft/partition --seed 7
says out 'digest 46d7276974eed871'
exits 0 simulate test "$stored/inputs/real-compose.yaml" --seeds 1..2
exits 1 simulate replay "$stored/program-bundles/image.json" --allow /bin/sh
says out confirmed
exits 0 simulate lab start ask-twice
cp "$FAULTLINE_SOURCE_DIR/tests/labs/ask-twice/bank.hpp" ask-twice
cd ask-twice
exits 0 simulate lab check
