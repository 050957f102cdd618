#!/bin/sh
# The presets of nginx and HAProxy do what the real proxies did when tests/proxies/recorded.json was made.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs python3 jq
proxies=$FAULTLINE_SOURCE_DIR/tests/proxies
python3 -B "$proxies/compare.py" "$SIMULATE" "$proxies/recorded.json" || fail "a preset differs from its proxy"

# The control: HAProxy with redispatch is not HAProxy without it.
jq '."haproxy-dead-server" = ."haproxy-redispatch"' "$proxies/recorded.json" >"$scratch/swapped.json"
exits 1 python3 -B "$proxies/compare.py" "$SIMULATE" "$scratch/swapped.json" haproxy-dead-server
says out 'DIFFERS in attempts, retries, failed, p99_ms'
