#!/bin/sh
# Real servers under mpirun.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces
# shellcheck source=tests/support/ranks.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/ranks.sh"

mkdir site
echo hello >site/index.html
cat >compose.yaml <<'END'
services:
  web: {image: busybox, command: sleep 999}
  check: {image: busybox, command: grep hello /site/index.html, volumes: ["./site:/site:ro"]}
END
agree 0 test --seeds 1..3 --exit-code-from check --out kept

# The paths of a server's files are absolute. This one leads each rank to its own folder.
echo '{"name": "s", "duration": "1s", "systems": [{"protocol": "servers", "nodes": 1,
  "config": {"command": "sleep 9", "files": ["/proc/self/cwd/site"]}}]}' >s.json
cp -r site ../far
echo other >../far/site/index.html
refused 'has another /proc/self/cwd/site' sweep s.json --allow /bin/sh --seeds 1..3
