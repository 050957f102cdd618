#!/bin/sh
# The scenarios of a soak do not share their secrets: a word is hidden only where it is the value of a variable.
# shellcheck disable=SC2016  # the variables are those of the scenario
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces
echo TOKEN=apricot >.env
scenario 1 '"command": "echo I have $T; exit 3", "env": ["T=${.env:TOKEN}"], "variables": ["dotenv:.env"]'
sed 's/"name": "s", "systems"/"name": "secret", "systems"/' s.json >secret.json
scenario 1 '"command": "echo I like apricot; exit 3"'

exits 1 "$SIMULATE" soak secret.json s.json --allow /bin/sh --time-limit 1s --jobs 1 --out found
for shown in 'secret:I have ${TOKEN}' 's:I like apricot'; do
  exits 0 "$SIMULATE" export "$(find "found/${shown%%:*}" -name '*.json' | head -n 1)" --to jsonl
  says out "${shown#*:}"
done
finish
