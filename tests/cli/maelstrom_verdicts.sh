#!/bin/sh
# A verdict is Maelstrom's, or says that it is stricter. The first comment of each node says whether it is right.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
cases=$nodes/cases

# ---- Files as Maelstrom writes them.
exits 1 "$SIMULATE" check "$cases/one-key-reads-zero.edn"
exits 0 "$SIMULATE" check "$cases/one-key-reads-zero.edn" --initial 0
exits 0 "$SIMULATE" check "$cases/read-committed-sees-half.edn" --consistency PL-2
exits 1 "$SIMULATE" check "$cases/read-committed-sees-half.edn" --consistency monotonic-atomic-view
exits 0 "$SIMULATE" check "$cases/read-committed-sees-half.edn" --consistency cursor-stability
says out 'assumed: as in Elle, cursor-stability is judged without G-cursor'
exits 3 "$SIMULATE" check "$cases/kafka-last-polls-without-result.edn"
sed '$s/\[:poll\]/[:poll {}]/' "$cases/kafka-last-polls-without-result.edn" >empty-poll.edn
exits 1 "$SIMULATE" check empty-poll.edn
exits 0 "$SIMULATE" check "$cases/g-counter-history.txt"
sed '$s/3/2/' "$cases/g-counter-history.txt" >short.txt
exits 1 "$SIMULATE" check short.txt
head -n 4 "$cases/g-counter-history.txt" >no-final-reads.txt
exits 1 "$SIMULATE" check no-final-reads.txt
says out '(counter,'

needs python3
needs_ptrace

# ran CODE NODE WORKLOAD FLAG...
ran() {
  code=$1 node=$2 workload=$3
  shift 3
  tested "$code" --bin "$cases/$node.py" -w "$workload" --node-count 1 --time-limit 1 --jobs 1 "$@"
}

# ---- The final polls are repeated until they have caught up, whatever fails.
ran 1 kafka-hides-newest kafka --concurrency 2n --time-limit 0.2 --rate 200
says out 'was never polled'
exits 1 "$SIMULATE" check t/history.edn
no_match 'the text' out || fail "a key is taken for a message: $(cat out)"
ran 0 kafka-fetches-on-demand kafka --node-count 2 --concurrency 2n --rate 100 --latency 10

# ---- The first partition begins with the requests, and processes start apart.
ran 1 greets-once broadcast --node-count 3 --time-limit 5 --rate 20 --nemesis partition
ran 0 ids-seeded-by-clock unique-ids --node-count 3 --rate 50 --seeds 1..2
# shellcheck disable=SC2016 # the node expands it
tested 0 -w unique-ids --bin /bin/sh --node-count 5 --time-limit 0.1 -- -c 'date +%s%3N >&2; exec "$0"' "$nodes/shell_node.sh"
[ "$(sort -u t/node-logs/*.log | wc -l)" -eq 5 ] || fail "two nodes start in one millisecond"

# ---- Requests wait for init.
ran 1 no-newline echo
says out 'n0 has not answered init within 10s'
# shellcheck disable=SC2016 # the node expands it
tested 0 -w unique-ids --bin /bin/sh --node-count 2 --time-limit 1 --availability total -- -c 'sleep 7; exec "$0"' "$nodes/shell_node.sh"
says out 'generate [1-9]'

# ---- The form of messages.
ran 1 answer-with-extra-member broadcast --rate 20
says out 'Maelstrom refuses: it has the member "message" in broadcast_ok'
ran 1 empty-src echo
says out 'the src "", which is nobody'
# sends CODE LINE: a node writes this before each answer.
sends() { tested "$1" -w unique-ids --bin "$nodes/shell_node.sh" --node-count 1 --time-limit 0.1 --rate 100 "echo '$2'"; }
sends 1 ''
sends 1 '{"src":"n0","dest":"c1","to":"c1","body":{}}'
sends 1 '{"src":"n0","dest":"c1","body":{"type":"generate_ok","in_reply_to":0,"id":0,"msg_id":null}}'
sends 1 '{"src":"n0","dest":"c1","body":{"type":"poll_ok","in_reply_to":0,"msgs":null}}'
sends 0 '{"src":"c1","dest":"c1","id":3,"body":{"type":"error","in_reply_to":0,"code":13,"more":1}}'

# ---- Services and workloads.
ran 0 lww-create echo
grep -q 'lww-kv says error 20' t/node-logs/n0.log || fail "lww-kv: $(cat t/node-logs/n0.log)"
tested 0 -w g-counter --bin "$nodes/solver.py" --node-count 1 --time-limit 0.6 --rate 1000 g-counter own
awk '/:invoke/ { all++ } /:invoke.*:add/ { adds++ } END { exit !(adds > 0.27 * all && adds < 0.4 * all) }' t/history.edn ||
  fail "adds are not a third"

# ---- Elle's models, and what is stricter.
key_by_key() { ran "$1" txn-key-by-key txn-rw-register --node-count 2 --concurrency 10n --rate 2000 --latency 1 --latency-dist uniform --time-limit 0.3 --consistency-models "$2"; }
key_by_key 0 read-committed,monotonic-view,PL-MSR
key_by_key 1 monotonic-atomic-view
says out 'Maelstrom lets this pass: monotonic-atomic-view forbids unrepeated-commit'
ran 1 txn-reads-zero txn-rw-register --rate 50
says out 'Expected: null.*Maelstrom lets this pass.*--initial 0'
ran 0 txn-reads-zero txn-rw-register --rate 50 --initial 0 --consistency-models \
  cursor-stability,consistent-view,causal-cerone,prefix,parallel-snapshot-isolation,update-atomic,strong-read-committed,PRAM,linearizable
exits 0 "$SIMULATE" check t/history.edn
ran 2 txn-reads-zero txn-rw-register --initial 1
ran 2 txn-reads-zero echo --initial 0
ran 2 txn-reads-zero echo --without threads

# Only n1 lacks elements, and in this seed its client is not the last to read.
forgets() { tested "$1" -w g-set --bin "$nodes/solver.py" --node-count 2 --time-limit 0.3 --rate 50 "$2" "$3" g-set lin-kv n1-forgets; }
forgets 1 --seed 1
says out 'the final read at n1 lacks .*Maelstrom lets this pass unless'
exits 1 "$SIMULATE" check t/history.edn
exits 1 "$SIMULATE" check t/history.txt
forgets 0 --without complete-final-reads
exits 0 "$SIMULATE" check t/history.edn

# agreed CODE WORKLOAD DEFECT FLAG...: the run and both of its histories have one verdict. `out` is the run's, in one line.
agreed() {
  verdict=$1 name=$2 defect=$3
  shift 3
  ran "$verdict" one-defect "$name" --rate 50 "$@" "$defect" "$name"
  tr -s ' \n' ' ' <out >report
  exits "$verdict" "$SIMULATE" check t/history.edn --html why.html
  exits "$verdict" "$SIMULATE" check t/history.txt
  mv report out
}

# ---- Each function needs a success, and the history notes what its operations do not show.
agreed 1 broadcast mute:broadcast
says out 'none of 1 operations "broadcast" has succeeded'
agreed 1 g-counter error:add:13
agreed 1 unique-ids error:generate:20
agreed 1 g-set late-error:read:11
agreed 0 g-set late-error:read:11 --without complete-final-reads
agreed 1 g-counter late-error:read:11
agreed 1 unique-ids extra
grep -v faultline-violated t/history.edn >unsigned.edn
exits 0 "$SIMULATE" check unsigned.edn

# ---- A poll includes its commit, and a listed offset is not used.
agreed 1 kafka error:commit_offsets:10
says out 'A poll ended with not-supported'
grep -q ':type :fail, .*:value \[\[:poll\]\], :error :not-supported' t/history.edn || fail "no poll has failed"
agreed 1 kafka mute:commit_offsets
agreed 1 kafka late-error:commit_offsets:11
agreed 0 kafka minus-one --concurrency 2n

# ---- Elements that Maelstrom does not ask about.
for flaw in twice invents; do
  agreed 1 g-set "$flaw"
  says out 'Maelstrom lets this pass: --without exact-elements'
  agreed 0 g-set "$flaw" --without exact-elements
done

# ---- 1 is not 1.0, topology has 5 s of its own, and a fault that is left out is named.
agreed 0 unique-ids floats
agreed 1 broadcast slow:topology:6
says out 'has not answered topology within 5s'
agreed 0 broadcast slow:topology:4
agreed 0 unique-ids none --node-count 2 --time-limit 3 --nemesis partition --without split-reads --concurrency 1
says out 'not checked a further fault at a random time .*left out, because'

# ---- Clients of a written scenario that nothing stops are judged at the end of the run, without the operations that it cuts off.
cat >declines <<END
#!/bin/sh
exec "$nodes/shell_node.sh" 'echo "{\"src\":\${dest%%,*},\"dest\":\${src%%,*},\"body\":{\"type\":\"error\",\"code\":10,\"in_reply_to\":\$number}}"; continue'
END
chmod +x declines
cat >endless.json <<END
{"name": "endless", "duration": "1s", "quiet": "0s", "network": {"latency": "30ms"},
 "clients": [{"count": 2, "workload": "unique-ids"}],
 "systems": [{"protocol": "maelstrom", "nodes": 1, "config": {"bin": "$nodes/shell_node.sh", "availability": "100%"}}]}
END
exits 0 "$SIMULATE" run endless.json --allow "$nodes/shell_node.sh"
exits 1 "$SIMULATE" run endless.json --set systems.0.config.bin=./declines --allow ./declines
says out 'maelstrom.available'
