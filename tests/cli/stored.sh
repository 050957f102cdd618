#!/bin/sh
# A bundle holds its run, and outlives its protocol. Every command says whether it shows the stored run or today's.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

released=$PWD/tests/released
cp tests/limits/small.json tests/limits/steady.json "$scratch"
cd "$scratch"

ends() { # WANTED ARGUMENTS...
  wanted=$1
  shift
  exits "$wanted" "$SIMULATE" "$@"
}

# The stored run is the trace, to the byte. Other programs can unpack it.
ends 1 run small.json --seed 11 --bundle bug.json --trace bug.jsonl
ends 0 export bug.json --stored --to jsonl
same_bytes out bug.jsonl || fail "the stored run is not the trace"
if available zstd; then
  sed 's/.*"trace":"\([^"]*\)".*/\1/' bug.json | base64 -d | zstd -dq | same_bytes - bug.jsonl || fail "base64 and zstd unpack something else"
fi
ends 0 export bug.json --to csv
[ ! -s err ] || fail "a notice, though both runs are the same: $(cat err)"
mv out bug.csv
ends 0 run raft/chaos --set duration=8s --bundle chaos.json --trace chaos.jsonl
ends 0 export chaos.json --stored --to jsonl
same_bytes out chaos.jsonl || fail "the stored run of a scenario with faults is not its trace"

# The bug is mended, the protocol is gone, or a setting is.
sed 's/"mutant":"votes-not-voters",//; s/"faultline":"[^"]*"/"faultline":"0.0.7"/' bug.json >mended.json
sed 's/"protocol":"raft"/"protocol":"mine"/' bug.json >absent.json
sed 's/"pre_vote"/"former_setting"/' bug.json >renamed.json
for bundle in mended.json absent.json renamed.json; do
  ends 0 export "$bundle" --to csv
  same_bytes out bug.csv || fail "$bundle: another run is exported"
  file_has err "this is the stored run"
  for format in story html svg mermaid perfetto; do
    ends 0 export "$bundle" --to "$format"
    file_has out "This is the stored run"
  done
  ends 0 export "$bundle" --to story
  file_has out "is leader now"
  file_has out "^violation of raft.election-safety"
done
ends 0 export mended.json --today --to story
file_has err "this is today's run, not the stored one"
file_has out "^This is today's run"
no_match "^violation" out || fail "--today shows the stored run"
ends 2 export absent.json --today --to csv
ends 2 export small.json --stored --to csv
version=$("$SIMULATE" --version | cut -d ' ' -f 2)
ends 4 replay mended.json
file_has out "^replay     not confirmed: today's run is another one. raft.election-safety does not fail today"
file_has out '^stored     violation of raft.election-safety'
file_has out "^versions   stored by version 0.0.7.*, run by version $version"
ends 4 replay mended.json --json
file_has out '"replay":{"same_run":false,"same_claim_fails":false,"stored_by":"version 0.0.7'
for command in why shrink "diff bug.json" "replay --follow 5" "replay --until 5" "replay --until violation --stop-early"; do
  # shellcheck disable=SC2086
  ends 4 $command mended.json
  file_has err "today's run is not the stored one: the bundle was made by version 0.0.7.*, this is version $version"
done
# Before the bug strikes, both runs are the same. A look at that time claims no more.
ends 0 replay mended.json --until 5 --stop-early
file_has out "^digest not compared; events that match the stored run: 5$"
ends 0 replay mended.json --until 5 --stop-early --json
file_has out '"digest_confirmed":false,"matching_events":5'
ends 0 replay bug.json --until violation --json
file_has out '"digest_confirmed":true'
ends 0 replay bug.json --until 5 --json
file_has out '"digest_confirmed":true'
ends 2 replay small.json --until 5 --current-images
file_has err "is for a bundle"
ends 2 replay absent.json
file_has err "the stored run is in the file"
if "$SIMULATE" view bug.json --screenshot bug.png 2>err; then
  ends 0 view absent.json --screenshot absent.png --at violation
  file_has err "this is the stored run"
  ends 0 view mended.json --today --screenshot today.png
  file_has err "this is today's run"
else
  file_has err "viewer"
fi

# Every writer stores the run, and a shrunk one is small.
ends 0 shrink bug.json --runs 300 --json
file_has out '"format":1'
[ "$(wc -c <bug.min.json)" -lt 20000 ] || fail "a shrunk run takes $(wc -c <bug.min.json) bytes"
ends 1 sweep small.json --seeds 11..11 --out found --json
ends 0 mutants small.json --ranges 1 --shrink --time-limit 1s --keep kept --json
file_has out '"format":1'
for bundle in bug.min.json found/*.json kept/small.json; do
  ends 0 export "$bundle" --stored --to story
  file_has out "^violation of raft.election-safety"
done
# Without a digest, another run is accepted, but not in silence.
sed 's/"mutant":"votes-not-voters",//' kept/small.json >loose.json
ends 0 replay loose.json --until 1h
file_has err "this command shows today's run"
ends 0 export loose.json --to story
file_has out "^violation of raft.election-safety"

# Of a long run, the last events are stored with their numbers, and the earlier faults.
ends 0 run steady.json --set duration=60s --set 'faults=[{"at":"1s","crash":"n5"}]' --bundle long.json --trace long.jsonl
[ "$(wc -c <long.json)" -lt 4200000 ] || fail "a long run takes $(wc -c <long.json) bytes"
ends 0 export long.json --stored --to jsonl --out part.jsonl
file_has err "Only the events [0-9]* to [0-9]* of [0-9]* are stored in full"
file_has part.jsonl '"kind":"fault","text":"crash n5'
tail -n 50000 long.jsonl >end.jsonl
tail -n 50000 part.jsonl | same_bytes - end.jsonl || fail "the end of a long run is not stored"
ends 0 export part.jsonl --to csv --from 59s
mv out part.csv
ends 0 export long.jsonl --to csv --from 59s
same_bytes out part.csv || fail "a part of a run has other numbers"

# Damage is named.
sed 's/\("trace":"[^"]\{100\}\)......../\1AAAAAAAA/' absent.json >damaged.json
ends 2 export damaged.json --to csv
file_has err "/run/trace: the zstd data is damaged"
sed 's/"trace":"/"trace":"!/' absent.json >damaged.json
ends 2 export damaged.json --to csv
file_has err "/run/trace: it is not base64"

# Formats: none means 1, and a newer one is refused.
file_has bug.json '"format":1,'
file_has bug.jsonl '"format":1}'
sed 's/,"format":1//' bug.json >plain.json
sed '1s/,"format":1//' bug.jsonl >plain.jsonl
ends 1 replay plain.json
ends 0 diff plain.jsonl bug.jsonl --json
file_has out '"inputs":\[\].*"format":1'
sed 's/"format":1/"format":2/' bug.json >newer.json
sed '1s/"format":1/"format":2/' bug.jsonl >newer.jsonl
for command in "replay newer.json" "why newer.json" "shrink newer.json" "diff bug.json newer.json" "export newer.json --to csv" \
  "sweep small.json --after newer.json" "export newer.jsonl --to csv" "diff bug.jsonl newer.jsonl"; do
  # shellcheck disable=SC2086
  ends 2 $command
  file_has err "has format 2, and this Faultline reads format 1"
done
sed 's/"format":1/"format":"one"/' bug.json >newer.json
ends 2 replay newer.json

# A bundle of an earlier release holds no events: today's run is shown, and called so.
old=$released/bf226ca6/bundles/min-raft-votes-not-voters.json
ends 4 replay "$old"
ends 4 export "$old" --to html
file_has err "this is today's run, not the stored one.* in 63 events"
file_has out "not the stored one"
ends 2 export "$old" --stored --to html
finish
