#!/bin/sh
# Scenario files as people type and save them: they are read, or refused with the cause.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

files=tests/reported/scenarios

# refused WORDS ARGUMENTS...
refused() {
  words=$1
  shift
  exits 2 "$SIMULATE" "$@"
  grep -qF -e "$words" "$scratch/err" || fail "no \"$words\" in: $(cat "$scratch/err")"
}

digest() { "$SIMULATE" run "$@" --json | digest_in; }

plain=$scratch/plain.json
grep -v // "$files/comment.json" >"$plain"
usual=$(digest "$plain")
same() { same_text "$(digest "$@")" "$usual" || fail "$*: this is another run"; }

# Comments, trailing commas and encodings.
for name in comment trailing-comma utf-16; do same "$files/$name.json"; done
cat >"$scratch/typed.json" <<'END'
/* A "comment",
   of two lines. */ {
  "format": 1, # another
  "name": "http://a/*b*/ #c,] \" é😀", // it's "no end
  "systems": [{"name": "store", "protocol": "raft", "nodes": 3,},],
  "clients": [{"count": 2, "think": "50 ms"}, /* none */ ],
  "duration": "10 Seconds", // the last
}
END
for encoding in UTF-8 UTF-16 UTF-16LE UTF-16BE; do
  iconv -f UTF-8 -t "$encoding" "$scratch/typed.json" >"$scratch/encoded.json"
  same "$scratch/encoded.json"
  "$SIMULATE" run "$scratch/encoded.json" --json | grep -qF '"scenario":"http://a/*b*/ #c,] \" é😀"' || fail "$encoding: a text has changed"
done
# The commands that also take bundles and traces have their own way to the file.
for name in comment trailing-comma utf-16; do
  "$SIMULATE" export "$files/$name.json" --to csv --until 1ms >/dev/null || fail "export does not read $name.json"
done

wrong() { # WORDS TEXT
  printf '%b' "$2" >"$scratch/wrong.json"
  refused "$1" run "$scratch/wrong.json"
}
wrong 'line 2, column 2: this comment has no end' '{\n /* "name": "x"}'
wrong 'line 3, column 1: single quotes' "/*\n*/ {\n'name': 1}"
wrong 'code fence of Markdown' '\0140\0140\0140json\n{}'
wrong 'typographic quotes' '{“name”: 1}'
wrong 'the name of a field needs double quotes' '{ systems: 1}'
wrong 'save the file as UTF-8' '{"name": "caf\0351 x"}'
wrong "unexpected ','" '{"faults": [,]}'
iconv -f UTF-8 -t UTF-32 "$plain" >"$scratch/wide.json"
refused UTF-32 run "$scratch/wide.json"
refused 'did you mean "raft"?' run "$files/capitals.json"

# Durations: in the file, in settings and in --set.
sed 's/1.5S/1500ms/; s/5 s/5s/; s/30 secs/30s/; s/"1m"/"60s"/; s/1m30s/90s/' "$files/durations.json" >"$scratch/spelled.json"
same_text "$(digest "$files/durations.json")" "$(digest "$scratch/spelled.json")" || fail "durations.json is misread"
same "$plain" --set 'duration=9s 1000ms' --set 'systems.0.config={"election_timeout_min": "0.15 sec",}' --set 'network.loss=0 %'
refused 'minutes or months' run "$plain" --set duration=1M
refused 'its last number has no unit' run "$plain" --set 'within={"raft.leader-exists": "1m30"}'

# The schema takes the same spellings.
"$SIMULATE" schema >"$scratch/schema"
pattern=$(sed 's/.*"duration":{"type":"string","pattern":"\([^"]*\)".*/\1/; s/\\\\/\\/g' "$scratch/schema")
for text in 1m30s '5 s' '30 secs' 1.5S .5h '2 Days' '7 millis' '3 microseconds' '4 nsec' '1 hr 5 mins' 9µs 1M 5 1,5s 1:30 '2 weeks' 5.s s; do
  schema=0 reader=0
  echo "$text" | grep -qE "$pattern" || schema=2
  "$SIMULATE" run "$plain" --set duration=1ms --set "clients.0.think=\"$text\"" >/dev/null 2>&1 || reader=$?
  [ "$reader" -ne 3 ] || reader=0 # the run is too short for an answer
  [ "$schema" -eq "$reader" ] || fail "the schema and the reader disagree about \"$text\""
done

# The format, and the limit of a path.
refused 'this scenario has format 2, and this Faultline reads only format 1' run "$plain" --set format=2 --set novelty=1
[ "$(wc -l <"$scratch/err")" -eq 1 ] || fail "a newer format gets more than one sentence"
refused 'expected the number 1' run "$plain" --set format=one
"$SIMULATE" run "$plain" --json | grep -q '"format":1}$' || fail "run --json has no format"
"$SIMULATE" describe raft --json | grep -q '"format":1}$' || fail "describe --json has no format"
steps() { seq "$1" | sed 's/.*/.a/' | tr -d '\n'; }
refused 'unknown field "a"' run "$plain" --set "network$(steps 199)=1"
for more in 200 20000; do refused 'deeper than 200 levels' run "$plain" --set "network$(steps "$more")=1"; done

# Only a protocol without fixed members takes new nodes.
for protocol in paxos chain isr; do
  refused "/faults/0/spawn: the protocol $protocol cannot take spawn, because its members are fixed" run "$files/raft-grows.json" --set "systems.0.protocol=$protocol"
done
refused 'paxos cannot take spawn' run "$plain" --set systems.0.protocol=paxos --set 'nemesis={"every": "1s", "mix": [{"spawn": "store"}]}'
"$SIMULATE" validate scenarios/services/more-servers.json >/dev/null || fail "a service takes no new nodes"
"$SIMULATE" run saga/orders --set 'faults=[{"at": "1s", "spawn": "orders", "count": 2}]' >/dev/null || fail "a saga takes no new nodes"
