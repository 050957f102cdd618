#!/bin/sh
# "ends_when_decided": when a run ends, and what it must still find.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"

exits 2 "$SIMULATE" run services/retry-storm --set ends_when_decided=true
says err 'ends_when_decided.*it is for the protocol "servers"'
needs_namespaces

times='"duration": "42s", "quiet": "40s", "ends_when_decided": true'
healthy='"command": "sleep 999", "healthcheck": "true"'
ended_at() { says out "the time from $1[.0-9]*s to 42s: the run ended early"; }
ran_in_full() { says out '42.000 virtual seconds'; }
events_in() { sed 1d "$1" | grep -v -e '"kind":"claim"' -e '"kind":"end"'; }

# The run is a prefix of the full one, and its claims have the same results.
cat >probe.py <<'END'
while read -r _; do echo "{\"type\": \"ok\", \"value\": $((count += 1))}"; done
END
scenario 1 "$healthy"', "client": "sh probe.py"' "$times"', "clients": [{"workload": "unique-ids", "think": "500ms"}],
  "faults": [{"at": "1s", "crash": "n1", "for": "500ms"}]'
ran 0 --set ends_when_decided=false
ran_in_full
mv trace.jsonl full.jsonl
ran 0
ended_at 8
events_in trace.jsonl >early
events_in full.jsonl | head -n "$(wc -l <early)" | same_bytes - early || fail "it is no prefix of the full run"
results_in() { grep -o '"claim":.*"status":"[^"]*"' "$1"; }
same_text "$(results_in trace.jsonl)" "$(results_in full.jsonl)" || fail "other results: $(results_in trace.jsonl)"
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1 --jobs 1
says out 'the rest of a run in which all is decided'

# A promise gets all its time, and so do a fault that stays, and a client with a plan.
ran 0 --set 'promises={"fast": {"measure": "clients.p99", "below": "1s", "until": "20s"}}'
ended_at 25
grep -q '"promises.fast".*"holds"' trace.jsonl || fail "the promise is not judged"
ran 0 --set 'promises={"fast": {"measure": "clients.p99", "below": "1s"}}'
ran_in_full
ran 0 --set 'faults=[{"at": "1s", "clock": "n1", "offset": "1s", "for": "forever"}]'
ran_in_full
ran 0 --set clients.0.until=20.9s
ended_at 26

# A client that hangs after its first successes.
ran 1 --set 'systems.0.config.client=timeout 3 sh probe.py; sleep 999' --set clients.0.give_up_after=99s \
  --set 'within={"clients.progress": "20s"}'
says out 'violation of clients.progress'

# These clients lose every write, and their first read comes late.
cat >probe.py <<'END'
while read -r line; do
  case $line in *read*) echo '{"type": "ok", "value": []}' ;; *) echo '{"type": "ok", "value": null}' ;; esac
done
END
ran 1 --set 'clients=[{"workload": "set", "reads": 0, "think": "500ms"}]'
says out 'violation of servers.set-full'
ran 1 --set final_reads=false --set 'clients=[{"workload": "register", "reads": "4%", "think": "500ms"}]'
says out 'violation of servers.linearizable-kv'
says out '14.000 virtual seconds'

# A server in a crash loop passes its health check in each life.
scenario 1 '"command": "sleep 3; exit 1", "healthcheck": "true", "on_exit": "restart"' "$times"
ran 1
says out 'still ends and is restarted'

# Nothing shows that this worker has recovered, so it gets the time to fail.
scenario 1 '"command": "sleep 15; exit 1"' "$times"
ran 1
says out 'exited with code 1'

# A test is awaited, and so is the fault that it leaves behind.
scenario 1 "$healthy"', "test": "sleep 15"' "$times"', "clients": [{"workload": "script"}]'
ran 0
ended_at '2[01]'
ran 0 --set 'systems.0.config.test=sleep 15; echo partition n1 for 10s >/dev/faultline'
ended_at '3[01]'

mkdir -p v1/suite
printf '#!/bin/sh\nsleep 8\n' >v1/suite/finally_check
chmod +x v1/suite/finally_check
ran 0 --set 'systems.0.config.files=["v1:/opt/antithesis/test/v1"]' --set clients.0.workload=test-commands
ended_at 35

# With the member, a long timeout of `test` costs nothing.
needs python3
cat >compose.yaml <<'END'
services:
  web: {image: python, command: python3 -m http.server 8000, ports: ["8000:8000"]}
  tests: {image: debian, command: sleep 1}
END
exits 0 "$SIMULATE" test --exit-code-from tests --no-nemesis --test-timeout 10h --seeds 1 --jobs 1 --set ends_when_decided=true
exits 0 "$SIMULATE" run faultline-test/scenario.json --allow /bin/sh --set ends_when_decided=true
says out 'the time from 20[.0-9]*s to'

# By default, `test` sees a server fail that has long looked healthy. It is undecided, since the stand-in may be the cause.
cat >compose.yaml <<'END'
services:
  web: {image: debian, command: sh -c "sleep 48; exit 1", healthcheck: {test: "true", interval: 1s}}
END
exits 3 "$SIMULATE" test --no-nemesis --seeds 1 --jobs 1
says err 'exited with code 1'
