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
ran 1
says out 'no write of any client succeeded'
ran 0 --set 'skip=["clients.progress"]'
says out 'no put of the history succeeded'
exits 3 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2 --set 'skip=["clients.progress"]'

# A misspelt "value" looks like a lost write, so the report names it. A repeated request is no such member.
sed -i 's/"value": null/"key": "0", "val": "v1"/' reader.sh
ran 1
says out 'answered a get with "val" and no "value"'
sed -i 's/, "val": "v1"//' reader.sh
ran 1
file_lacks "$scratch/out" 'answered a get'

# With shared keys, a slow client follows a fast one to its fresh keys.
scenario 1 '"command": "sleep 99", "client": "if [ $NODE = c1 ]; then sh probe.py 0 0.1; else sh probe.py 0 1.5; fi"' \
  "\"clients\": [{$puts, \"count\": 2, \"writes_per_key\": 4}], \"duration\": \"3s\", \"quiet\": \"0s\""
last_key_of_c2() { sed -n 's/^c2 .*key[^0-9]*\([0-9]*\).*/\1/p' log | tail -n 1; }
ran 0
[ "$(last_key_of_c2)" -eq 0 ] || fail "c2 has left its key: $(cat log)"
ran 0 --set 'nemesis={"every": "1s", "shared_keys": true, "mix": [{"pause": "n1", "for": "1ms"}]}'
[ "$(last_key_of_c2)" -ge 2 ] || fail "c2 has stayed behind: $(cat log)"

# Steps: this program answers a get with the name of its server, and never answers a delete.
cat >probe.py <<'END'
while read -r line; do
  echo "$SERVER $line" >&2
  case $line in
    *get*) echo "{\"type\": \"ok\", \"value\": \"$SERVER\"}" ;;
    *read*) echo '{"type": "ok", "value": [2, 1]}' ;;
    *txn*) echo '{"type": "ok", "value": [["append", 0, 1], ["r", 0, [1]]]}' ;;
    *delete*) ;;
    *) echo '{"type": "ok"}' ;;
  esac
done
END
stepped() { scenario 2 '"command": "sleep 99", "client": "sh probe.py"' "\"clients\": [$1], \"duration\": \"6s\""; }
stepped '{"steps": [{"f": "put", "key": 0, "value": "n2"}, {"at": "1s", "to": "n2", "f": "get", "key": 0, "expect": "n2"},
  {"f": "delete", "key": 0, "expect_outcome": "unknown"}]}'
ran 0
[ "$(cut -c 1-2 log | tr -d '\n')" = n1n2n2 ] || fail "these are not the steps: $(cat log)"
ran 1 --set clients.0.steps.1.to=n1
says out 'VIOLATED servers.linearizable-kv'
says out 'expected "n2", but got "n1"'
stepped '{"workload": "serializable-list-append", "steps": [
  {"f": "txn", "value": [["append", 0, 1], ["r", 0, null]], "expect": [["append", 0, 1], ["r", 0, [1]]]}]}'
ran 0
adds='{"workload": "set", "steps": [{"f": "add", "value": 1}, {"f": "add", "value": 2}, {"f": "read", "expect": [1, 2]}]}'
stepped "$adds"
ran 0
ran 2 --set clients.0.steps.1.value=1
says err '1 is written twice'
stepped "$adds"', {"workload": "set"}'
ran 2
says err 'use a negative number'

# The answer to a delete does not say whether the key existed. This program goes on to read what it has deleted.
sed -i '/\*delete\*/d' probe.py
deletes='{"f": "put", "key": 0, "value": "n1"}, {"f": "delete", "key": 0}'
stepped "{\"steps\": [$deletes, {\"f\": \"put\", \"key\": 0, \"value\": \"n1\"}, {\"f\": \"get\", \"key\": 0}]}"
ran 0
stepped "{\"steps\": [$deletes, {\"f\": \"get\", \"key\": 0}]}"
ran 1
