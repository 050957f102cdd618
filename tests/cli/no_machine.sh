#!/bin/sh
# A program that links the library may have no faultline-machine beside it. That is no fault of the servers under test.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs_tracing
cd "$scratch"
mkdir bin
cp "$FAULTLINE_BUILD_DIR/bin/simulate_linked" bin/mine
echo 'services: {clerk: {image: example.com/clerk:1, command: sleep 1000}}' >compose.yaml

exits 0 bin/mine test --dry-run
exits 2 bin/mine test --seeds 2
says err 'there is no .*/lib/faultline/faultline-machine'
exits 2 bin/mine sweep faultline-test/scenario.json --allow /bin/sh --seeds 1..4 -j 2
[ "$(grep -c faultline-machine err)" -eq 1 ] || fail "not one message: $(cat err)"
