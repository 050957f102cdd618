#!/bin/sh
# The seed overlaps requests inside a node, and splits and joins its reads. Such a run repeats.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs python3
needs_ptrace

# busy CODE NODE WORKLOAD FLAG...
busy() {
  code=$1 node=$2 workload=$3
  shift 3
  tested "$code" --bin "$node" -w "$workload" --node-count 1 --concurrency 2n --time-limit 0.5 --rate 1000 --jobs 1 "$@"
}

racy=$nodes/cases/threads-without-lock.py
busy 1 "$racy" unique-ids --without split-reads,joined-reads
says out 'maelstrom.unique-ids'
exits 1 "$SIMULATE" replay t/bundle.json --allow "$racy"
says out 'confirmed'
# Any system call will do, and a lock mends it.
sed 's/^import sys/import os, sys/; s/print("gives out".*/os.access(".", os.R_OK)/' "$racy" >access.py
sed 's/target=generate, args=(request,)/target=locked, args=(request,)/; s/^count = 0/&\nguard = threading.Lock()\ndef locked(r):\n    with guard: generate(r)/' \
  "$racy" >locked.py
chmod +x access.py locked.py
busy 1 ./access.py unique-ids
says out 'maelstrom.unique-ids'
busy 0 ./locked.py unique-ids --time-limit 0.3 --availability total

hasty=$nodes/cases/one-read-one-message.py
busy 1 "$hasty" echo --without joined-reads,preemption
says out 'ended within a line.*Maelstrom lets it pass'
busy 1 "$hasty" echo --without split-reads,preemption
says out 'Extra data'
busy 0 "$hasty" echo --without split-reads --concurrency 1
# A node that drops what it cannot parse.
sed 's/^    request = json.loads(data)/    try: request = json.loads(data)\n    except ValueError: continue/' "$hasty" >drops.py
chmod +x drops.py
busy 1 ./drops.py echo --concurrency 1
says out 'came in two parts'

# A loop that measures a system call ends.
tested 0 -w echo --bin "$nodes/cases/measures-getcpu.py" --node-count 1 --time-limit 1

# A start script that costs much more than its node.
no_match 'as expensive' out || fail "a remark without a script: $(cat out)"
printf '#!/bin/sh\npython3 -c "sum(range(5000000))"\nexec %s\n' "$nodes/shell_node.sh" >dear.sh
chmod +x dear.sh
tested 0 -w unique-ids --bin ./dear.sh --node-count 1 --time-limit 1
says out 'assumed .*makes each start at least five times as expensive'
