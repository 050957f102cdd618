#!/bin/sh
# links.sh RELEASE: the playground's page reads the links of a release, and each runs. The command stands in for the
# page's WebAssembly, which tests/playground holds to the same digests.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq node
node -e 'new DecompressionStream("deflate")' 2>/dev/null || skip "this node is older than version 18"
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR/site/playground/link.js" link.mjs

jq -r 'keys[]' "$release/links.json" >links
[ -s links ] || fail "no links"
while read -r fragment; do
  exits 0 node --input-type=module -e 'import {linkOf} from "./link.mjs"; console.log(JSON.stringify(await linkOf(process.argv[1])))' "$fragment"
  mv out link.json
  jq -r '.json // ""' link.json >typed.json
  set -- "$(jq -r '.scenario // "typed.json"' link.json)" --seed "$(jq -r '.seed // 1' link.json)"
  jq -r '.sets[]' link.json >sets
  while read -r setting; do set -- "$@" --set "$setting"; done <sets
  "$SIMULATE" run "$@" --bundle run.json </dev/null >out 2>err || [ $? -eq 1 ] || fail "$fragment does not run: $(cat err)"
  file_is run.json '.events > 0'

  # A fork is the member `decisions` of a bundle.
  jq -r '.forks[]' link.json >forks
  while read -r fork; do
    jq --argjson fork "$fork" '{kind, seed, scenario, decisions: $fork}' run.json >fork.json
    "$SIMULATE" replay fork.json --json </dev/null >out 2>err || [ $? -eq 1 ] || fail "the fork $fork does not run: $(cat err)"
  done <forks
done <links
