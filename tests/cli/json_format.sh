#!/bin/sh
# Each --json report carries its format number (docs/reference/compatibility.md). The commands for programs have it in their tests.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cd "$scratch"

# numbered CODE ARGUMENT...
numbered() {
  code=$1
  shift
  exits "$code" "$SIMULATE" "$@" --json
  json_holds out '.format == 1' || fail "$* --json has no format 1: $(cut -c 1-200 out)"
}

cat >span.json <<'END'
[{"traceId": "a1", "id": "b1", "name": "get", "kind": "SERVER", "timestamp": 1700000000000000, "duration": 5000, "localEndpoint": {"serviceName": "web"}}]
END
cat >raft.json <<'END'
{"name": "x", "duration": "1s", "quiet": "0s", "checks": ["raft.election-safety"], "systems": [{"protocol": "raft", "nodes": 3}]}
END
bug='systems.0.mutant=seen-is-granted'
numbered 0 import span.json
numbered 0 import container/compose.yaml
numbered 0 describe raft
numbered 1 check "$FAULTLINE_SOURCE_DIR/examples/history/stale.jsonl"
numbered 0 run raft.json
numbered 1 run raft.json --set $bug --seed 28 --bundle bug.json
numbered 0 sweep raft.json --seeds 1..2 --jobs 1
numbered 0 sweep raft.json --seeds 1..2 --jobs 1 --vary systems.0.nodes=3,5
numbered 1 replay bug.json
numbered 0 replay bug.json --until 5
numbered 0 shrink bug.json --runs 5 --out small.json
numbered 0 why bug.json --jobs 1
numbered 0 diff bug.json bug.json
numbered 0 drill manifests/web-cured.yaml --trial start --jobs 1
