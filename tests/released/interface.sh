#!/bin/sh
# interface.sh RELEASE: what scripts use of a release is still there: flags, settings, claims, words and scenarios.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/released/previous.sh
. "$FAULTLINE_SOURCE_DIR/tests/released/previous.sh"

needs jq zstd sha256sum
cd "$scratch"
ln -s "$release" stored
unpack_scenarios

# offers WORD: the help has it, and not only as a part of another: --node-count is not --node.
offers() { grep -q -E -e "(^|[^-[:alnum:]])$1(\$|[^-[:alnum:]])" out; }

jq -r 'to_entries[] | "\(.key)\t\(.value | join(" "))"' stored/commands.json | while IFS= read -r line; do
  # shellcheck disable=SC2086 # "lab start" is two words
  exits 0 "$SIMULATE" ${line%%	*} --help
  for flag in ${line#*	}; do offers "$flag" || fail "simulate ${line%%	*} has lost $flag"; done
done

for protocol in $(jq -r 'keys[]' stored/systems.json); do "$SIMULATE" describe "$protocol" --json; done >described
# Two settings had another default in the first release; docs/reference/compatibility.md names them.
lost=$(jq -r --slurpfile old stored/systems.json --arg release "$1" '
  $old[0][.name] as $was | .name as $protocol | (.config | map({(.name): .}) | add // {}) as $settings |
  (($was.claims // {} | keys) - [.claims[].name]) + (($was.roles // []) - .roles) + (($was.mutants // []) - [.mutants[].name]) +
  (($was.workloads // []) - [.workloads[].name]) + (($was.measures // []) - [.measures[].name]) +
  [$was.settings // {} | to_entries[] | select($release + .key | IN("bf226ca6snapshot_resend", "bf226ca6max_poll_records") | not) |
   select($settings[.key].default != .value.default or (.value.type | split("|")) - ($settings[.key].type // "" | split("|")) != []) | .key]
  | .[] | "\($protocol): \(.)"' described)
[ -z "$lost" ] || fail "lost or changed: $lost"

# Each field and each word of a scenario stands in the schema, and each word of `check` in its help.
"$SIMULATE" schema | jq -r '(.. | objects | (.properties // {} | keys[]), (.enum // [] | .[] | strings), (.const | strings))' | LC_ALL=C sort -u >now
lost=$(jq -r '.scenario[] | splits("[/=]") | select(. != "" and . != "*")' stored/words.json | LC_ALL=C sort -u | LC_ALL=C comm -23 - now)
[ -z "$lost" ] || fail "the schema has lost: $lost"
exits 0 "$SIMULATE" check --help
for word in $(jq -r '.check[]' stored/words.json); do offers "$word" || fail "check --help has lost $word"; done

# shellcheck disable=SC2046 # names of scenarios have no spaces
[ ! -s changed-scenarios ] || exits 0 "$SIMULATE" validate $(cat changed-scenarios)

# Where no folder `scenarios` is, a name can only mean a stock scenario.
rm -r scenarios
stock=$(jq -r '.stock // [] | .[]' stored/words.json)
# shellcheck disable=SC2086 # its names
[ -z "$stock" ] || exits 0 "$SIMULATE" validate $stock
