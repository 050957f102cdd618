#!/bin/sh
# The claims about real servers, and the commands that take their runs.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs pgrep
needs_modules http.server
needs_namespaces
quiet='"duration": "25s", "quiet": "20s"'
web='"command": "python3 -m http.server 8000", "port": 8000'

scenario 1 '"command": "sleep 9"'
exits 2 "$SIMULATE" run s.json
says err '"/bin/sh".* --allow'

# In a user namespace that allows no further one.
if available unshare; then
  # shellcheck disable=SC2016
  unshare --map-root-user sh -c 'echo 0 >/proc/sys/user/max_user_namespaces && "$SIMULATE" run s.json --allow /bin/sh' >out 2>&1 || true
  says out 'undecided: nothing has run .* user namespaces'
  says out 'verdict  *undecided'
fi

scenario 1 '"command": "echo last words; exit 3"'
ran 1
says out 'servers.keeps-running .* n1 exited with code 3; .* last words'
scenario 1 '"command": "while :; do :; done", "cpu_seconds": 1'
ran 3
says out 'at the address 0x'
scenario 1 '"command": "python3 -S -c \"while True: pass\"", "cpu_seconds": 1'
ran 1
says out 'keeps-running .* spins at the address 0x'
scenario 1 '"command": "python3 -S probe.py spins_until_alarm", "cpu_seconds": 1' '"duration": "4s"'
ran 0
logged 'the alarm has come'
scenario 1 '"command": "python3 -S probe.py low_water_mark"'
ran 1
says out 'refused or hidden from it: .*SO_RCVLOWAT'
scenario 1 '"command": "python3 -S probe.py unknown_call & sleep 1; exit 3"'
ran 1
says out 'refused or hidden from it: .*io_uring_setup'
scenario 1 '"command": "sleep 1e6", "port": 80' "$quiet"
ran 1
says out 'service-returns .* does not listen on port 80'
scenario 1 '"command": "sleep 1e6", "healthcheck": "sleep 1e6"' "$quiet"
ran 1
says out 'does not pass its health check'
scenario 1 '"command": "sleep 1e6", "healthcheck": "test -e once || { touch once; sleep 1e6; }"' "$quiet"
ran 0
scenario 1 '"command": "sleep 2; exit 1", "on_exit": "restart", "healthcheck": "true"' "$quiet"
ran 1
says out 'still ends and is restarted'
scenario 1 '"command": "sleep 2", "on_exit": "restart"' "$quiet"
ran 0
no_match 'by itself' out || fail "a periodic job counts as a failure"
scenario 1 '"command": "sleep 12; exit 1", "on_exit": "restart", "healthcheck": "true"' "$quiet"
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2
says out 'not checked:.* n1 exited with code 1 by itself'

# Lines of the log make no causes of their own.
scenario 1 '"command": "head -c 9 /dev/urandom | base64 | tr -d 0-9; exit 3"'
exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..3
no_match 'causes' out || fail "one failure has several causes: $(cat out)"

# Each change of a role is in the trace, also to a name of the same length.
scenario 1 '"command": "echo I lead; sleep 1; echo I follow; sleep 9", "role_lines": ["primary=I lead", "replica=I follow"]'
ran 0
[ "$(grep -c -E '"kind":"role".*"(primary|replica)"' trace.jsonl)" -eq 2 ] || fail "a role is missing: $(grep '"role"' trace.jsonl)"

script='"clients": [{"workload": "script"}], "duration": "5s"'
scenario 1 "$web, \"test\": \"python3 -c 'import urllib.request as u; u.urlopen(\\\"http://n1:8000/probe.py\\\")'\"" "$script"
ran 0
scenario 1 "$web, \"test\": \"exit 7\"" "$script"
ran 1
says out 'test-passes .* exited with code 7'
scenario 1 '"command": "sleep 9", "client": "while read -r line; do echo hello; done"' '"clients": [{"workload": "set"}], "duration": "1s"'
ran 1
says out 'speaks-the-protocol .* hello'

# A server that does not start after a power loss which has taken its file.
cat >server.sh <<'END'
if [ -e started ] && [ ! -s state ]; then echo "state is lost" && exit 1; fi
touch started && sync && echo 1 >state && echo "<b>serving</b>" && exec sleep 1e6
END
scenario 1 '"command": "sh server.sh"' '"duration": "20s", "nemesis": {"every": "1s", "mix": [{"crash": "any", "for": "200ms"}, {"pause": "any", "for": "1s"}]}'
sed -i 's|"probe.py"|"server.sh", "server.sh:/.copy"|' s.json
exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..4 --out bugs
for bundle in bugs/*.json; do break; done
exits 0 "$SIMULATE" run s.json --allow /bin/sh --set nemesis=none --verify
exits 1 "$SIMULATE" replay "$bundle" --allow /bin/sh
says out 'confirmed: the digest'
exits 0 "$SIMULATE" shrink "$bundle" --allow /bin/sh --out small.json
says out 'after [0-9]* events, 2 faults'

exits 0 "$SIMULATE" replay small.json --allow /bin/sh --until violation --files at
grep -q 'state is lost' at/n1/log || fail "the log is not saved"
same_bytes server.sh at/n1/files/node/server.sh
same_bytes server.sh at/n1/files/.copy
exits 2 "$SIMULATE" replay small.json --allow /bin/sh --until violation --files at
says err 'not empty'

sed -i '1i sleep 0.01' server.sh
exits 4 "$SIMULATE" replay small.json --allow /bin/sh
says err 'n1'
says err 'server.sh has changed'
sed 's/"kernel":"[^"]*"/"kernel":"2.6.32"/' small.json >elsewhere.json
exits 4 "$SIMULATE" replay elsewhere.json --allow /bin/sh
says err 'the kernel differs: "2.6.32" then'
sed 's/,"host":{[^}]*}//' small.json >older.json
exits 4 "$SIMULATE" replay older.json --allow /bin/sh
says err 'system calls were corrected'
no_match 'not deterministic' err || fail "the program is blamed: $(cat err)"
rm server.sh
exits 0 "$SIMULATE" export small.json --to html --out small.html
grep -q 'state is lost' small.html || fail "the export lacks the log"
no_match '<b>serving' small.html || fail "a line of the log has become markup"

# SIGTERM drops the seed under way, although that has few events.
marker=3$$.5
scenario 1 "\"command\": \"sleep $marker & while sleep 1; do awk 'BEGIN { while (n < 1e6) n++ }'; done\"" '"duration": "300s"'
"$SIMULATE" sweep s.json --allow /bin/sh --seeds 1 --jobs 1 >out 2>&1 &
running=$!
until pgrep -f "^sleep $marker" >/dev/null; do sleep 0.1; done
kill "$running"
wait "$running" || true
says out ' 0 seeds'

# No process outlives `simulate`, even if that is killed.
marker=4$$.5
scenario 1 "\"command\": \"sleep $marker & while sleep 0.01; do :; done\"" '"duration": "10000s"'
"$SIMULATE" run s.json --allow /bin/sh >out 2>&1 &
running=$!
until pgrep -f "^sleep $marker" >/dev/null; do sleep 0.1; done
kill -9 "$running"
for _ in $(seq 100); do
  pgrep -f "^sleep $marker" >/dev/null || break
  sleep 0.1
done
exits 1 pgrep -a -f "^sleep $marker" # no server outlives simulate
finish
