#!/bin/sh
# Stories: events have their numbers, a shortened story keeps what the violation depends on, and a fault on a link names both ends.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

"$SIMULATE" export "$root/labs/two-leaders/1-run.json" --to story >told
has told '   18   0.1650s  cleo  from anna: RequestVote term 1'
! grep -E '^.{81}' told || fail "a line has more than 80 columns"

# `lab grade` shortens its stories to 20 lines. Here the violation needs more.
mkdir labs
cp -R "$root/tests/labs/own/echo" labs
sed -i 's/"seeds": 40/"seeds": 1/; s/"seeds": 20/"seeds": 2000/' labs/echo/lab.json
expect 0 Echo start echo --labs labs
# shortened BUNDLE: the scenario of a hunt fails in the lab. No event of a client or a server on the way to the violation is folded.
shortened() {
  sed 's/.*"scenario":\({.*}\)}$/\1/' "$1" | tee labs/echo/vote.json >echo/vote.json
  (cd echo && expect 1 'A short run' check --labs ../labs)
  expect 0 echo grade echo --labs labs --junit marks.xml
  sed 's/.*<failure [^>]*>//' marks.xml >graded
  "$SIMULATE" export echo/failures/2.json --to story | grep -E '^ *[0-9]+ +[0-9.]+s ' >whole
  grep -E '^ *[0-9]+ +[0-9.]+s ' graded >short
  [ "$(wc -l <short)" -gt 20 ] || fail "the story has not grown: $(cat graded)"
  [ "$(wc -l <short)" -lt "$(wc -l <whole)" ] || fail "nothing is folded: $(cat graded)"
  "$SIMULATE" replay echo/failures/2.json --follow violation --hops 100 | awk '/^ +[0-9]+ +[0-9.]+s / && $2 != "0.000000s" { print $1 }' >causes
  [ -s causes ] || fail "the violation has no causes"
  while read -r event; do
    grep -q "^ *$event .*\(from \|begins\)" whole || continue
    grep -q "^ *$event " short || fail "event $event leads to the violation, and is folded: $(cat graded)"
  done <causes
}
shortened "$root/labs/two-leaders/3-run.json"
has graded 'more: start-up'

cat >links.json <<'END'
{"name": "links", "systems": [{"protocol": "raft", "nodes": 3}], "duration": "4s", "faults": [
  {"at": "1000ms", "for": "10ms", "link": "n1", "against": "n2", "loss": "50%"},
  {"at": "1100ms", "for": "10ms", "link": "n2", "against": "n3", "one_way": true, "delay": "5ms"},
  {"at": "1200ms", "for": "10ms", "partition": "n1", "against": "n3"},
  {"at": "1300ms", "for": "10ms", "partition": "n3", "against": "n2", "one_way": true},
  {"at": "1400ms", "for": "10ms", "clog": "n1", "against": "n2"},
  {"at": "1500ms", "for": "10ms", "partition": "n1"},
  {"at": "1600ms", "for": "10ms", "clog": "n3", "against": {"role": "leader"}, "one_way": true}]}
END
"$SIMULATE" export links.json --seed 1 --to story >told
"$SIMULATE" run links.json --seed 1 --json >report || [ $? -eq 3 ]
for text in 'link faults between n1 and n2: loss +50%' 'link faults end between n1 and n2' 'link faults from n2 to n3: delay +5ms' \
  'cut off n1 from n3' 'heal between n1 and n3' 'cut off, outgoing only, n3 to n2' 'heal from n3 to n2' 'clog between n1 and n2' \
  'unclog between n1 and n2'; do
  has told "$text"
  has report "$text"
done
grep -q 'cut off n1$' told || fail "a partition without a second side names one"
grep -q 'clog from n3 to n[123] (leader)$' told || fail "the node with the role is not named: $(grep clog told)"

# The violation is about request 0.
"$SIMULATE" export "$root/docs/museum/runs/balancer-late-answer-passed-on.json" --to story >told
has told 'lb-1 answers request 0 of c1'
grep -q 'from c1: Request id "0-0"' told || fail "the request has no id: $(cat told)"
