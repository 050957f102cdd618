#!/bin/sh
# Which operations the clients of real servers begin.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_namespaces

# A client that fails its first $1 operations, and takes $2 seconds for each.
cat >probe.py <<'END'
count=0
while read -r line; do
  count=$((count + 1))
  echo "$NODE $line" >&2
  sleep "$2"
  if [ "$count" -le "$1" ]; then echo '{"type": "fail"}'; else echo '{"type": "ok"}'; fi
done
END
puts='"workload": "kv", "keys": 1, "reads": 0, "cas": false, "appends": false, "deletes": false'

# The last planned operation fails just after the faults have stopped.
scenario 1 '"command": "sleep 99", "client": "sh probe.py 3 1"' \
  "\"clients\": [{$puts, \"operations\": 2}], \"duration\": \"11s\", \"quiet\": \"10s\""
ran 0
[ "$(grep -c '^c1 ' log)" -eq 4 ] || fail "the client has not stopped at its first success: $(cat log)"
ran 1 --set 'systems.0.config.client=sh probe.py 999 1'
says out 'has had no success since the faults stopped'

# A server that refuses each put has a linearizable history.
cat >reader.sh <<'END'
while read -r line; do
  case $line in *get*) echo '{"type": "ok", "value": null}' ;; *) echo '{"type": "info"}' ;; esac
done
END
scenario 1 '"command": "sleep 99", "client": "sh reader.sh"' '"clients": [{"workload": "register", "think": "100ms"}], "duration": "4s"'
sed -i 's/probe.py/reader.sh/' s.json
ran 0
says out 'no put of the history succeeded'
exits 3 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2

# With shared keys, a slow client follows a fast one to its fresh keys.
scenario 1 '"command": "sleep 99", "client": "if [ $NODE = c1 ]; then sh probe.py 0 0.1; else sh probe.py 0 1.5; fi"' \
  "\"clients\": [{$puts, \"count\": 2, \"writes_per_key\": 4}], \"duration\": \"3s\", \"quiet\": \"0s\""
last_key_of_c2() { sed -n 's/^c2 .*key[^0-9]*\([0-9]*\).*/\1/p' log | tail -n 1; }
ran 0
[ "$(last_key_of_c2)" -eq 0 ] || fail "c2 has left its key: $(cat log)"
ran 0 --set 'nemesis={"every": "1s", "shared_keys": true, "mix": [{"pause": "n1", "for": "1ms"}]}'
[ "$(last_key_of_c2)" -ge 2 ] || fail "c2 has stayed behind: $(cat log)"
