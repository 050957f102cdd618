#!/bin/sh
# A setting of a real server that has no effect is named in the report.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces

upgraded() {
  scenario 1 '"command": "sleep 99"' '"duration": "9s", "faults": [{"at": "1s", "upgrade": "s", "config": {'"$1"'}}]'
  ran 0
}
touch new
upgraded '"files": ["new"], "aliases": ["other"]'
says out 'upgrade of "files", which applies only to a fresh disk'
says out 'upgrade of "aliases", which has no effect'
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1
says out 'upgrade of "files"'
upgraded '"command": "echo second; sleep 99"'
logged second
no_match 'got an upgrade' out || fail "an upgrade that works is listed"
scenario 1 '"command": "sleep 99"' '"duration": "2s", "swarm": {"config": {"s": {"cpu_seconds": [20, 30]}}}'
ran 0
no_match 'got an upgrade' out || fail "the choice of a swarm is taken for an upgrade"

# Shell commands override what `test` has written, as they did in 0.3.0.
echo 'services: {web: {image: x, command: "false", healthcheck: {test: [CMD, "false"]}}}' >compose.yaml
exits 0 "$SIMULATE" test --seeds 1 --set 'systems.web.config.command=exec sleep 999' --set 'systems.web.config.healthcheck=exit 0'
says out 'ran "command" in place of'
says out 'ran "healthcheck" in place of'
