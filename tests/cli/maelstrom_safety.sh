#!/bin/sh
# Bad flags and bad nodes get a sentence, no child outlives the command, and without ptrace nodes run in real time.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
cp "$nodes/shell_node.sh" node

refused() {
  sentence=$1
  shift
  tested 2 --bin ./node "$@"
  says err "$sentence"
}
refused 'unknown option --node-cont; did you mean --node-count' --node-cont 3
refused 'unknown option --ssh-private-key' --ssh-private-key x
refused '--workload: found "broadcst", did you mean "broadcast"' -w broadcst
refused '--nemesis: found "fire"' --nemesis partition,fire
refused '--concurrency: found "2x"' --concurrency 2x
refused '--availability: found "2"' --availability 2
refused '--topology: found "star"' --topology star
refused '--latency-dist: found "normal"' --latency-dist normal
refused '--consistency-models: found "strong"' --consistency-models strong
refused '--time-limit: found -1' --time-limit -1
refused 'there is no such file' --bin ./missing
echo 'print()' >plain
refused 'not executable: chmod +x' --bin plain
chmod +x plain
tested 2 --bin plain
says out 'cannot be started: plain: it is no program'

cpu=60 # on a busy machine a flood must not count as a loop
# bad SENTENCE COMMAND
bad() {
  tested 1 -w unique-ids --bin ./node --node-count 2 --time-limit "$seconds" --rate 50 --set "systems.0.config.cpu_seconds=$cpu" "echo my last words >&2; $2"
  says out "n[01] $1"
  [ "${3:-}" = wordless ] || says out 'Its last lines on stderr:.* my last words'
}
# shellcheck disable=SC2016 # the node expands it
misbehaves() {
  bad 'exited with code 3' 'exit 3'
  bad 'was ended by signal 11' 'kill -SEGV $$'
  bad 'wrote a line to stdout that is no JSON .*: hello' 'echo hello'
  bad 'wrote a line that is no message' 'echo "[1]"'
  bad 'sent a message to "n9", but nobody' 'echo "{\"src\":\"n0\",\"dest\":\"n9\",\"body\":{}}"'
  bad 'has answered generate with .* Expected: the type generate_ok or error' 'type=other' wordless
  bad 'floods its stderr' 'yes >&2' wordless
}

# leaves_nothing SIGNAL FLAG...: the node starts a child, and both would run on.
leaves_nothing() {
  signal=$1
  shift
  rm -f ids
  mkfifo alive
  # shellcheck disable=SC2016 # the node expands it
  "$SIMULATE" maelstrom test --out t -w unique-ids --bin ./node --node-count 1 --time-limit 100000 --rate 1000 "$@" \
    '[ -f ids ] || { exec 3>alive; sleep 100000 & echo >ids; }' >out 2>err &
  command=$!
  { while [ ! -f ids ]; do sleep 0.05; done; kill "-$signal" "$command"; } &
  timeout 120 cat alive || fail "a child has outlived a SIG$signal" # it ends when the last process has closed the pipe
  wait
  rm alive
}

tested 0 -w unique-ids --bin ./node --node-count 2 --time-limit 0.5 --rate 50 --real-time --set clients.0.give_up_after=60s --set quiet=1ms --set duration=2s
says out 'runs in real time, because that was asked for. The seed repeats nothing'
exits 0 "$SIMULATE" export t/bundle.json --to jsonl
says out '"type":"generate_ok"'
seconds=120
program=$SIMULATE
if available cc && cc "$FAULTLINE_SOURCE_DIR/tests/support/without.c" -o without && ./without ptrace /bin/true; then
  printf '#!/bin/sh\nASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0 exec "%s/without" ptrace "%s" "$@"\n' "$scratch" "$program" >contained
  chmod +x contained
  SIMULATE=$scratch/contained
  misbehaves
  says out 'runs in real time, because \(ptrace is refused here\|programs are traced only on\)'
  SIMULATE=$program
else
  leave_out "ptrace cannot be forbidden here"
fi
for signal in TERM KILL; do leaves_nothing "$signal" --real-time; done

needs_ptrace
misbehaves
bad 'floods its output' 'while :; do echo my last words >&2; done'
bad 'floods the network' 'yes "{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{}}" | head -n 50001'
cpu=1
bad 'loops: it computed for 1 s' 'while :; do :; done'
tested 1 --bin sleep 100
says out 'n[1-5] has not answered init within 10s'
tested 1 -w unique-ids --bin ./node --time-limit 3 continue
says out 'none of [0-9]* operations has succeeded'
# shellcheck disable=SC2016 # the node expands it
tested 0 -w unique-ids --bin ./node --time-limit 1 'read -r up </proc/uptime'
says out 'reads /proc/uptime, which does not follow the seed'
# Wherever descriptors run out, the test ends. Each of the nested shells takes some.
# shellcheck disable=SC2016 # the node expands it
printf '#!/bin/sh\n: "$(echo "$(echo "$(echo | cat)")")"\nexec %s\n' "$nodes/shell_node.sh" >nested
chmod +x nested
for most in 12 13 14 15 16 17 18 19 20; do
  status=0
  rm -rf t
  prlimit --nofile="$most" timeout 60 "$SIMULATE" maelstrom test --out t -w unique-ids --bin ./nested --node-count 1 --time-limit 0.1 \
    --rate 100 >out 2>&1 || status=$?
  [ "$status" -le 2 ] || fail "with $most descriptors: exit $status: $(cat out)"
done
for signal in TERM KILL; do leaves_nothing "$signal"; done
finish
