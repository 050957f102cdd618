#!/bin/sh
# links.sh RELEASE: the playground's page reads the links of a release, and each gives its run. The command stands in for the
# page's WebAssembly, which tests/playground holds to the same digests.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs jq node
node -e 'new DecompressionStream("deflate")' 2>/dev/null || skip "this node is older than version 18"
release=$FAULTLINE_SOURCE_DIR/tests/released/$1
cd "$scratch"
cp "$FAULTLINE_SOURCE_DIR/site/playground/link.js" link.mjs

jq -r 'to_entries[] | "\(.value) \(.key)"' "$release/links.json" >links
[ -s links ] || fail "no links"
while read -r digest fragment; do
  exits 0 node --input-type=module -e 'import {linkOf} from "./link.mjs"; console.log(JSON.stringify(await linkOf(process.argv[1])))' "$fragment"
  mv out link.json
  jq -r '.json // ""' link.json >typed.json
  set -- "$(jq -r '.scenario // "typed.json"' link.json)" --seed "$(jq -r '.seed // 1' link.json)"
  jq -r '.sets[]' link.json >sets
  while read -r setting; do set -- "$@" --set "$setting"; done <sets
  "$SIMULATE" run "$@" --bundle run.json </dev/null >out 2>err || [ $? -eq 1 ] || fail "$fragment does not run: $(cat err)"
  digest=$(awk -v old="$digest" '$1 == old { old = $2 } END { print old }' "$release/../corrected-links.tsv")
  same_text "$(jq -r .digest run.json)" "$digest" || fail "$fragment gives the run $(jq -r .digest run.json), and not $digest"

  # A fork is the member `decisions` of a bundle. It must open; its digest is not listed.
  jq -r '.forks[]' link.json >forks
  while read -r fork; do
    jq --argjson fork "$fork" '{kind, seed, scenario, decisions: $fork}' run.json >fork.json
    "$SIMULATE" replay fork.json --json </dev/null >out 2>err || [ $? -eq 1 ] || fail "the fork $fork does not run: $(cat err)"
  done <forks
done <links
