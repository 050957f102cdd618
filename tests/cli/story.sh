#!/bin/sh
# Stories: events have their numbers, a shortened story keeps what has led to the violation, and a fault on a link names both ends.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

"$SIMULATE" export "$root/labs/two-leaders/1-run.json" --to story >told
contains told '   18 0.1650s cleo from anna: RequestVote term 1'
contains told 'entries [{term 1}], commit_index 0, read_round 0'

"$SIMULATE" export "$root/labs/two-leaders/1-run.json" --to story --most 5 >told
[ "$(grep -cE '^ *[0-9]+ +[0-9.]+s ' told)" -le 5 ] || fail "--most has no effect: $(cat told)"
contains told 'from cleo, a duplicate: Vote term 1, granted true'
contains told 'left out: '
"$SIMULATE" export "$root/labs/two-leaders/1-run.json" --to html >told
contains told '<td>anna</td><td>from cleo, a duplicate: Vote term 1, granted true; is leader now'

# `lab grade` has the story too.
mkdir labs
cp -R "$root/tests/labs/own/echo" labs
sed -i 's/"seeds": 40/"seeds": 1/; s/"seeds": 20/"seeds": 2000/' labs/echo/lab.json
expect 0 Echo start echo --labs labs
sed 's/.*"scenario":\({.*}\)}$/\1/' "$root/labs/two-leaders/3-run.json" | sed 's/^{/{"skip": ["clients.progress"], /' | tee labs/echo/vote.json >echo/vote.json
(cd echo && expect 1 'A short run' check --labs ../labs)
expect 0 echo grade echo --labs labs --junit marks.xml
event=$("$SIMULATE" replay echo/failures/2.json | sed -n 's/^  *at [0-9.]*s, event \([0-9]*\).*/\1/p')
grep -qE "^ *$event +[0-9.]+s " marks.xml || fail "the story lacks the event of the violation: $(cat marks.xml)"
contains marks.xml 'left out: '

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
  contains told "$text"
  contains report "$text"
done
grep -q 'cut off n1$' told || fail "a partition without a second side names one"
grep -q 'clog from n3 to n[123] (leader)$' told || fail "the node with the role is not named: $(grep clog told)"

# The violation is about request 0.
"$SIMULATE" export "$root/docs/museum/runs/balancer-late-answer-passed-on.json" --to story >told
contains told 'lb-1 answers request 0 of c1'
grep -q 'from c1: Request id {script 0, step 0}' told || fail "the request has no id: $(cat told)"
