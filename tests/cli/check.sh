#!/bin/sh
# simulate check: verdicts, explanations, pictures, witnesses, and what it refuses.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

# judged WANTED ARGUMENTS...: checks with these arguments and wants that exit code.
judged() {
  wanted=$1
  shift
  exits_reading "$wanted" "$SIMULATE" check "$@"
}

cat >"$scratch/stale.jsonl" <<'END'
{"process":0,"type":"invoke","f":"write","value":1,"time":"1s"}
{"process":0,"type":"ok","time":"2s"}
{"process":"nemesis","type":"info","f":"partition","value":"n1 | n2","time":"2.5s"}
{"process":1,"type":"invoke","f":"read","time":"3s"}
{"process":1,"type":"ok","value":null,"time":"4s"}
END
cat >"$scratch/skew.edn" <<'END'
[{:process 0 :type :invoke :f :txn :value [[:r :x nil] [:append :y 1]]}
 {:process 1 :type :invoke :f :txn :value [[:r :y nil] [:append :x 1]]}
 {:process 0 :type :ok :f :txn :value [[:r :x []] [:append :y 1]]}
 {:process 1 :type :ok :f :txn :value [[:r :y []] [:append :x 1]]}
 {:process 0 :type :invoke :f :txn :value [[:r :x nil] [:r :y nil]]}
 {:process 0 :type :ok :f :txn :value [[:r :x [1]] [:r :y [1]]]}]
END
printf '# queue\nenq 1 1 2\nenq 2 3 4\ndeq 2 5 6\ndeq 1 7 8\n' >"$scratch/swapped.log"
printf '# stack\npush 1 1 2\npush 2 3 4\npop 2 5 6\npop 1 7 8\n' >"$scratch/stack.log"
printf 'w 0 0\nw 1 0\n=====\nw 0 1\n-----\nr 0 1\nr 1 0\n=====\nw 1 1\n-----\nr 1 1\nr 0 0\n' >"$scratch/fork.txt"
printf 'w(1,1,0,0)\nr(1,0,1,1)\n' >"$scratch/plume.txt"
printf '[{"type":"invoke","f":"read","process":0},\n{"type":"ok","f":"read","process":0,"value":{"0":10,"1":-2}}]' >"$scratch/bank.json"

# Models and formats are recognised; several files are judged in one call, each on its line.
judged 1 "$scratch/stale.jsonl" "$scratch/skew.edn" "$scratch/swapped.log" "$scratch/stack.log" "$scratch/plume.txt"
says_line out "^invalid.*stale.jsonl  (linearizable-register, 2 operations)"
says_line out "^invalid.*skew.edn  (strict-serializable-list-append, 3 operations)"
says_line out "^invalid.*swapped.log  (linearizable-queue, 4 operations)"
says_line out "^valid.*stack.log  (linearizable-stack, 4 operations)"
says_line out "^valid.*plume.txt  (strict-serializable-rw-register, 2 operations)"

# The same history under weaker claims.
judged 0 "$scratch/stale.jsonl" --consistency sequential
judged 0 "$scratch/skew.edn" --consistency snapshot-isolation
judged 1 "$scratch/skew.edn" --consistency serializable
says_line out "G2-item"
says_line out "snapshot-isolation"
judged 0 "$scratch/fork.txt" --consistency causal
judged 1 "$scratch/fork.txt" --consistency serializable
judged 1 "$scratch/bank.json"
judged 0 "$scratch/bank.json" --negative-balances
judged 1 "$scratch/bank.json" --negative-balances --total 9

# Three lost updates are three, and each is told.
for key in x y z; do
  for type in invoke ok; do
    for element in 1 2; do
      printf '{:process %s%s :type :%s :f :txn :value [[:r :%s []] [:append :%s %s]]}\n' "$element" "$(printf '%d' "'$key")" "$type" "$key" "$key" "$element"
    done
  done
done >"$scratch/lost.edn"
judged 1 "$scratch/lost.edn"
says_line out "lost-update, the first of 3; also"
says_line out "lost-update, number 3: T4"

# A history that a run wrote says who its clients are, and so does what is said of it.
"$SIMULATE" run "scenarios/raft/partition.json" --seed 7 --history "$scratch/run.jsonl" >/dev/null
{
  head -n 1 "$scratch/run.jsonl"
  sed 's/"process":0/"process":5000/;s/"process":1/"process":6000/' "$scratch/stale.jsonl" | grep -v '"faultline"'
} >"$scratch/named.jsonl"
judged 1 "$scratch/named.jsonl" --html "$scratch/named.html"
says_line out "the read by c2 returned"
grep -q "c2: read returned nil" "$scratch/named.html" || fail "the page does not say that c2 read"

# So are three stale reads.
{
  head -n 2 "$scratch/stale.jsonl"
  for process in 1 2 3; do
    printf '{"process":%s,"type":"invoke","f":"read"}\n{"process":%s,"type":"ok","value":null}\n' "$process" "$process"
  done
} >"$scratch/three.jsonl"
judged 1 "$scratch/three.jsonl"
says_line out "impossible-result, the first of 3"
says_line out "number 3: the read by process 3 returned nil"

# Collections are sequential or not as other objects are, if it is known who did what.
cat >"$scratch/late.jsonl" <<'END'
{"process":0,"type":"invoke","f":"enqueue","value":1}
{"process":0,"type":"ok"}
{"process":1,"type":"invoke","f":"dequeue"}
{"process":1,"type":"ok","value":null}
END
judged 1 "$scratch/late.jsonl"
judged 0 "$scratch/late.jsonl" --consistency sequential
sed 's/"process":1/"process":0/' "$scratch/late.jsonl" | judged 1 - --consistency sequential
says_line out "no order that keeps what each process"
judged 2 "$scratch/swapped.log" --consistency sequential
says_line err "does not say which process did what"

# Explanations.
judged 1 "$scratch/stale.jsonl" --svg "$scratch/a.svg" --html "$scratch/a.html" --json
says_line out '"core":\[0,1\]'
grep -q "partition" "$scratch/a.svg" || fail "the fault is not drawn"
grep -q 'class="bar failing"' "$scratch/a.svg" || fail "what fails does not stand out"
grep -q "process 1: read returned nil, 3s to 4s, lines 4 and 5" "$scratch/a.html" || fail "the page does not describe the read"
judged 0 "$scratch/stack.log" --witness "$scratch/w.jsonl"
[ "$(wc -l <"$scratch/w.jsonl")" -eq 4 ] || fail "the witness has not four lines"
judged 1 "$scratch/swapped.log" --witness "$scratch/none.jsonl"
says_line err "only a valid history has an order"
[ ! -e "$scratch/none.jsonl" ] || fail "an invalid history has a witness"

# A history with nothing to judge is not valid but undecided, and says so.
: >"$scratch/empty"
printf '[]' >"$scratch/empty.edn"
printf '{"process":"nemesis","type":"info","f":"kill"}\n' >"$scratch/faults.jsonl"
judged 3 "$scratch/empty" "$scratch/empty.edn" "$scratch/faults.jsonl"
says_line out "^undecided.*empty.edn  (linearizable-register, 0 operations)"
says_line out "the history has no operations: there is nothing to judge"
printf '{:process 0 :type :invoke :f :read} {:process 0 :type :info :f :read}' | judged 3 -
says_line out "no operation of the history succeeded"
edn() { # F VALUE TYPE [RESULT]
  printf '{:process %s :type :invoke :f :%s :value %s}\n' "$((process += 1))" "$1" "$2"
  printf '{:process %s :type :%s :f :%s :value %s}\n' "$process" "$3" "$1" "${4:-$2}"
}
process=0
{ edn write 1 fail; edn read nil ok; } | judged 3 -
says_line out "no write of the history succeeded"
{ edn write 1 ok; edn read nil fail; } | judged 3 -
says_line out "no read of the history succeeded"
{ edn txn '[[:append 1 1]]' fail; edn txn '[[:r 1 nil]]' ok; } | judged 3 -
says_line out "no append of the history succeeded"
{ edn txn '[[:append 1 1]]' ok; edn txn '[[:r 1 nil]]' fail; } | judged 3 -
says_line out "no read of the history succeeded"
{ edn write 1 info; edn read nil ok; } | judged 3 -
{ edn add 1 info; edn read nil ok 0; } | judged 3 - --model counter
{ edn write 1 info; edn read nil ok 1; } | judged 0 -
{ edn txn '[[:append 1 1]]' info; edn txn '[[:r 1 nil]]' ok '[[:r 1 [1]]]'; } | judged 0 -
{ edn write 1 ok; edn cas '[2 3]' fail; edn read nil ok 1; } | judged 0 -
says_line out "no cas is known to have succeeded (1 tried)"
judged 3 "$scratch/stale.jsonl" --model unique-ids
says_line out 'the model unique-ids has no functions "read" and "write"'
judged 3 "$scratch/empty" --json
says_line out '"verdict":"undecided"'
judged 1 "$scratch/empty" "$scratch/stale.jsonl"

# Values that begin each other: one register holds 1, then 10.
for value in 1 10; do
  for f in write read; do
    printf '{"process":0,"type":"invoke","f":"%s","value":%s}\n{"process":0,"type":"ok","f":"%s","value":%s}\n' "$f" "$value" "$f" "$value"
  done
done >"$scratch/begin.jsonl"
judged 0 "$scratch/begin.jsonl"

# A value that was never put in is wrong at once, also if others repeat.
printf '# queue\nenq 1 1 9\nenq 1 2 9\ndeq 7 10 11\n' | judged 1 -
says_line out "7 came out at 11, though nobody had begun to put it in"

# Histories without processes, without invocations, and with a byte-order mark.
printf '{:type :invoke :f :write :value 1}{:type :ok :f :write :value 1}{:type :invoke :f :read}{:type :ok :f :read :value 0}' >"$scratch/nobody.edn"
judged 0 "$scratch/nobody.edn" --consistency read-your-writes
judged 1 "$scratch/nobody.edn"
printf '{:process 0 :type :ok :value [[:append :x 1]]}\n{:process 1 :type :ok :value [[:r :x [1]]]}\n' >"$scratch/ends.edn"
judged 0 "$scratch/ends.edn"
says_line out "^valid.*ends.edn  (strict-serializable-list-append, 2 operations)"
says_line out "the history has no real time"
{
  printf '\357\273\277'
  cat "$scratch/stale.jsonl"
} >"$scratch/marked.jsonl"
judged 1 "$scratch/marked.jsonl"
says_line out "^invalid.*marked.jsonl  (linearizable-register, 2 operations)"

# What is refused: nothing is judged, and the place is named.
judged 2 "$scratch/stale.jsonl" "$scratch/skew.edn" --svg "$scratch/b.svg"
says_line err "one history at a time"
judged 2 "$scratch/stale.jsonl" --svg "$scratch/no/such/b.svg"
says_line err "no/such"
judged 2 "$scratch/stale.jsonl" --consistency serialisable
says_line err 'did you mean "serializable"'
judged 2 "$scratch/swapped.log" --consistency snapshot-isolation
says_line err "linearizable"
judged 2 "$scratch/skew.edn" --model queue
printf '# queue\nenq one 1 2\n' | judged 2 -
says_line err "line 2, column 5"
printf '[{"type":"invoke"' | judged 2 -
says_line err "line 1, column"
printf 'hello' | judged 2 -
says_line err "no history known"
printf '{"process":0,"type":"invoke","f":"txn","value":[["append",1,1]]}\n{"process":1,"type":"invoke","f":"txn","value":[["append",1,1]]}\n' |
  judged 2 -
says_line err "line 2"
