# shellcheck shell=sh disable=SC2154 # script.sh sets $scratch
# A client and a server in two regions. `far CODE ARGUMENT...` runs them. Read this file with `.`, after script.sh.
cat >"$scratch/far.json" <<'END'
{"name": "far", "duration": "60s", "quiet": "0s",
 "systems": [{"protocol": "cloud", "nodes": 1, "config": {"images": [{"runs": "web"}], "groups": [{"name": "web"}]}},
  {"name": "racks", "protocol": "cloud-rack", "nodes": 1},
  {"name": "web", "protocol": "service", "nodes": 0, "config": {"service_time": "0s"}}],
 "regions": {"us-east-1": "cloud", "eu-west-1": "racks"},
 "network": {"latency": "100us", "latency_files": "ping"},
 "clients": [{"target": "web", "near": "us-east-1", "from": "1s", "retry_after": "1s"}]}
END
far() {
  code=$1
  shift
  exits "$code" "$SIMULATE" run "$scratch/far.json" "$@"
}
