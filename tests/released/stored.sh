#!/bin/sh
# stored.sh RELEASE: what users stored with a release opens, whole.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
release=$FAULTLINE_SOURCE_DIR/tests/released/$1

needs jq zstd
cd "$scratch"
ln -s "$release" stored

# tells_stored_story CODE: of $bundle, whose $claim report.json has judged again.
tells_stored_story() {
  (exits "$1" "$SIMULATE" replay "$bundle")
  if json_holds report.json .replay.same_claim_fails; then says out "$claim fails today"; else says out "$claim does not fail today"; fi
  if json_holds "$bundle" 'has("run")'; then says out "^stored violation of $claim .* what happens "; fi
}

for bundle in stored/bundles/*.json; do
  status=0
  "$SIMULATE" replay "$bundle" --json >report.json 2>err || status=$?
  file_is "$bundle" .digest
  claim=$(jq -r '.claim // ""' "$bundle")
  if [ "$(jq -r .digest report.json)" = "$(jq -r .digest "$bundle")" ]; then
    [ "$status" -ne 2 ] && [ "$status" -ne 4 ] || fail "$bundle: exit $status"
    # These two were judged by the liveness rule of their releases. One system is only slow, and another claim finds the other stuck.
    case $1/${bundle##*/} in
      40c3eba1/balancer-nginx.json | 6dc60fee/stuck.json) tells_stored_story "$status" ;;
      *) file_is report.json '(.violation // "") == $claim' --arg claim "$claim" ;;
    esac
  else
    [ "$status" -eq 4 ] || fail "$bundle gives another run, and replay ends with $status: $(cat err)"
    [ -s err ] || fail "$bundle gives another run, and replay does not say so"
    (exits 4 "$SIMULATE" replay "$bundle" --until 1)
    [ -z "$claim" ] || tells_stored_story 4
  fi
  rm -f run.csv
  "$SIMULATE" export "$bundle" --to csv --out run.csv 2>err || true
  [ -s run.csv ] || fail "$bundle: export wrote nothing: $(cat err)"
  [ "$status" -ne 4 ] || says err today
done

# The runs that bundles hold. Those of program-bundles/ open without their programs and modules, none of which is built here.
holding=''
[ ! -f stored/stored-runs.json ] || holding=$(jq -r 'keys[]' stored/stored-runs.json)
for bundle in $holding; do
  exits 0 "$SIMULATE" export "$bundle" --stored --to jsonl
  [ "$(wc -l <out)" -ge "$(jq ".[\"$bundle\"].lines" stored/stored-runs.json)" ] || fail "$bundle: $(wc -l <out) lines"
  jq -r .run.trace "$bundle" | base64 -d | zstd -dc | same_bytes - out || fail "$bundle: export has changed the stored run"
  mv out run.jsonl
  exits 0 "$SIMULATE" export "$bundle" --stored --to csv --most 0
  [ "$(wc -l <out)" -ge "$(jq ".[\"$bundle\"].rows" stored/stored-runs.json)" ] || fail "$bundle: $(wc -l <out) lines of CSV"
  mv out run.csv
  exits 0 "$SIMULATE" export run.jsonl --to csv --most 0
  same_bytes out run.csv || fail "$bundle: its run is another one as a trace"
  case $bundle in stored/program-bundles/*)
    exits 0 "$SIMULATE" export "$bundle" --to csv --most 0
    same_bytes out run.csv || fail "$bundle: without --stored, export does not show the stored run"
    ;;
  esac
done

for trace in stored/traces/*; do
  exits 0 "$SIMULATE" export "$trace" --to csv --most 0
  [ "$(wc -l <out)" -eq "$(jq ".[\"$trace\"].rows" stored/stored.json)" ] || fail "$trace: $(wc -l <out) lines of CSV"
  [ ! -s err ] || fail "$trace: $(cat err)"
  exits 0 "$SIMULATE" export "$trace" --to jsonl
  [ "$(wc -l <out)" -eq "$(jq ".[\"$trace\"].lines" stored/stored.json)" ] || fail "$trace: $(wc -l <out) lines"
  exits 0 "$SIMULATE" diff "$trace" "$trace"
done

for history in stored/histories/*; do
  found=$("$SIMULATE" check "$history" --json | jq -c '{verdict, model, consistency, operations}')
  same_text "$found" "$(jq -c ".[\"$history\"] | {verdict, model, consistency, operations}" stored/stored.json)" || fail "$history: $found"
done
