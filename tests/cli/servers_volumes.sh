#!/bin/sh
# Nodes that share a volume see one set of files and locks, whatever the network does.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs busybox
needs_modules sqlite3
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR/tests/servers/sharing.py" probe.py

for program in files 'database delete' 'database wal' unix; do
  scenario 3 "\"command\": \"python3 -S probe.py $program\", \"volumes\": [\"v:/shared\"], \"on_exit\": \"done\"" \
    '"duration": "200s", "quiet": "30s", "faults": [{"at": "0s", "partition": "n1", "for": "100s"}]'
  ran 0
done

scenario 2 '"command": "python3 -S probe.py lock", "volumes": ["v:/shared"]' \
  '"duration": "9s", "quiet": "0s", "faults": [{"at": "5s", "crash": "n1"}]'
ran 0
logged '1 has the lock at 1'
logged '2 has the lock at 5'

# The first image fills an empty volume, and an init job gives it away.
image first.tar '{}' --busybox --text /out/page:7=first
image second.tar '{"User": "5"}' --busybox --text /in/other=second
cat >s.json <<'END'
{"name": "s", "duration": "3s", "systems": [
  {"name": "init", "protocol": "servers", "nodes": ["i1"],
   "config": {"image": "first.tar", "volumes": ["v:/out"], "on_exit": "done", "command": "chown 5 /out"}},
  {"name": "app", "protocol": "servers", "nodes": ["a1"], "config": {"image": "second.tar", "volumes": ["v:/in"],
   "on_exit": "done", "depends_on": ["init"], "command": "cp /in/page /in/new && stat -c %n:%u:%s /in/*"}}]}
END
ran 0 --bundle bundle.json
[ "$(xargs <log)" = "/in/new:5:5 /in/page:7:5" ] || fail "$(cat log)"
exits 0 "$SIMULATE" replay bundle.json --allow /bin/sh --until 2s --files saved
[ "$(cat saved/a1/files/in/new)" = first ] || fail "the volume is not among the saved files"
[ ! -e saved/a1/files/bin ] || fail "the image is among the saved files"
