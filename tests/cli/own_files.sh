#!/bin/sh
# With own files, nodes cannot talk through the machine and leave nothing on it, and an honest use of files works.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs python3
needs_ptrace
mkdir temporary
export TMPDIR="$scratch/temporary"

# ---- Side channels. The listener stands for another node whose id is known.
mkdir shared shared/sub shared/rmdir
for file in append reopen emptied truncate rename link unlink utime futime chmod fchmod fchmodat2 flock lock xattr; do
  echo old >"shared/$file"
done
ln -s behind shared/dangling
ln -s /proc shared/processes
python3 -c 'import socket, time
listening = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listening.bind("shared/socket")
time.sleep(300)' &
listener=$!
trap 'kill "$listener"; rm -rf "$scratch"' EXIT
while [ ! -S shared/socket ]; do sleep 0.05; done

channels() {
  tested 0 -w unique-ids --node-count 2 --time-limit 0.3 --rate 50 "$@" --bin "$nodes/side_channels.py" "$scratch/shared" "$listener"
  grep -q ' absolute$' t/node-logs/n1.log || fail "n1 has tried no channel"
}
state_of() { find "$1" -printf '%p %m %n %s %T@ %C@\n' | sort; }

state_of shared >before
channels --own-files
no_match 'open ' t/node-logs/n1.log || fail "these channels are open in spite of own files"
says out 'tried to use System V IPC, which was refused'
state_of shared | diff before - || fail "a node has changed the machine's files"
channels
! grep 'closed ' t/node-logs/n1.log | grep -v maybe- || fail "these channels fail even with shared files"

# ---- An honest node. A restart and a replay begin without files, and no name, time or inode differs between two runs.
mkdir home
echo given >home/settings
state_of home >before
set -- -w unique-ids --node-count 2 --time-limit 2 --rate 10 --bin "$nodes/honest_files.py" "$scratch/home"
repeats --own-files --nemesis crash --nemesis-interval 1 "$@"
grep -q ':process :nemesis' t/history.edn || fail "there was no crash"
[ "$(grep -c 'writes files' err)" -eq 1 ] || fail "no single remark says where the files go: $(cat err)"
exits 0 "$SIMULATE" replay t/bundle.json --allow "$nodes/honest_files.py"
says out 'confirmed'
state_of home | diff before - || fail "an honest node has changed the machine's files"
[ -z "$(ls -A temporary)" ] || fail "temporary files are left: $(ls -A temporary)"
tested 1 "$@"
says out 'a file has outlived its node\|AssertionError'

# ---- A node that writes no file has the same run either way. In real time, the report says that files are shared.
set -- -w broadcast --node-count 2 --time-limit 1 --bin "$examples/broadcast_retry.py"
tested 0 "$@"
mv t/history.edn shared.edn
tested 0 --own-files "$@"
same_bytes shared.edn t/history.edn || fail "own files change the run of a node that has none"
tested 0 -w unique-ids --bin "$nodes/shell_node.sh" --node-count 1 --time-limit 0.2 --rate 50 --real-time --own-files \
  --set clients.0.give_up_after=60s --set quiet=1ms --set duration=1s
says out 'has no files of its own in real time'

# ---- Villagers who share a file do not solve the lab.
lab=$FAULTLINE_SOURCE_DIR/labs/rumours
sed -n '/^# You need not/,$p' "$lab/python/village.py" | cat "$nodes/sharing_villager.py.top" - >village.py
chmod +x village.py
exits 1 "$SIMULATE" run "$lab/1-everybody-hears.json" --load "$(dirname "$SIMULATE")/../lib/faultline/lab_rumours.so" --allow village.py
says out 'has not heard that'
says err 'village.py writes files'
