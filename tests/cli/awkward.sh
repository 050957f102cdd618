#!/bin/sh
# An output never replaces an input or another output. A name is never a path, a formula or an option.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

limits=$PWD/tests/limits
cp "$limits"/*.json "$limits"/*.jsonl "$scratch"
cd "$scratch"

ends() { # WANTED ARGUMENTS...
  wanted=$1
  shift
  exits_reading "$wanted" "$SIMULATE" "$@"
}

keeps() { # FILE ARGUMENTS...: the command is refused before any work, and the file stays.
  file=$1
  shift
  before=$(cksum <"$file")
  ends 2 "$@"
  file_has err "would replace"
  [ ! -s out ] || fail "$*: it has begun its work"
  [ "$(cksum <"$file")" = "$before" ] || fail "$*: $file is changed"
}

mkdir below
ln -s small.json soft.json
ln small.json hard.json
ln -s . here
for out in small.json ./small.json below/../small.json "$scratch/small.json" soft.json hard.json here/small.json; do
  keeps small.json run small.json --bundle "$out"
done
keeps small.json run soft.json --trace small.json
keeps small.json run small.json --history small.json
# shellcheck disable=SC2094
keeps small.json run - --bundle small.json <small.json
keeps small.json export small.json --to csv --out soft.json
keeps small.json sweep small.json --seeds 1 --vary duration=1s,2s --csv small.json
keeps small.json sweep small.json --seeds 1 --vary duration=1s,2s --svg small.json
for option in --html --svg --witness; do keeps odd-letter.jsonl check odd-letter.jsonl "$option" odd-letter.jsonl; done
ends 1 run small.json --seed 11 --bundle bug.json
keeps bug.json shrink bug.json --out here/bug.json
if "$SIMULATE" view bug.json --screenshot bug.png 2>err; then
  keeps small.json view small.json --screenshot small.json
  keeps bug.json view small.json --beside bug.json --screenshot bug.json
else
  file_has err "viewer"
fi

# The grader finds its inputs only in the folders that it is given.
ends 0 lab start two-leaders anna
cp anna/progress.json progress
ends 2 lab grade anna --json anna/progress.json --junit marks.xml
file_has err "would replace"
same_bytes anna/progress.json progress || fail "the marks have replaced a student's file"
[ ! -e marks.xml ] || fail "marks were written, though a student's file was not read"

# Two outputs, whether the file exists or not. Devices take any number.
ln -s x to-x
for other in x ./x here/x to-x; do
  ends 2 run steady.json --trace x --history "$other"
  file_has err "another output"
  [ ! -e x ] || fail "x and $other: something was written"
done
keeps bug.json run small.json --trace bug.json --bundle bug.json
ends 2 check odd-letter.jsonl --svg x --html x
ends 1 run small.json --seed 11 --trace /dev/null --history /dev/null --bundle bug.json

# Names of scenarios.
echo mine >notes.json
ends 0 mutants name-goes-up.json --shrink --time-limit 1s --keep kept --ranges 1
[ "$(cat notes.json)" = mine ] || fail "a name has left its folder"
set -- kept/*.json
if [ $# -ne 1 ] || [ ! -f "$1" ]; then fail "no run is kept: $*"; fi
ends 0 mutants small.json same-name.json --shrink --time-limit 1s --keep both --ranges 1
cat both/small.json both/small-2.json >out || fail "two scenarios of one name: $(ls both)"
ends 0 mutants small.json --shrink --time-limit 1s --keep . --ranges 1
same_bytes small.json "$limits/small.json" || fail "a kept run has replaced its scenario"
ends 1 sweep small.json --seeds 11..11 --out found --json
set -- found/*.json
cp "$1" earlier
ends 1 sweep small.json --after "$1" --set description=other --out found --json
same_bytes "$1" earlier || fail "a sweep has replaced the bundle of --after"

# Names of nodes.
ends 1 sweep cities.json --seeds 1..40
file_has out "3 seeds, 1 cause"
ends 0 export cities.json --to shiviz
for name in New_York Zürich 東京 大阪; do file_has out "^$name {\"$name\":1}"; done
ends 0 export formulas.json --to csv
file_has out "^1,,0,start,'=1+1,"
if grep -E '(^|,)"?[-=+@]' out | grep -v "'@SUM" | grep -q .; then fail "a cell of an export is a formula"; fi
ends 0 sweep small.json --seeds 1 --vary 'description==1+1,@A1' --csv table.csv
file_has table.csv "^'=1+1,"
file_has table.csv "^'@A1,"
if available xmllint; then
  odd=$(printf 'a<&]]>\357\277\276')
  ends 0 sweep small.json --seeds 1 --vary duration=1s,2s --vary "description=$odd,b" --set "name=$odd" --svg table.svg
  ends 0 export small.json --set "name=$odd" --to svg --out run.svg
  xmllint --noout table.svg run.svg || fail "a picture is not XML"
fi

# The suggested command gives the same run.
suggests() {
  grep -o 'digest [0-9a-f]*' out >digest
  sh -c "$(sed -n 's/^reproduce  //p' out)" >again 2>err </dev/null || true
  grep -o 'digest [0-9a-f]*' again | same_bytes - digest || fail "$(grep '^reproduce' out) does not work: $(cat err)"
}
cp small.json ./-x.json
ends 1 run --seed 11 -- -x.json
suggests
ends 1 run - --seed 11 <small.json
suggests
sed "s/\"small\"/\"it's 100%\"/" small.json | ends 1 run - --seed 11
suggests

# A history is no run.
printf '{:type :invoke, :f :read, :process 0}\n{:type :ok, :f :read, :value 1, :process 0}\n' >history.edn
for history in history.edn odd-letter.jsonl; do
  ends 2 export "$history" --to html
  file_has err "this is a history.*simulate check $history --html"
done
finish
