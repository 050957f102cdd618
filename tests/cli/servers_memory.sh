#!/bin/sh
# A run of real servers holds neither its log nor its inputs in memory, and `replay --stop-early` runs its programs once.
# shellcheck disable=SC2016,SC3045  # dash and bash have ulimit -d
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces

# The limit holds for each process, also for the machines.
limited() { (ulimit -d 40000 && exec "$SIMULATE" "$@" --allow /bin/sh); }
(ulimit -d 40000 && exec "$SIMULATE" --version) >out 2>&1 || skip "this build does not start within 40 MB"

# 40 MB at once. Every line reaches the report, the trace and the saved log, in its order and masked.
echo TOKEN=swordfish >.env
scenario 1 '"command": "echo error $T; yes $(printf %0199d 0) | head -n 200000 >f; cat f; echo last; exit 1",
  "env": ["T=${.env:TOKEN}"], "variables": ["dotenv:.env"]'
exits 1 limited run s.json --trace trace.jsonl
says out 'error ${TOKEN}.* 199974 more .*last'
grep '"kind":"note"' trace.jsonl >notes
exits 0 limited replay s.json --until violation --files at
for log in notes at/n1/log; do
  [ "$(wc -l <$log)" -eq 200002 ] || fail "$log has $(wc -l <$log) lines"
  head -n 1 $log | grep -q 'error ${TOKEN}' || fail "$log begins with $(head -n 1 $log)"
done

# 60 MB of changes to a shared volume are mail, and inputs of the other node's steps.
scenario 2 '"command": "while :; do yes $NODE | head -c 500000 >/shared/$NODE; sleep 1; done", "volumes": ["v:/shared"]' '"duration": "60s"'
exits 0 limited run s.json

# reads COMMAND...: how often it has called read, with all its processes.
reads() { sh -c '"$@" --allow /bin/sh >out && sed -n "s/^syscr: //p" /proc/$$/io' sh "$SIMULATE" "$@"; }
[ -r /proc/self/io ] || skip "the kernel does not count calls"
scenario 1 '"command": "while :; do dd if=/dev/zero of=/dev/null count=1000 status=none; echo tick; sleep 1; done"' '"duration": "12s"'
ran 0 --bundle bundle.json
of_run=$(reads run s.json --set duration=4s)
for source in bundle.json s.json; do
  of_replay=$(reads replay $source --until 4s --stop-early --show n1 --files "at-$source")
  [ "$of_replay" -lt $((of_run * 3 / 2)) ] || fail "replay $source reads $of_replay times, and the run $of_run times"
  [ "$(grep -c tick "at-$source/n1/log")" -eq 4 ] || fail "the log of $source is that of another moment"
done
sed 's/sleep 1/sleep 2/' bundle.json >changed.json
exits 4 "$SIMULATE" replay changed.json --allow /bin/sh --until 4s --stop-early
# The whole run, which confirms the digest, leaves the files of the moment as they were.
exits 0 "$SIMULATE" replay bundle.json --allow /bin/sh --until 4s --files confirmed
same_bytes confirmed/n1/log at-bundle.json/n1/log || fail "the log is that of another moment"
