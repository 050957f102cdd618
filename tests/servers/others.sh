#!/bin/sh
# others.sh [NAME...]: each server of others/ starts with an ordinary configuration, serves a request, survives a kill, serves a
# request from another host, and has the same digest in a second run. CONDA is a prefix with conda-forge's programs, below /opt or
# /home, where nodes can see it.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs jq curl
needs_namespaces
others=$FAULTLINE_SOURCE_DIR/tests/servers/others
# shellcheck disable=SC2046 # the names have no blanks
[ $# -gt 0 ] || set -- $(basename -s .sh "$others"/*.sh)
PATH=/usr/local/bin:/usr/sbin:/usr/bin:/bin${CONDA:+:$CONDA/bin}

# A file of others/ sets `programs`, and perhaps `nodes`, `folders` and the seconds that a `start` may take. It has the functions
# serve and request HOST, and perhaps install.
scenario_of() (
  nodes=1 folders='' start=10
  # shellcheck source=/dev/null
  . "$others/$1.sh"
  # shellcheck disable=SC2154,SC2086 # it sets them
  for program in $programs; do available "$program" || return 1; done
  jq -n --arg file "$others/$1.sh:server.sh" --arg path "$PATH" --arg folders "$folders" --argjson nodes "$nodes" --argjson start "$start" '
    def call(f): "set -e; install() { :; }; . ./server.sh; \(f)";
    {name: "other", duration: "\(3 * $start + 2)s", quiet: "\(2 * $start)s",
     within: {"servers.service-returns": "\(2 * $start)s"},
     systems: [{name: "server", protocol: "servers", nodes: $nodes,
                config: {files: [$file], folders: ($folders | split(" ")), env: ["PATH=\($path)"], date: "2026-01-01",
                         setup: call("install"), command: call("serve"), healthcheck: call("request 127.0.0.1"), probe_timeout: "\($start)s",
                         test: call("request n1")}}],
     clients: [{workload: "script", from: "\(2 * $start + 2)s"}],
     faults: [{at: "\($start)s", for: "1s", kill: "n1"}]}'
)

failed=0
for name; do
  scenario_of "$name" >"$name.json" || { echo "$name: a program is missing" && missing=yes && continue; }
  "$SIMULATE" run "$name.json" --allow /bin/sh >again 2>&1 &
  "$SIMULATE" run "$name.json" --allow /bin/sh ${TRACES:+--trace "$TRACES/$name.jsonl"} >out 2>&1 || true
  wait
  if ! grep -q '^verdict    every claim holds' out; then
    echo "$name fails: $(cat out)" && failed=$((failed + 1))
  elif other_text "$(digest_in out)" "$(digest_in again)"; then
    echo "$name does not repeat: $(cat out again)" && failed=$((failed + 1))
  else
    echo "$name: $(sed -n 's/^ *\([0-9.]* virtual seconds in .*\)/\1/p' out)"
  fi
done
[ "$failed" -eq 0 ] || fail "$failed of $# servers have failed"
[ -z "${missing:-}" ] || skip "some servers are not installed"
