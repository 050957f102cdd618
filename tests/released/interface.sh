#!/bin/sh
# interface.sh RELEASE: what scripts use of a release is still there: flags, settings, claims, words and scenarios.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
release=$FAULTLINE_SOURCE_DIR/tests/released/$1

needs jq
cd "$scratch"
ln -s "$release" stored
LC_ALL=C sort "$release/../breaks.txt" >breaks
sed -n '/^## Unreleased/,/^## [0-9]/p' "$FAULTLINE_SOURCE_DIR/CHANGELOG.md" >unreleased
while read -r break; do contains unreleased "${break##* }"; done <breaks

# offers WORD: the help has it, and not only as a part of another: --node-count is not --node.
offers() { grep -q -E -e "(^|[^-[:alnum:]])$1(\$|[^-[:alnum:]])" out; }

jq -r 'to_entries[] | "\(.key)\t\(.value | join(" "))"' stored/commands.json | while IFS= read -r line; do
  # shellcheck disable=SC2086 # "lab start" is two words
  exits 0 "$SIMULATE" ${line%%	*} --help
  for flag in ${line#*	}; do offers "$flag" || grep -q -x -e "$flag" breaks || fail "simulate ${line%%	*} has lost $flag"; done
done

for protocol in $(jq -r 'keys[]' stored/systems.json); do "$SIMULATE" describe "$protocol" --json; done >described
lost=$(jq -r --slurpfile old stored/systems.json '
  $old[0][.name] as $was | .name as $protocol | (.config | map({(.name): .}) | add // {}) as $settings |
  (($was.claims // {} | keys) - [.claims[].name]) + (($was.roles // []) - .roles) + (($was.mutants // []) - [.mutants[].name]) +
  (($was.workloads // []) - [.workloads[].name]) + (($was.measures // []) - [.measures[].name]) +
  [$was.settings // {} | to_entries[] |
   select($settings[.key].default != .value.default or (.value.type | split("|")) - ($settings[.key].type // "" | split("|")) != []) | .key]
  | .[] | "\($protocol): \(.)"' described | LC_ALL=C sort | LC_ALL=C comm -23 - breaks)
[ -z "$lost" ] || fail "lost or changed: $lost"

# Each field and each word of a scenario stands in the schema, and each word of `check` in its help.
"$SIMULATE" schema | jq -r '(.. | objects | (.properties // {} | keys[]), (.enum // [] | .[] | strings), (.const | strings))' | LC_ALL=C sort -u >now
lost=$(jq -r '.scenario[] | splits("[/=]") | select(. != "" and . != "*" and test("^[0-9]") == false)' stored/words.json | LC_ALL=C sort -u | LC_ALL=C comm -23 - now |
  LC_ALL=C comm -23 - breaks)
[ -z "$lost" ] || fail "the schema has lost: $lost"
exits 0 "$SIMULATE" check --help
for word in $(jq -r '.check[]' stored/words.json); do offers "$word" || fail "check --help has lost $word"; done

stock=$(jq -r '.stock // [] | .[]' stored/words.json)
# shellcheck disable=SC2086 # its names
[ -z "$stock" ] || exits 0 "$SIMULATE" validate $stock
