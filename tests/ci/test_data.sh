#!/bin/sh
# test-data.sh tells a missing data set from an incomplete one, and names the sources.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"
mkdir -p data/platform/oci
echo '{}' >data/platform/oci/index.json
exits 1 env -u FAULTLINE_HISTORIES FAULTLINE_DATA="$PWD/data" sh "$FAULTLINE_SOURCE_DIR/tests/support/test-data.sh"
says out 'incomplete [^ ]*/platform/oci .* from github.com/'
says out 'missing [^ ]*/histories'
