#!/bin/sh
# Each workload accepts a right node and refuses a wrong one, the services keep their promises and no more, and the flags work.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs python3
needs_ptrace

# solved CODE WORKLOAD SERVICE BUG FLAG...: `check` must come to the same verdict from history.edn and history.txt.
solved() {
  verdict=$1 workload=$2 service=$3 bug=$4
  shift 4
  tested "$verdict" -w "$workload" --bin "$nodes/solver.py" --node-count 2 --time-limit 3 --rate 50 "$@" "$workload" "$service" "$bug"
}
checked() {
  cp out report
  exits "$verdict" "$SIMULATE" check t/history.edn "$@"
  exits "$verdict" "$SIMULATE" check t/history.txt "$@"
  cp report out
}

for name in echo unique-ids broadcast g-set g-counter pn-counter lin-kv kafka txn-list-append txn-rw-register; do
  solved 0 "$name" lin-kv '' --concurrency 2n
  says out ' valid'
  checked
done
solved 0 unique-ids lin-tso ''
solved 1 echo lin-kv shouts
says out 'n[01] has answered the echo "Please echo [0-9]*" with'
checked
solved 1 unique-ids lin-kv counts
checked
for name in broadcast g-set; do
  solved 1 "$name" own ''
  says out 'the final read at n[01] lacks'
  checked
done
for name in g-counter pn-counter; do
  solved 1 "$name" own ''
  says out 'though the adds sum up to'
  checked
done
solved 1 kafka own ''
checked
solved 1 kafka lin-kv hides-the-last
says out 'maelstrom.converges'
checked

# seq-kv serves old states, but loses no write. lww-kv loses writes.
solved 1 lin-kv seq-kv '' --concurrency 4
says out 'maelstrom.linearizable-kv'
checked
solved 0 txn-list-append seq-kv '' --consistency-models serializable
checked --consistency serializable
solved 1 txn-list-append seq-kv ''
checked
solved 1 g-set lww-kv ''
solved 0 txn-rw-register own '' --consistency-models read-uncommitted,read-committed --availability total --nemesis partition
solved 1 txn-rw-register own ''
checked

# Error codes: the operation has surely failed, or nobody knows.
for error in 0:info 1:fail 10:fail 11:fail 12:fail 13:info 14:fail 20:fail 21:fail 22:fail 30:fail 1000:info; do
  solved 0 unique-ids own "${error%:*}" --node-count 1 --time-limit 1 --availability 0.4
  [ "$(grep ':error' t/history.edn | grep -o ':type :[a-z]*' | sort -u)" = ":type :${error#*:}" ] || fail "the error code $error"
done
solved 1 unique-ids own 11 --availability total
says out 'maelstrom.available: .* temporarily-unavailable'

# The neighbours of n1 among seven nodes.
for shape in 'grid n4 n2 n0' 'line n0 n2' 'tree2 n0 n3 n4' 'tree3 n0 n4 n5 n6' 'tree4 n0 n5 n6' 'total n0 n2 n3 n4 n5 n6'; do
  solved 0 broadcast lin-kv '' --node-count 7 --time-limit 0.2 --topology "${shape%% *}"
  [ "$(cat t/node-logs/n1.log)" = "n1 ${shape#* }" ] || fail "$shape: $(cat t/node-logs/n1.log)"
done

solved 0 txn-list-append lin-kv '' --key-count 2 --max-txn-length 2 --max-writes-per-key 3
grep ':invoke' t/history.edn >invoked
no_match '\] \[.*\] \[' invoked || fail "a transaction has more than two steps"
[ "$(grep -o ':append [0-9]*' invoked | sort | uniq -c | sort -n | awk 'END { print $1 }')" -eq 3 ] || fail "--max-writes-per-key"

# A request to a service and its answer are two messages, and each takes the latency.
solved 0 unique-ids lin-tso '' --rate 2 --latency 100 --log-net-send --log-net-recv --json
says out '"servers":{"msg-count":[0-9]*,"msgs-per-op":2[.0]*}'
says err 'send n[01] -> lin-tso {"type":"ts"'
awk '$2 == "send" && $5 == "lin-tso" { sent = $1 } $2 == "recv" && $5 == "lin-tso" { exit ($1 - sent > 0.1001 || $1 - sent < 0.0999) }' err ||
  fail "the latency is not 100 ms"
for shape in uniform exponential; do solved 0 g-set lin-kv '' --rate 5 --latency 10 --latency-dist "$shape"; done
solved 0 broadcast lin-kv '' --log-stderr --time-limit 0.2
says err 'n0: n0 n1'

# A crash loses what is not on the disk.
solved 1 g-counter own '' --node-count 1 --nemesis crash --nemesis-interval 1
solved 0 g-counter own saves --node-count 1 --nemesis crash --nemesis-interval 1
solved 0 lin-kv lin-kv '' --nemesis partition,loss,duplicates,delay,clog,pauses,clocks,crashes,kill --nemesis-interval 0.5 --node-count 5
checked

# The last command of Gossip Glomers has an en dash.
solved 0 txn-rw-register own '' --concurrency 2n --consistency-models read-committed --availability total "$(printf '\342\200\223')-nemesis" partition
grep -q ':process :nemesis' t/history.edn || fail "the flag with an en dash is ignored"
