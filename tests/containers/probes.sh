#!/bin/sh
# Each of 58 small projects prints what it has printed under Docker. Only the limit on memory is not simulated, and its run says so.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox
needs_namespaces
needs_data cases/6dc60fee/docker/probes.json
python3 -c 'import yaml' 2>/dev/null || skip "no module yaml of Python here"
probes=$real_data/cases/6dc60fee/docker

(cd "$FAULTLINE_SOURCE_DIR" && python3 -B "$probes/probes.py" compare "$probes/probes.yaml") >differences 2>&1 || true
[ "$(sed 's/:.*//' differences)" = 'memory-limit
57 of 58 agree with Docker' ] || fail "$(cat differences)"

image tiny.tar '{"Cmd": ["sleep", "1000"]}' --busybox
echo 'services: {web: {image: tiny, mem_limit: 8m}, db: {image: tiny, deploy: {resources: {limits: {memory: 8m}}}}}' >compose.yaml
exits 0 "$SIMULATE" test --image web=tiny.tar --image db=tiny.tar --no-nemesis --seeds 1
says out 'not checked:.*mem_limit of web'
says out 'not checked:.*deploy.resources of db'
finish
