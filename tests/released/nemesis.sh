#!/bin/sh
# nemesis.sh [--print]: "nemesis": "default" stands for the same faults and varied settings as in 6dc60fee, for each stock protocol and
# for real servers. Stored scenarios and links hold only that word. With --print, it prints today's table.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq zstd sha256sum
release=$FAULTLINE_SOURCE_DIR/tests/released/6dc60fee
cd "$scratch"
zstd -dc "$release/scenarios.tar.zst" | tar -xf -
echo '{"name": "servers", "duration": "4s", "quiet": "2s", "systems": [
  {"name": "a", "protocol": "servers", "nodes": 2, "config": {"command": "sleep 9"}},
  {"name": "b", "protocol": "servers", "nodes": 1, "config": {"command": "sleep 9"}}]}' >scenarios/servers.json

# expansion SCENARIO [SETTING...]: as the header of a trace has it. Whether the run holds does not matter.
expansion() {
  jq 'del(.faults, .core, .atlas, .requires, .expect, .promises) | .nemesis = "default"' "$1" >scenario.json
  shift
  for setting; do set -- "$@" "--set=$setting" && shift; done
  "$SIMULATE" run scenario.json "$@" --allow /bin/sh --trace trace.jsonl >out 2>err </dev/null || [ $? -ne 2 ] || fail "$(cat err)"
  head -n 1 trace.jsonl | jq -c '.scenario | {nemesis, swarm}'
}

grep -v '^#' "$release/default-nemesis.tsv" >released
while read -r _ name settings; do
  # shellcheck disable=SC2086 # its words
  expansion "scenarios/$name.json" $settings >expanded
  grep -q '"mix"' expanded || fail "$name has no expansion"
  echo "$(sha256sum <expanded | cut -c 1-16)	$name${settings:+ $settings}"
done <released >today
if [ "${1:-}" = --print ]; then exec cat today; fi
diff released today || fail "the default nemesis has changed (>). A new mix needs a new name"

same_text "$(expansion "$release/inputs/default-nemesis.json")" "$(jq -c '.scenario | {nemesis, swarm}' "$release/bundles/default-nemesis.json")" ||
  fail "the default nemesis of Raft is not that of the release's bundle"
