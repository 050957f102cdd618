#!/bin/sh
# on_arm64.sh PART...: what arm64.sh runs in its machines. The current folder has the programs that it has built.
set -eu
built=$PWD
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
source=$FAULTLINE_SOURCE_DIR
# shellcheck source=tests/machines/programs.sh
. "$source/tests/machines/programs.sh"
cp "$built"/* "$source/tests/machines/programs/show.sh" .

# repeats CODE SCENARIO [OPTION...]
repeats() {
  code=$1
  shift
  exits "$code" "$SIMULATE" run "$@" --allow /bin/sh
  grep '^run' out >first
  exits "$code" "$SIMULATE" run "$@" --allow /bin/sh
  grep '^run' out | diff first - || fail "$1 has two digests"
  cat first
}

probes() {
  (cd "$source" && LAST_SEED=2 sh tests/linux/compare.sh)
}

programs() {
  for name in in-c static in-go; do
    write_scenario $name $name ./$name
    repeats 0 $name.json
  done
}

spins() {
  write_scenario exclusive exclusive ./exclusive
  repeats 0 exclusive.json --trace trace.jsonl
  grep -q 'done after [1-9]' trace.jsonl || fail "its threads have not ended"
}

# Before Linux 6.12.
untrapped_counter() {
  write_scenario in-c in-c ./in-c
  repeats 0 in-c.json
  says out 'assumed: .*cntvct_el0, which does not trap on this machine'
}

redis() {
  repeats 1 "$source/examples/servers/redis/power-loss.json"
  says out 'servers.set-full'
}

etcd() {
  scenario 1 '"command": "etcd --data-dir data & sleep 3; python3 -c \"import etcd3; print(etcd3.client().put(\\\"k\\\", \\\"v\\\"))\"",
              "on_exit": "done", "cpu_seconds": 60' '"duration": "6s"'
  repeats 0 s.json --trace trace.jsonl
  grep -q 'revision: 2' trace.jsonl || fail "etcd has stored nothing"
}

compose() {
  image clerk.tar '{}' --busybox
  cat >compose.yaml <<'END'
services:
  clerk:
    image: example.com/clerk:1
    platform: linux/arm64
    init: true
    command: sh -c 'test "$$(uname -m)" = aarch64 && mkdir /lock && exec sleep 1000'
END
  exits 1 "$SIMULATE" test --image clerk=clerk.tar --no-round --patience 10s --seeds 1 --out found
  says out 'File exists'
  exits 1 "$SIMULATE" replay found/servers.*-1.json --allow /bin/sh
  says out 'confirmed'
}

maelstrom() {
  for run in first second; do
    exits 0 "$SIMULATE" maelstrom test -w broadcast --bin "$source/examples/maelstrom/broadcast.py" --node-count 2 --time-limit 2 --json
    never_says out 'real time'
    digest_in out >$run
  done
  same_bytes first second || fail "a second run has another digest"
}

lab() {
  exits 0 "$SIMULATE" lab start ask-twice lab --language python
  cd lab
  sed -n '/You need not change anything below/,$p' bank.py | cat "$source/tests/labs/ask-twice/python/bank.py.top" - >solved
  cat solved >bank.py
  exits 0 "$SIMULATE" lab check 1
  cd ..
  never_says out 'real time'
}

bundle_of_x86() {
  exits 2 "$SIMULATE" replay servers-lost-write.json --allow /bin/sh
  says err 'its programs ran on x86-64, and this machine has arm64'
  exits 0 "$SIMULATE" export servers-lost-write.json --allow /bin/sh --to html --out run.html
  says err 'this is the stored run'
}

for part; do
  echo "-- $part"
  $part
done
finish
