#!/bin/sh
# module.sh PREFIX: a user's protocol as a module, with every command that runs a scenario.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

simulate=$1/bin/simulate
cp -R "$FAULTLINE_SOURCE_DIR/tests/install/module" "$scratch/own"
cd "$scratch/own"
exits 0 cmake -S . -B build -G Ninja -DCMAKE_PREFIX_PATH="$1"
exits 0 cmake --build build
module=build/libcounter.so
echo '{"name": "own", "systems": [{"protocol": "counter", "nodes": 1}], "duration": "1s"}' >own.json

exits 2 "$simulate" run own.json
exits 0 "$simulate" run own.json --load "$module"
exits 0 "$simulate" sweep own.json --seeds 1..8 --load "$module"
exits 0 "$simulate" describe counter --verbose --load "$module"
says out 'conformance checks.*counter.steps-as-set.*counts-twice'
exits 1 "$simulate" run own.json --load "$module" --set systems.0.mutant=counts-twice --bundle bug.json
says out 'counter.steps-as-set.*the step was 2'
says out "reproduce .* --load $module"
exits 1 "$simulate" replay bug.json --load "$module"
exits 0 "$simulate" shrink bug.json --runs 20 --load "$module"
exits 0 "$simulate" export bug.min.json --to story --load "$module"
# A check that no spec declares is not passed over.
exits 1 "$simulate" run own.json --load "$module" --set systems.0.config.step=13
says out counter.undeclared

exits 2 "$simulate" run own.json --load build/libhidden.so
says err 'linked wrongly'
LC_ALL=C sed 's/faultline-stamp:[0-9a-f]/faultline-stamp:x/' "$module" >stale.so
exits 2 "$simulate" run own.json --load stale.so
says err 'is stale'
exits 2 "$simulate" run own.json --load own.json
says err 'no module of Faultline'
exits 2 "$simulate" run own.json --load "$module" --load "$module"
says err 'loaded already'
