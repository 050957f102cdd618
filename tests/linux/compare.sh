#!/bin/sh
# compare.sh [--image] [PATTERN]: Linux is the judge. The probes print the same on the real kernel and in a node, and the node's run repeats.
# With --image, the node is a container that sees this machine's /usr.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs bash ps pgrep
needs_modules ctypes
needs_namespaces
cp -R "$FAULTLINE_SOURCE_DIR/tests/linux/probes" .

root_settings=
if [ "${1:-}" = --image ]; then
  shift
  image root.tar '{"User": "1000:1000", "WorkingDir": "/node", "Env": ["LANG=C.UTF-8", "PYTHONUNBUFFERED=1"]}' \
    --link bin=usr/bin --link lib=usr/lib --link lib64=usr/lib64 --dir /node:1000:1000 --dir /node/work:1000:1000 --dir /tmp:0:0:1777
  root_settings='"image": "root.tar", "visible": ["/usr"],'
fi

line="FIRST_SEED=${FIRST_SEED:-0} LAST_SEED=${LAST_SEED:-12} python3 -S ../probes '${1:-}'"
mkdir native
(cd native && python3 "$FAULTLINE_SOURCE_DIR/tests/linux/natively.py" sh -c "$line" >../on-linux 2>&1 </dev/null) &
cat >s.json <<END
{"name": "probes", "duration": "1h", "quiet": "1h", "within": {"servers.service-returns": "1h"},
 "systems": [{"protocol": "servers", "nodes": 1, "config": {$root_settings "files": ["probes"], "folders": ["work"], "on_exit": "done",
                                                             "command": "cd work && $line >../found 2>&1"}}]}
END
exits 0 "$SIMULATE" run s.json --allow /bin/sh --bundle bundle.json
exits 0 "$SIMULATE" replay bundle.json --allow /bin/sh --until 59min --files again
wait

diff on-linux again/n1/files/node/found >differences || fail "a node (>) differs from Linux (<): $(head -n "${LINES_SHOWN:-60}" differences)"
no_match -A12 -e BROKEN -e Traceback on-linux || fail "a probe is broken"
[ -n "${1:-}" ] || [ "$(wc -l <on-linux)" -gt $((200 + 400 * ${LAST_SEED:-12})) ] || fail "the probes have said too little"
finish
