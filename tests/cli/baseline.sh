#!/bin/sh
# sweep --baseline and --write-baseline: a known cause is counted, and only a new one fails the command.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"
# shellcheck source=tests/support/buggy.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/buggy.sh"

seeds=--seeds=1..40
no_deep=--set=systems.0.config.deep=0
no_shallow=--set=systems.0.config.shallow=0

swept 1 $seeds --json
is '.baseline == null and (.groups | length) == 2'
shallow=$(jq '.groups[0].seeds' out)
deep=$(jq '.groups[1].seeds' out)
first_deep=$(jq '.groups[1].first' out)

# The shallow bug is set aside.
swept 0 $seeds $no_deep --write-baseline known.json --out accepted
says out "known $shallow of 40 seeds, 1 cause .* wrote known.json"
says out "verdict every claim holds in $((40 - shallow)) seeds; known failures used up $shallow seeds"
exits 1 "$SIMULATE" replay accepted/*.json --load ./buggy.so
[ "$(jq -c '[.format, .scenario, .known[].claim]' known.json)" = '[1,"two","buggy.works"]' ] || fail "the file: $(cat known.json)"
swept 0 $seeds $no_deep --baseline known.json --junit report.xml --out none --verbose
says out "known buggy.works always: fails in $shallow seeds"
file_lacks out 'VIOLATED\|^reproduce\|decisive'
file_has report.xml "name=\"buggy.works\"><skipped message=\"a known failure, in $shallow of 40 seeds"
file_lacks report.xml '<failure\|<error'
[ -z "$(ls none)" ] || fail "a known cause has got a bundle"

# The deep one fails the sweep, and all that is told is about it.
swept 1 $seeds --baseline known.json --out new --json
is ".failed == $deep and .baseline.seeds == $shallow and .claims[0].known == $shallow and .baseline.unseen == []"
is '(.groups | length) == 1 and (.groups[0].cheapest.message | contains("too many starts"))'
[ "$(find new -type f | wc -l)" -eq 1 ] || fail "there is not one bundle: $(ls new)"
swept 1 $seeds --baseline known.json
says out "reproduce .* --seed $first_deep "
swept 1 $seeds --baseline known.json --stop-after 1 --jobs 3 --json
is ".seeds == $first_deep and .baseline.seeds > 0"

# If the known causes use up all seeds, nothing else was tried. Nor can a required claim fail because of them.
swept 3 $seeds --set systems.0.config.shallow=100 --baseline known.json --junit report.xml
says out 'verdict undecided: no seed is left; known failures used up 40 seeds'
file_has report.xml '<error message="each seed has ended at one"'
swept 3 $seeds --set systems.0.config.shallow=100 --set 'requires=["buggy.served"]' --baseline known.json

# A known failure is not the one that a scenario expects.
swept 1 $seeds $no_deep --set 'expect=violation of buggy.works' --as-expected --baseline known.json
swept 0 $seeds --set 'expect=violation of buggy.works' --as-expected --baseline known.json
swept 0 $seeds $no_deep --set 'expect=no violation' --as-expected --baseline known.json

# --after goes past a known bug, but never past that of its bundle.
swept 0 --seeds 1..1000 $no_deep --baseline known.json --after new/*.json
says out 'rarer yes'
swept 1 $no_deep --baseline known.json --after accepted/*.json
says out 'gone no'
jq 'del(.cause)' new/*.json >older.json
swept 1 $no_deep --baseline known.json --after older.json

# A cause that no longer occurs is named. A renewal drops it, and keeps the reasons and comments of the others.
swept 0 $seeds --baseline known.json --write-baseline known.json
sed -i 's|starts"}|starts", "reason": "ticket <7>"}|; /empty/s|$| // since March|; 1i# ours' known.json
cp known.json both.json
swept 0 $seeds $no_shallow --baseline known.json --junit report.xml
says out 'reason: ticket <7> unseen 1 known cause no longer occurs in these seeds buggy.works .*the id is empty'
file_has report.xml 'name="unseen" value="buggy.works: .*the id is empty'
file_has report.xml 'ticket &lt;7&gt;'
swept 0 $seeds --baseline known.json --write-baseline known.json
same_bytes known.json both.json || fail "a renewal has changed the file"
swept 0 $seeds $no_shallow --baseline known.json --write-baseline known.json --json
is '.baseline | .complete and .written == "known.json" and (.unseen | length) == 1 and .known[0].reason == "ticket <7>"'
says err 'dropped a cause of buggy.works, with its comment: // since March'
file_has known.json '^# ours'
file_lacks known.json empty
swept 0 $seeds --write-baseline known.json
says err 'reasons and comments are replaced too'

# A sweep that has not seen everything drops nothing, and one that is interrupted or undecided writes nothing.
cp both.json known.json
swept 0 --seeds 1..1000000000 --time-limit 500ms $no_shallow --baseline known.json --write-baseline known.json
says out 'unseen 1 known cause, but not all seeds were decided'
swept 0 $seeds $no_shallow --set name=other --baseline known.json --write-baseline known.json
says out 'assumed: the baseline of the scenario "two" applies'
swept 3 $seeds --set 'checks=["buggy.served"]' --set systems.0.config.shallow=0 --set duration=1us --write-baseline known.json
says err 'not written: no seed was decided'
"$SIMULATE" sweep two.json --load ./buggy.so --seeds 1..1000000000 --write-baseline known.json >out 2>err &
sweeper=$!
sh "$FAULTLINE_SOURCE_DIR/tests/support/interrupt.sh" $sweeper
! wait $sweeper || fail "an interrupted sweep has accepted its failures"
says err 'not written: the sweep was interrupted'
same_bytes known.json both.json || fail "an incomplete sweep has changed the file"

# A known test case hides no other one that fails in the same seed.
cases() { echo "--set=systems.0.config={\"shallow\":0,\"deep\":0,\"cases\":[$1]}"; }
swept 3 --seeds 1..2 "$(cases '"a","b"')" --write-baseline cases.json --junit report.xml
file_has cases.json '"also": \["case.b"\]'
file_lacks report.xml '<failure'
swept 3 --seeds 1..2 "$(cases '"a"')" --baseline cases.json
swept 1 --seeds 1..2 "$(cases '"a","b","c"')" --baseline cases.json
says out 'also violated: case.b, case.c'

# As editors save it, and through pipes.
{ printf '\357\273\277' && sed 's/$/\r/' both.json; } >windows.json
swept 0 $seeds --baseline windows.json --write-baseline -
same_bytes out both.json || fail "a byte order mark or CRLF changes the file"
"$SIMULATE" sweep two.json --load ./buggy.so $seeds --baseline - <both.json >out || fail "--baseline -"

# refused PATTERN OPTION...
refused() {
  pattern=$1
  shift
  swept 2 "$@"
  says err "$pattern"
  [ ! -s out ] || fail "$*: bad input, but there is a report"
}
wrong() {
  printf '%s' "$2" >wrong.json
  refused "wrong.json: .*$1" --baseline wrong.json
}
refused 'nowhere.json: cannot read it' --baseline nowhere.json
refused 'cannot write it' --write-baseline nowhere/known.json
refused 'two.json: not replaced' --write-baseline two.json
refused 'both write to standard output' --write-baseline - --json
refused 'excludes' --baseline known.json --vary duration=1s,2s
refused 'excludes' --write-baseline known.json --stop-after 1
wrong 'line 1' '{"known": ['
wrong 'expected a baseline' '[]'
wrong 'did you mean "cause"' '{"known": [{"claim": "a", "cuase": "b"}]}'
wrong '/known/0: expected an entry' '{"known": [{"claim": "a"}]}'
wrong '/known/0/cause: expected a string' '{"known": [{"claim": "a", "cause": 1}]}'
wrong '/known/0/also: expected a list' '{"known": [{"claim": "a", "cause": "b", "also": "c"}]}'
wrong 'baseline of .drill.' '{"format": 1, "accepted": []}'
refused 'not replaced: this is a baseline of .drill.' --write-baseline wrong.json
wrong 'newer Faultline' '{"format": 2, "known": []}'
refused 'not replaced' --write-baseline wrong.json
echo '{"name": "a scenario"}' >wrong.json
refused 'not replaced: expected a baseline' --write-baseline wrong.json
head -c 16777217 /dev/zero | tr '\0' ' ' >large.json
refused 'at most 16 MiB' --baseline large.json
