#!/bin/sh
# simulate check on the histories in tests/reported/histories, and on others of their kinds.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

root=$PWD
cp tests/reported/histories/* "$scratch"
cd "$scratch"

# judged WANTED ARGUMENTS...: checks with these arguments and wants that exit code.
judged() {
  wanted=$1
  shift
  status=0
  "$SIMULATE" check "$@" >out 2>&1 || status=$?
  [ "$status" -eq "$wanted" ] || fail "check $*: exit $status, should be $wanted: $(cat out)"
}
# op FUNCTION INPUT OUTPUT [TYPE] [MORE]: an operation in EDN.
op() { printf '{:process 0 :type :invoke :f :%s :value %s}\n{:process 0 :type :%s :f :%s :value %s %s}\n' "$1" "$2" "${4:-ok}" "$1" "$3" "${5:-}"; }

# ---- No operation is dropped, and the model follows from functions and shapes.
judged 1 broadcast-lost.edn
says_text out "(broadcast, 6 operations) the read by process 1 on line 12 and all later ones miss 1"
judged 0 broadcast-empty-first-read.edn
judged 1 set-final-read-lost.edn
says_text out "miss 2"
judged 2 set-remove-then-read.edn
says_text out '"remove"'
judged 1 register-of-lists.edn
says_text out linearizable-register
judged 0 lin-kv-without-reads.edn
for model in set set-full counter bank comments g-counter; do
  { op read nil '[]' && op compact 1 1; } | judged 2 - --model "$model"
  says_text out "line 3: the model $model has no function \"compact\""
done
{ op generate nil 1 && op reset nil nil; } | judged 2 -
says_text out '"reset"'
{ op echo 1 1 && op ping 1 1; } | judged 2 -
says_text out '"ping"'
{ op txn '[[:append 1 1]]' '[[:append 1 1]]' && op txn '[[:w 1 2]]' '[[:w 1 2]]'; } | judged 2 -
says_text out 'no model has both "append" and "w"'
{ op add 1 1 && op read nil 1 && op read nil '[1]'; } | judged 3 - --json
says_text out "it may be counter or set-full"
says_text out '"model":null'
{ op add 1 1 && op poll nil 1; } | judged 3 -
says_text out "queue or priority-queue"

# ---- The rules of Maelstrom and Jepsen, and what they assume.
judged 1 lin-kv-reads-zero.edn
says_text out "registers are nil at first (--initial"
judged 0 lin-kv-reads-zero.edn --initial 0
op read nil 0 >zero.edn
judged 0 zero.edn
says_text out "registers are 0 at first; the verdict rests on it"
judged 1 zero.edn --initial nil
op read nil :free | judged 0 - --initial :free
op txn '[[:r 1 nil]]' '[[:r 1 7]]' | judged 0 - --initial 7
judged 2 zero.edn --initial zero
judged 2 broadcast-lost.edn --initial 0
judged 1 lost-put-as-array.json
judged 0 lost-put-as-array.json --nil-reads any
{ op write 1 1 && op read nil nil; } | judged 1 -
says_text out "--nil-reads any"
judged 0 g-counter-catches-up.edn
says_text out "(g-counter, 5 operations)"
judged 1 g-counter-catches-up.edn --model counter
sed 's/, :final? true//' g-counter-catches-up.edn >unmarked.edn
judged 1 unmarked.edn
says_text out "--model pn-counter"
judged 0 unmarked.edn --model pn-counter
# An add with an unknown outcome counts wholly or not at all.
for case in 3:0 -2:0 1:1 13:0 8:0 9:1; do
  { op add 3 3 && op add -5 -5 info && op add 10 10 info && op add 1 1 fail && op read nil "${case%:*}" ok ':final? true'; } | judged "${case#*:}" -
done
says_text out "one of -2, 3, 8 and 13"
op echo '"a"' '{:type "echo_ok", :echo "a"}' | judged 0 -
op echo '"a"' '{:type "echo_ok", :echo "b"}' | judged 1 -
{ op echo '"a"' '{:echo "a"}' && op echo '"a"' '"a"' info; } | judged 1 -
{ op broadcast 1 1 && op read nil '[1 1]'; } | judged 0 -
{ op broadcast 1 1 && op read nil '[1 2]'; } | judged 1 -
judged 1 kafka-never-polled.edn
says_text out unseen
sed 's/{"a" \[\]}/{"a" [[0 1] [1 2]]}/;12,$s/{"a" .*]]}]]/{}]]/' kafka-never-polled.edn | judged 0 -
{ op send '["a" 1]' 0 && op commit_offsets '{"a" 2}' nil && op list_committed_offsets '["a"]' '{"a" 3}'; } | judged 1 -
says_text out uncommitted-offset
for model in g-set lin-kv txn-list-append txn-rw-register echo; do judged 3 /dev/null --model "$model"; done

# ---- Histories that contradict themselves.
judged 2 txn-answer-differs.edn
says_text out "line 4, column 1: this answer has other accesses than its call on line 3"
op txn '[[:w 1 1] [:r 2 nil]]' '[[:w 1 1]]' | judged 2 -
op txn '[[:w 1 1]]' '[[:w 1 2]]' | judged 2 -
op txn '[[:read 1 nil]]' nil | judged 2 -
op write 1 2 | judged 2 -
says_text out "another value"
op read '[1 nil]' '[2 nil]' | judged 2 -
says_text out "asks for the key 1"
printf '{"process":0,"type":"invoke","f":"get","key":"a"}\n{"process":0,"type":"ok","key":"b"}\n' | judged 2 -
says_text out "another key"
judged 3 two-clients-concatenated.jsonl
says_text out '"time" contradicts the order of the lines'
sed 's/"time":\([0-9]\)000000/"time":"2026-02-28 23:59:5\1,5+01:00"/' two-clients-concatenated.jsonl | judged 3 -
sed 's/"time":\([0-9]\)000000/"time":1772355600.\1/' two-clients-concatenated.jsonl | judged 3 -
sed '3s/"x"/"y"/' two-clients-concatenated.jsonl | judged 0 -
says_text out "the verdict is the same in both orders"
# Two threads may take their times in another order than they write their lines.
sed '4s/:time 4,/:time 1,/' nemesis-vector.edn | judged 0 -
no_match contradicts out || fail "a small inversion is reported"

# ---- Ordinary files.
for file in history.txt time-of-day.jsonl named-clients.jsonl call-and-return.json nemesis-vector.edn discard-first.edn discard-last.edn; do
  judged 0 "$file"
done
tr '\t' ' ' <history.txt | judged 0 -
sed 's/:timeout/java.net.SocketTimeoutException: Read timed out\n  at a.B.c(B.java:1)/' history.txt | judged 0 -
tr '\n' '\r' <history.txt | judged 2 -
says_text out "this line holds several events"
sed '$s/7/5/' history.txt | judged 1 -
sed '6s/:invoke/:invok/' history.txt | judged 2 -
# Midnight in another zone is later, not earlier.
sed '1,2s/2026-03-01T09:00:00\(....\)Z/2026-03-02T00:00:00\1+15:00/' time-of-day.jsonl | judged 0 -
no_match contradicts out || fail "a time zone is misread"
sed 's/"2026[^"]*"/"noon"/' time-of-day.jsonl | judged 0 -
says_text out "is no number, duration or date"
sed '$s/"a"/"b"/' named-clients.jsonl | judged 1 -
says_text out "by client-2 returned"
sed 's/"Call": 30, "Output": {"Value": "a"}/"Call": 30, "Output": {"Value": ""}/' call-and-return.json >stale.json
judged 1 stale.json
sed 's/"Call": 30/"Call": 20/' stale.json | judged 0 -
sed 's/"Key": "x"/"Arg1": 1/' call-and-return.json | judged 2 -
says_text out "these are Porcupine's operations"
{ echo '#_ 1 [#_ #_ 1 2' && op write 1 1 && echo '#_ {:a 1}] #_ 3'; } | judged 0 -
judged 0 set-order.edn --model register
# same WRITTEN READ EXIT
same() { { op write "$1" "$1" && op read nil "$2"; } | judged "$3" - --model register; }
same '{:a 1 :b #{:x :y}}' '{:b #{:y :x} :a 1}' 0
same '[{:a 1 :b 2}]' '({:b 2 :a 1})' 0
same 1.50M 15e-1M 0
same 7N 7 0
same 0.1M 0.10000000000000000001M 1
same :a '"a"' 1
same :a '":a"' 1
same a '"a"' 1
same '\a' '"a"' 1
same '{:a 1}' '{"a" 1}' 1

# ---- Messages.
judged 1 write-cycle.edn --consistency read-committed
[ "$(grep -c CyclicCO out)" -eq 1 ] || fail "a paragraph is repeated: $(cat out)"
judged 1 number-read-as-text.edn
says_text out 'the number 4 was written, and the text "4" was read'
{ op txn '[[:append 1 4]]' '[[:append 1 4]]' && op txn '[[:r 1 nil]]' '[[:r 1 ["4"]]]'; } | judged 1 -
says_text out 'the number 4 was written, and the text "4" was read'
judged 0 odd-letter.jsonl --svg odd.svg
no_match "$(printf '\357\277\276')" odd.svg || fail "the picture has U+FFFE, which XML forbids"

# ---- Formats have numbers.
judged 0 named-clients.jsonl --json
says_text out '{"format":1,'
for header in '"history":2' '"history":1,"format":2'; do
  { echo "{\"faultline\":{$header}}" && cat named-clients.jsonl; } | judged 2 -
  says_text out "this history has format 2, and this Faultline reads up to format 1"
done
{ echo '{"faultline":{}}' && cat named-clients.jsonl; } | judged 0 -

# ---- Limits.
judged 0 long-value.edn.zst
judged 2 /dev/zero
says_text out "/dev/zero: line 1"
for format in edn jsonl txt; do
  { echo && cat /dev/zero; } | judged 2 - --format "$format"
  says_text out "longer than 64 MiB"
done
exits 1 "$SIMULATE" run stale-late.json --set faults.0.at=4s --history late.jsonl
judged 1 late.jsonl
says_text out "impossible-result, the first of 100"

# ---- Runs with several workloads, and with one that has no model.
"$SIMULATE" run "$root/scenarios/occ-store/loads.json" --seed 1 --history loads.jsonl >out
head -n 1 loads.jsonl | grep -q '"format":1' || fail "a run's history has no format number"
judged 0 loads.jsonl
for model in long-fork total-queue comments; do says_text out "$model, "; done
sed 's/"type":"ok","f":"dequeue","value":[0-9]*\([0-9]\),/"type":"ok","f":"dequeue","value":\1,/' loads.jsonl | judged 1 -
says_text out "lost; also unexpected"
"$SIMULATE" run "$root/scenarios/occ-store/objects.json" --seed 1 --history objects.jsonl >out
judged 0 objects.jsonl
for model in mutex stack priority-queue set multi-register; do says_text out "linearizable-$model, "; done
sed 's/"f":"acquire"/"f":"lock"/' objects.jsonl | judged 3 -
says_text out 'no model judges the function "lock"'
