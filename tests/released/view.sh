#!/bin/sh
# view.sh RELEASE: the viewer draws each bundle and trace of a release, and each run that a bundle holds.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq
cd "$scratch"
ln -s "$FAULTLINE_SOURCE_DIR/tests/released/$1" stored

# draws FILE [FLAG]
draws() {
  rm -f run.png
  "$SIMULATE" view "$@" --size 320x320 --screenshot run.png 2>err || true
  if grep -q 'without the viewer' err; then
    echo "SKIPPED: no viewer here"
    exit 77
  fi
  [ -s run.png ] || fail "view $* drew nothing: $(cat err)"
}

for bundle in stored/*bundles/*.json; do
  draws "$bundle"
  if json_holds "$bundle" 'has("run")'; then draws "$bundle" --stored; fi
done
for trace in stored/traces/*; do
  draws "$trace"
  [ ! -s err ] || fail "$trace: $(cat err)"
done
