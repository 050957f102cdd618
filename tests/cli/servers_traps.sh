#!/bin/sh
# A machine whose traps do not work, or that refuses the tracer: the report says so, and no failure loses its bundle.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs cc jq
needs_namespaces
cc "$FAULTLINE_SOURCE_DIR/tests/support/without.c" -o without
ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0
export ASAN_OPTIONS

# Each trap is named in the report and in the bundle, and only if it does not work.
scenario 1 '"command": "sleep 9"'
exits 0 ./without rdtsc,cpuid,breakpoints "$SIMULATE" run s.json --allow /bin/sh --bundle bundle.json
file_is bundle.json '.host | (.rdtsc_traps or .cpuid_traps or .breakpoints_trap) == false'
says out 'assumed: .*made at run time.* which does not trap on this machine'
exits 0 ./without rdtsc "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..2 --json
says out 'made at run time'
exits 0 "$SIMULATE" run s.json --allow /bin/sh --bundle bundle.json
cc "$FAULTLINE_SOURCE_DIR/tests/support/traps.c" -o traps
counter_traps=false
if ./traps; then counter_traps=true && never_says out 'uses rdtsc\|uses cntvct'; fi
file_is bundle.json ".host.rdtsc_traps == $counter_traps"

# Of two nodes, one runs a program that reads the counter in code of its own making, between two that do not.
cat >counter.c <<'END'
#include <unistd.h>
#include "processor.h"
int main(void) {
  const unsigned long long cycles = read_counter_in_new_code();
  usleep(1000 + cycles % 99991);
}
END
cp "$FAULTLINE_SOURCE_DIR/tests/support/processor.h" .
cc counter.c -o counter
scenario 2 '"command": "ls; [ $NODE = n1 ] && exec sleep 9; ./counter; ls; exit 1"'
sed -i 's/probe.py/counter/' s.json
exits 4 ./without rdtsc "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1 --out found --junit found.xml
says out 'it does not repeat: its runs first differ in /node/counter on n2'
bundle=found/servers.keeps-running-1.json
file_is $bundle '.claim == "servers.keeps-running" and .first_difference.node == "n2" and .first_difference.program == "/node/counter"'
grep -q 'it does not repeat' found.xml || fail "the JUnit file does not say so: $(cat found.xml)"
exits 0 "$SIMULATE" export $bundle --allow /bin/sh --to jsonl
says err 'its seed does not repeat: .*/node/counter on n2'
says out 'n2 exited with code 1'
exits 4 ./without rdtsc "$SIMULATE" replay $bundle --allow /bin/sh
says err 'did not repeat when it was stored: .*/node/counter on n2.* which does not trap'
exits 4 ./without rdtsc "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1 --out found --json
is '.groups[0] | .bundle != null and .first_difference.program == "/node/counter"'
exits 1 ./without rdtsc "$SIMULATE" run s.json --allow /bin/sh --bundle bundle.json
says err 'seed 1: it does not repeat: .*/node/counter on n2'
file_is bundle.json '.run != null and .first_difference.node == "n2"'
if $counter_traps; then
  exits 1 "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1 --out found
  file_is $bundle '.first_difference == null'
fi

# So it is in each other command that keeps failures.
exits 1 ./without rdtsc "$SIMULATE" soak s.json --allow /bin/sh --time-limit 1s --jobs 1 --out soaked
says out 'assumed: .*does not trap'
says err 'it does not repeat: .*/node/counter on n2'
echo 'services: {clerk: {image: example.com/clerk, volumes: ["./counter:/app/counter"]}}' >compose.yaml
exits 1 ./without rdtsc "$SIMULATE" test --run 'clerk=/app/counter; exit 1' --out tested
says err 'it fails without any fault.* kept in tested/.* it does not repeat: .*/app/counter on clerk'
file_is tested/*-without-faults-1.json '.verdict == "violation" and .run != null and .first_difference.program == "/app/counter"'
exits 1 ./without rdtsc "$SIMULATE" maelstrom test -w echo --bin ./counter --node-count 1 --time-limit 1 --out echoed --json
is '."first-difference" | .node == "n0" and (.program | endswith("counter"))'
file_is echoed/bundle.json ".run.digest == $(jq .digest out) and .first_difference.node == \"n0\""
if $counter_traps; then
  exits 1 "$SIMULATE" maelstrom test -w echo --bin ./counter --node-count 1 --time-limit 1 --out echoed
  never_says out 'does not repeat'
fi

# The program that waits for another time is named, and not the one that wakes next, on its node or on another.
scenario 2 '"command": "(while sleep 0.01; do :; done) & [ $NODE = n1 ] && wait; ./counter; exit 1"'
sed -i 's/probe.py/counter/' s.json
exits 1 ./without rdtsc "$SIMULATE" run s.json --allow /bin/sh --bundle bundle.json
says err 'first differ in /node/counter on n2'

# A client that is stuck when the run ends. That is judged in a copy of the run.
cat >stuck.sh <<'END'
type=ok
while read -r request; do
  ./counter
  case $request in *get*) echo '{"type": "fail"}' ;; *) echo "{\"type\": \"$type\"}" && type=fail ;; esac
done
END
scenario 1 '"command": "sleep 999", "client": "sh stuck.sh"' \
  '"duration": "12s", "quiet": "12s", "clients": [{"workload": "register", "count": 1, "think": "500ms"}]'
sed -i 's/"probe.py"/"counter", "stuck.sh"/' s.json
exits 1 ./without rdtsc "$SIMULATE" run s.json --allow /bin/sh --bundle bundle.json
file_is bundle.json '.claim == "clients.progress" and .run != null and .first_difference.node == "c1"'

# A crash in half of the runs. No event follows it, so all runs have one digest. Each bundle is that of a crash.
cat >coin.c <<'END'
#include <unistd.h>
#include "processor.h"
int main(void) {
  sleep(1);
  if (__builtin_parityll(read_counter_in_new_code())) return 1;
  pause();
}
END
cc coin.c -o coin
scenario 1 '"command": "exec ./coin"'
sed -i 's/probe.py/coin/' s.json
for attempt in $(seq 60); do # three in four sweeps meet a run that passes
  status=0
  ./without rdtsc "$SIMULATE" sweep s.json --allow /bin/sh --seeds 1..99 --stop-after 1 --out "tossed-$attempt" \
    >out 2>err || status=$?
  file_is "tossed-$attempt"/*.json '.claim == "servers.keeps-running"'
  if grep -q /node/coin out && [ $status -eq 4 ]; then break; fi
done
says out 'it does not repeat: its runs first differ in /node/coin on n1'

# A node that fails only in its first run. The bundle is that of the failure, and not of the run that was to repeat it.
printf '#!/bin/sh\nmkdir "%s/once" && exit 1\nexec /usr/bin/python3 "%s/examples/maelstrom/broadcast.py"\n' "$PWD" "$FAULTLINE_SOURCE_DIR" >flaky
chmod +x flaky
if available /usr/bin/python3; then
  exits 4 "$SIMULATE" maelstrom test -w broadcast --bin ./flaky --node-count 1 --time-limit 1 --seeds 1..2 -j 1 --out flaked
  file_is flaked/bundle.json '.verdict == "violation" and .seed == 1 and .first_difference != null'
  says out 'it does not repeat'
  says err 'it had violated .*exited with code 1'

  # A lab names the trap once, also if its stage fails.
  exits 0 "$SIMULATE" lab start ask-twice lab --language python
  (cd lab && exits 1 env PATH="/usr/bin:$PATH" ../without rdtsc "$SIMULATE" lab check)
  [ "$(tr -s ' \n' ' ' <out | grep -o 'uses rdtsc\|uses cntvct' | wc -l)" -eq 1 ] || fail "the trap is not named once: $(cat out)"
  file_is lab/failures/1.json '.host.rdtsc_traps == false'
fi

# Breakpoints in software tell a node that spins from one that waits for its own thread.
printf '#!/bin/sh\nwhile :; do :; done\n' >spinner
chmod +x spinner
exits 1 ./without breakpoints "$SIMULATE" maelstrom test -w echo --bin ./spinner --node-count 1 --time-limit 1 --out spun \
  --set systems.0.config.cpu_seconds=1
says out 'maelstrom.keeps-running: n0 loops'

# Where no seed can run, the report is the advice.
echo 'services: {clerk: {image: example.com/clerk, command: sleep 9}}' >compose.yaml
for refused in 'namespaces:need user namespaces' 'ptrace:need ptrace'; do
  for command in 'run s.json --allow /bin/sh' 'sweep s.json --allow /bin/sh --seeds 1..3' test; do
    # shellcheck disable=SC2086 # its words
    exits 3 ./without "${refused%:*}" "$SIMULATE" $command
    says out "^verdict undecided: nothing has run The servers cannot be .*${refused#*:}.* seccomp=unconfined"
    never_says out 'hold\|seed\|assumed'
    [ ! -s err ] || fail "$command says more than the advice: $(cat err)"
    # shellcheck disable=SC2086 # its words
    exits 3 ./without "${refused%:*}" "$SIMULATE" $command --junit refused.xml --json
    is '(.not_checked | tostring | test("seccomp=unconfined")) and all(.claims[]; .status != "holds" and .holds == null)'
    grep -q seccomp=unconfined refused.xml && no_match '<testcase[^>]*/>' refused.xml || fail "$command: $(cat refused.xml)"
  done
  for vary in '' --vary; do
    exits 3 ./without "${refused%:*}" "$SIMULATE" soak s.json --allow /bin/sh --time-limit 3s --out refused $vary
    says out '^verdict undecided: nothing has run'
    [ ! -e refused/s/next ] || fail "soak has used up seeds that have not run"
  done
  for command in replay shrink; do
    exits 3 ./without "${refused%:*}" "$SIMULATE" $command $bundle --allow /bin/sh
    [ "$(cat out err | grep -c 'nothing has run')" -eq 1 ] && no_match digest out err || fail "$command: $(cat out err)"
  done
done
finish
