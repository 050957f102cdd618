#!/bin/sh
# The setting `reuse`: the disk of a setup or of a first start serves all seeds.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox jq
needs_namespaces

# reusing WHAT NODES CONFIG [MEMBERS]: as `scenario`, with the scripts of this test.
reusing() {
  scenario "$2" "\"reuse\": \"$1\", $3" "${4:-\"duration\": \"4s\", \"quiet\": \"0s\"}"
  sed -i 's|"probe.py"|"scripts:/scripts"|' s.json
}

mkdir scripts
echo old | tee scripts/edited scripts/removed scripts/retyped >scripts/mapped
cat >scripts/setup <<'END'
set -e
mkdir -p /data/empty /data/folder
cd /data
seq 5000 >folder/file
ln folder/file hard
ln -s nowhere soft
mkfifo fifo
echo x | dd of=sparse bs=1 seek=9000000 2>/dev/null
truncate -s 20000000 sparse
touch -d '2001-02-03 04:05:06' dated
chmod 4750 dated
chmod 500 folder
echo new >/scripts/edited
rm /scripts/removed /scripts/retyped
mkdir /scripts/retyped
if [ -e /.dockerenv ]; then
  chown 7:8 hard /own/given
  echo more >>/own/grown
  rm /own/gone
else
  fallocate -l 100000 reserved
  python3 -S -c 'import mmap, os
m = mmap.mmap(os.open("/scripts/mapped", os.O_RDWR), 0)
m[0] = m[1]'
fi
sh /scripts/list >/listed
sleep 1
END
cat >scripts/list <<'END'
find /data /scripts /own -exec stat -c '%N %f %u:%g %s %b %h %i %y %z' {} + 2>/dev/null
find /data /scripts /own -type f -exec md5sum {} + 2>/dev/null || true
END

# ---- the files are as the setup has left them, also after a power loss
lists='"setup": "sh /scripts/setup", "command": "sh /scripts/list | diff /listed - && echo same files && sleep 9"'
image i.tar '{}' --busybox --text /own/given:1:2:644=a --text /own/grown:3:4:640=b --text /own/gone:0:0:644=c
for root in '' ', "image": "i.tar"'; do
  reusing setup 1 "$lists$root" '"duration": "4s", "quiet": "0s", "faults": [{"at": "2s", "crash": "n1", "for": "1s"}]'
  ran 0
  logged 'it reuses the disk'
  [ "$(grep -c 'same files' log)" -eq 2 ] || fail "the server has not run twice: $(cat log)"
done

# ---- each node has a disk of its own, the same in all seeds, and a later command sees a changed file
echo 'od -An -N8 -tx8 /dev/urandom >id' >scripts/draw
reusing setup 2 '"setup": "sh /scripts/draw", "command": "echo id $NODE $(cat id); sleep 9"'
for seed in 1 2; do
  ran 0 --seed $seed
  grep '^id' log >>ids
done
[ "$(sort -u ids | wc -l) $(cut -d' ' -f3 ids | sort -u | wc -l)" = '2 2' ] || fail "not one id for each node: $(cat ids)"
ran 0 --set atlas=false --set 'faults=[{"at": "1s", "crash": "n1", "wipe": true, "for": "1s"}]'
[ "$(grep '^id n1' log | sort -u | wc -l)" -eq 2 ] || fail "a new disk has the id of the lost one: $(cat log)"
echo 'echo changed >id' >scripts/draw
ran 0
logged 'id n1 changed'

# ---- a seed has one digest, whichever run has made the disk, and no run sees the writes of another
reusing setup 1 '"setup": "seq 99 >f", "command": "rm f && { [ $(od -An -N1 -tu1 /dev/urandom) -gt 50 ] || exit 7; } && sleep 9"'
for jobs in 1 3; do
  exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..12 --jobs $jobs --out bundles-$jobs
  grep -o 'digest [0-9a-f]*' out >digest-$jobs
done
same_bytes digest-1 digest-3
set -- bundles-1/*.json
case $1 in *-1.json) fail "the failing seed should be one that finds the disk made" ;; esac
exits 1 "$SIMULATE" replay "$1" --allow /bin/sh
says out 'exited with code 7.* confirmed'
exits 0 "$SIMULATE" shrink "$1" --allow /bin/sh --out small.json
exits 1 "$SIMULATE" replay small.json --allow /bin/sh
says out confirmed

# ---- what cannot be reused runs as without the setting
reusing setup 1 '"setup": "echo no luck; exit 3", "command": "sleep 9"'
ran 1
says out 'n1 has a setup that exited with code 3; .* no luck'
reusing setup 2 '"setup": "[ $INDEX = 1 ] || { sleep 1; busybox wget -q http://n1:8000/list; }", "port": 8000,
  "command": "busybox httpd -f -p 8000 -h /scripts"'
exits 0 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..3
[ "$(grep -c repeats err)" -eq 1 ] || fail "not one attempt for all seeds: $(cat err)"
says err 'n2 repeats its setup in each run, since it talks to other nodes'
reusing setup 1 '"setup": "touch /v/f", "command": "rm /v/f && sleep 9", "volumes": ["v:/v"]'
ran 0
says err 'shares a volume'
reusing setup 1 '"setup": "ipcmk -M 4096", "command": "ipcrm -m 0 && sleep 9"'
ran 0
says err 'leaves System V objects'
reusing first-start 1 '"command": "mkdir once && exec busybox httpd -f -p 8000", "port": 8000'
ran 0
says err 'exited with code 1 in its second start'
reusing first-start 1 '"command": "sleep 9"'
ran 2
says err 'needs "port" or "listens"'

# ---- a seed that aims at the first start has a real one
entry='if mkdir db; then sleep 2; touch db/whole; fi; test -e db/whole && exec busybox httpd -f -p 8000'
reusing first-start 1 "\"command\": \"$entry\", \"port\": 8000"
ran 0
logged 'it reuses the disk'
exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..8 --set 'faults=[{"at": "0s", "kill": "n1", "at_call": true, "for": "1ms"}]'

# ---- `test` reuses a database, and still finds an application that does not wait for it
image db.tar '{"Cmd": ["postgres"]}' --busybox
cat >compose.yaml <<END
services:
  db: {image: x, init: true, expose: [8000], command: [sh, -c, "$entry"]}
  app: {image: x, command: [sh, -c, "sleep 1; nc db 8000 </dev/null && sleep 999"]}
END
set -- test --image db=db.tar --image app=i.tar --seeds 1 --jobs 1
exits 1 "$SIMULATE" "$@"
says err 'app starts before db is ready'
says out 'reuse=nothing'
exits 1 "$SIMULATE" run faultline-test/scenario.json --allow /bin/sh --set nemesis=none --trace trace.jsonl
grep -q 'it reuses the disk' trace.jsonl || fail "the database is not reused: $(cat err)"
aims_at() { json_holds faultline-test/scenario.json 'any(.nemesis.mix[]; .preempt.of? == $of or (.at_call and .kill.of? == $of))' --arg of "$1"; }
aims_at app || fail "no fault aims at the code of the application"
! aims_at db || fail "a fault aims at the code of a stock database"
exits 0 "$SIMULATE" "$@" --dry-run --crash-first-start
aims_at db || fail "--crash-first-start spares the code of a database"
no_match '"reuse"' faultline-test/scenario.json || fail "--crash-first-start reuses a first start"
