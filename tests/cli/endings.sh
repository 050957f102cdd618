#!/bin/sh
# Every run ends: by its judge if it is a storm, or by a signal. What it has shown until then is kept.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

cp "$FAULTLINE_BUILD_DIR/tests/storming.so" .
echo '{"name": "cave", "systems": [{"protocol": "cave", "nodes": 3, "config": {"percent": 200}}], "duration": "1h",
       "storm_limit": 10000}' >cave.json
cave() { exits "$@" --load ./storming.so; }

cave 3 "$SIMULATE" run cave.json --bundle storm.json --trace storm.jsonl
says out 'run.ends: a storm of messages began at 1\.0.* These multiply: Echo (100%, from n.*verdict undecided: a storm ended the run'
says out 'reproduce .* run cave.json'
cave 3 "$SIMULATE" replay storm.json
says out 'a storm of messages began.*confirmed'
cave 3 "$SIMULATE" run cave.json --json
says out '"name":"run.ends",[^}]*"limit":"storm"'
for stored in storm.json storm.jsonl; do
  cave 0 "$SIMULATE" export "$stored" --to html --out storm.html
  grep -q 'a storm of messages began' storm.html || fail "the page of $stored does not name the storm"
done
cave 3 "$SIMULATE" sweep cave.json --seeds 1..3
says out 'undecided in 3 seeds; in the first, a storm of messages began.*see why'

cave 3 "$SIMULATE" run cave.json --set 'systems.0.config={"shouts": 0, "burst": 0}'
says out 'no time passes since 1s.*These repeat: Shout (100%, from n1)'
cave 2 "$SIMULATE" run cave.json --set storm_limit=5
says err 'storm_limit.*expected at least 10000'

# One token for a year is no storm. timeout sends its signal twice.
for signal in TERM INT HUP; do
  rm -f long.jsonl
  timeout --preserve-status -s "$signal" 1h "$SIMULATE" run cave.json --set systems.0.config.percent=100 --set duration=8760h \
    --trace long.jsonl --bundle long.json --load ./storming.so >out 2>err &
  until [ -n "$(find . -name '*long.jsonl*' -size +1k)" ]; do kill -0 $! || fail "the long run has ended: $(cat out err)"; done
  kill -ALRM $! # its time is up
  status=0
  wait $! || status=$?
  [ "$(kill -l "$status")" = "$signal" ] || fail "after SIG$signal the exit code is $status: $(cat out err)"
  says out "SIG$signal stopped the run at.*verdict undecided: the run was interrupted"
  says err 'long.json is not written'
  tail -n 1 long.jsonl | grep -q '"kind":"end"' || fail "the trace has no end after SIG$signal"
done
cave 0 "$SIMULATE" export long.jsonl --to html --out long.html
