#!/bin/sh
# The reader of the playground's links, under its fuzzer. It needs no browser.
set -eu
# shellcheck source=tests/support/skip.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/skip.sh"

needs node
node "$FAULTLINE_SOURCE_DIR/tests/playground/fuzz_links.mjs" 2000
