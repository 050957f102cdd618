#!/bin/sh
# Clients replay arrivals from CSV files, as programs and spreadsheets write them.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"

echo '{"name": "replay", "systems": [{"protocol": "serverless", "nodes": 2}], "clients": [{"arrivals": "a.csv"}], "duration": "10s"}' >s.json

# reads TEXT WANTED [OPTIONS]: the bundle of a run with this file has these arrivals.
reads() {
  printf '%b' "$1" >a.csv
  exits 0 "$SIMULATE" run s.json --bundle b.json --set "clients.0.arrivals={\"file\": \"a.csv\"${3:+, $3}}"
  grep -qF "$2}" b.json || fail "$1 gives $(grep -o '"times":[^}]*' b.json), should be $2"
}
# refused TEXT PATTERN [OPTIONS]
refused() {
  printf '%b' "$1" >a.csv
  exits 2 "$SIMULATE" run s.json --set "clients.0.arrivals={\"file\": \"a.csv\"${3:+, $3}}"
  says err "$2"
}

three='"times":["0s","1.5s","2.25s"]'
reads '0\n1.5\n2.25' "$three"
reads 'time\n2,25\n0\n1,5\n' "$three"
reads '\0357\0273\0277Export of 1.2.2024;;\r\n;;\r\nStart (ms);user;\r\n2.250,0;b;\r\n;;\r\n0;"a;""x""";\r\n1.500,0;c;\r\nTotal;3;\r\n' "$three"
reads 'sep=|\nid|ts\n1|1700000000000\n2|1700000001500\n3|1700000002250\n' "$three"
reads 'when,size\n2024-02-29T23:59:59Z,1\n2024-03-01T01:00:00.5+01:00,2\n2024-03-01 00:00:01.25,3\n' "$three"
reads 'Date\tTime\n1/13/2024\t11:59:59 PM\n1/14/2024\t12:00:00.5 AM\n1/14/2024\t12:00:01.25 AM\n' "$three"
reads 'timestamp\n31.12.2023 23:59:59\n1.1.2024 00:00:00,5\n1 Jan 2024 00:00:01.25\n' "$three"
reads '\0377\0376t\0\n\0000\0060\0\n\0000\0061\0.\0000\0065\0\n\0000\0062\0.\0000\0062\0000\0065\0' "$three"
reads 'Arrivals\n\nid;start\n;[ms]\n1;0\n2;1500\n3;2250\n' "$three"
reads 'a,b\n7,0\n8,1500\n9,2250\n' "$three" '"time": "b", "unit": "ms"'
reads 'time\n01/02/2024 23:59:59\n02/02/2024 00:00:01\n' '"times":["0s","2s"]' '"dates": "day-first"'
reads 'start,end\n1,1.5\n2,\n' '"times":["1s","2s"],"durations":["500ms",null]'
reads 'function,end_time,duration_ms\nb,3,250\na,1,1000\n' '"times":["0s","2.75s"],"durations":["1s","250ms"],"functions":["a","b"],"calls":[0,1]'

refused 'time\n01/02/2024 10:00\n' 'line 2: "01/02/2024 10:00" is ambiguous: the day or the month'
refused 'time;x\n1,234;a\n' 'line 2: "1,234" is ambiguous: its mark may separate decimals or thousands'
refused 'time\n45300.5\n' 'ambiguous: seconds, or a spreadsheet.s date'
refused 'time_ms,duration\n1,2\n' 'the unit of "duration" is ambiguous'
refused 'a,b\n1,2\n' 'not clear which of "a", "b" has the times'
refused 'time,count\n0,17\n' 'seems to count requests'
refused 'time\n1\nsoon\n' 'line 3: "time" has "soon", expected a number'
refused 'time\n1\n2024-01-01\n' 'line 3: .* expected the form of "1"'
refused 'time\n2023-02-29\n' 'line 2: .* expected a number, or a date'
refused 'time,duration\n1,-2\n' 'expected a duration from 0'
refused 'time,duration\n1,5,2,5\n' 'line 2: it has 4 cells, and the header 2'
refused 'time\n"1\n' 'never closed'
refused 'time\n23:59:00\n00:01:00\n' 'whether a new day begins'
refused 'time\n59:58.1\n00:01.0\n' 'line 3: .*only minutes and seconds'
refused '' 'found no row'
refused 'time\n500\n' 'none falls into the run'
refused 'time\n1\n' 'names the column "x"' '"time": "x"'
refused 'time\n1\n' 'unknown field "sped".*"speed"' '"sped": 2'
exits 2 "$SIMULATE" run s.json --set clients.0.interval=1s
says err '"arrivals" already says when requests begin'
exits 2 "$SIMULATE" run s.json --set clients.0.arrivals=none.csv
says err 'none.csv: cannot read it'

# A bundle has the arrivals of its run and no others, and needs no file.
reads 'time\n1\n6\n8\n99\n' '"times":["6s","8s"]' '"skip": "5s", "speed": 2'
says out '2 recorded arrivals.*2 more lie outside the run'
rm a.csv
exits 0 "$SIMULATE" replay b.json

# Every client begins one operation for each arrival. The clients of a group take turns.
printf 'time\n1\n1\n1.5\n2\n2\n3\n9\n' >a.csv
each() {
  scenario=$1
  shift
  for workload; do
    exits 0 "$SIMULATE" run "$scenario" --json --set duration=8s --set quiet=0s --set 'faults=[]' --set 'requires=[]' --set 'checks=[]' \
      --set "clients=[{\"workload\": \"$workload\", \"count\": 2, \"keys\": 2, \"arrivals\": \"$scratch/a.csv\"}]"
    says out '"clients":{"invoked":6,'
  done
}
each s.json invoke events
each queue/fifo send
each broker/absent-worker kafka kafka-transactions kafka-batches kafka-tables
each raft/partition kv
each flake/clocks generate
each occ-store/append append
each dynamo/sessions session cart
each saga/orders orders
each two-phase-commit/chaos transfers
each services/duplicates-with-keys calls
