#!/bin/sh
# A crash of a protocol is reported with its text, seed, node and event, and the command in the report repeats it.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

cd "$scratch"
export TMPDIR="$scratch"
cp "$FAULTLINE_BUILD_DIR/tests/crashing.so" .
echo '{"name": "throws", "systems": [{"protocol": "crashing", "nodes": 2, "config": {}}], "duration": "2s"}' >throws.json

crashes() { exits 5 "$SIMULATE" "$@" --load ./crashing.so; }

# The command of the last report gives the same lines `crash` and `where`.
repeats() {
  grep -E '^(crash|where) ' err >first
  command=$(sed -n 's/^reproduce  //p' err)
  [ -n "$command" ] || fail "no command: $(cat err)"
  exits 5 sh -c "$command"
  grep -E '^(crash|where) ' err | diff first - || fail "$command gives another crash"
}

# kind HOW TEXT
kind() {
  crashes run throws.json --seed 2 --set "systems.0.config.how=$1"
  says err "^crash $2"
  says err 'where throws, seed 2, event 3 at 0\.[0-9]*s: n2 gets Grant from n1 reproduce .* run throws.json --seed 2 --set'
  repeats
  crashes sweep throws.json --seeds 1..100 --jobs 3 --set "systems.0.config.how=$1"
  says err "^crash $2.* seed 2, event 3"
  [ "$(grep -c '^crash' err)" -eq 1 ] || fail "several threads report: $(cat err)"
}
exits 0 "$SIMULATE" run throws.json --seed 1 --load ./crashing.so
kind throw 'uncaught exception std::runtime_error: no such key \\u001b\[2J'
kind throw-text 'uncaught exception char const\*: a plain text'
kind throw-struct 'uncaught exception sim::Duration'
kind length 'uncaught exception std::length_error'
kind assert "assertion .g_zero == 1' failed at .*crashing.cpp:[0-9]*, in .*crash("
kind abort 'abort() was called'
for function in exit quick_exit _Exit _exit; do kind $function "$function(0) was called"; done
if grep -q '^FAULTLINE_SANITIZE:STRING=.' "$FAULTLINE_BUILD_DIR/CMakeCache.txt"; then
  leave_out "a sanitizer reports signals itself"
else
  kind dereference 'segmentation fault (SIGSEGV): a null pointer'
  kind recurse 'stack overflow'
  # Other processors divide by zero without a signal.
  [ "$(uname -m)" != x86_64 ] || kind divide 'division by zero'
fi

# place WHERE TEXT
place() {
  crashes run throws.json --seed 2 --set "systems.0.config.where=$1"
  says err "no such key.* where throws, seed 2, $2 reproduce"
  repeats
}
place start 'event 2 at 0.000000s: n2 starts'
place timer 'event 5 at 1.000000s: timer Tick at n1'
place claim 'event 3 at .*: n2 gets Grant from n1; in the code of crashing.good'
place measure 'after event 4, the last of the run'
echo '{"name": "script", "systems": [{"protocol": "sleeper", "nodes": 1}], "duration": "2s"}' >script.json
crashes run script.json
says err 'std::runtime_error: no such key.* seed 1, event 3 at 1.000000s: timer Wake at n1'

# A constructor runs when the scenario is read, where there is no seed yet.
exits 134 "$SIMULATE" run throws.json --set systems.0.config.where=constructor --load ./crashing.so
says err '^crash uncaught exception std::runtime_error: no such key'

# Wherever a protocol exits with 0, that is no success.
for function in exit quick_exit _Exit _exit; do
  exits 5 env CRASH_WHILE_LOADING=$function "$SIMULATE" sweep throws.json --seeds 1..2 --load ./crashing.so
  says err "^crash $function(0) was called where in no event of a run"
  for where in constructor thread; do
    crashes run throws.json --set systems.0.config.where=$where --set systems.0.config.how=$function
    says err "^crash $function(0) was called where in no event of a run"
  done
done
exits 5 env CRASH_WHILE_LOADING=errx "$SIMULATE" run throws.json --load ./crashing.so
says err 'it gives up crash exit(0) was called where in no event of a run'
exits 5 env CRASH_WHILE_LOADING=pthread_exit "$SIMULATE" run throws.json --load ./crashing.so
says err '^crash the main thread was ended, as by pthread_exit() where in no event of a run'
# Nor does such an exit hide a failure afterwards.
for function in exit _exit errx; do
  exits 5 env CRASH_WHILE_UNLOADING=$function "$SIMULATE" run missing.json --load ./crashing.so
done

# The end of a child is its own. LeakSanitizer would take the parent's memory for the child's leaks.
survives() { exits 0 env ASAN_OPTIONS=detect_leaks=0 "$SIMULATE" "$@" --load ./crashing.so; }
for how in exit throw assert abort; do
  survives run throws.json --seed 2 --set systems.0.config.how=child-$how --trace child-$how.jsonl --json
  [ -s child-$how.jsonl ] || fail "the child has removed the trace"
  [ "$(grep -c '"verdict"' out)" -eq 1 ] || fail "the child has a verdict: $(cat out)"
  survives sweep throws.json --seeds 1..20 --jobs 3 --set systems.0.config.how=child-$how
  no_match 'seed [0-9]' err || fail "the child blames a seed: $(cat err)"
done

# The lowest seed is reported, although others crash sooner.
for first in 1 2 3; do
  crashes sweep throws.json --seeds "$first..20" --jobs 8 --set systems.0.config.where=slowly
  says err "seed $first, event"
done
crashes sweep throws.json --seeds 1..20 --jobs 8 --set systems.0.config.where=slowly --set systems.0.config.how=exit
says err 'exit(0) was called.* seed 1, event'

# No output is left half written, and a script gets an object.
crashes run throws.json --seed 2 --trace trace.jsonl --json
[ -z "$(find . -name 'trace.jsonl*')" ] || fail "a part of the trace is left"
says out '^{"verdict":"crash","crash":{"text":"uncaught exception .*"seed":2,"event":3,.*"node":"n2",.*"reproduce":".* --seed 2 '

# A search lists its steps.
for where in message claim; do
  crashes explore throws.json --set "systems.0.config.where=$where"
  says err 'no such key.* n2 gets Grant from n1.* steps 1 n1 starts 2 n2 starts 3 n2 gets Grant {"term":0} from n1 reproduce .* replay '
  repeats
done
crashes explore throws.json --set systems.0.config.how=assert --jobs 2
says err "assertion .g_zero == 1' failed.* steps "
crashes explore throws.json --set systems.0.config.where=start
says err 'no such key.* n2 starts'

# A CI server does not find the results of an earlier run.
echo '<testsuites/>' >old.xml
crashes sweep throws.json --seeds 1..10 --junit old.xml
says old.xml 'errors="1".*<error message="uncaught exception'

# A run that no command line names is repeated from a bundle.
crashes sweep throws.json --seeds 1..10 --jobs 1 --vary systems.0.config.how=nothing,abort
says err 'abort() was called.* seed 2, '
repeats
echo '{"name": "fragile", "systems": [{"protocol": "flaky", "nodes": 4, "config": {"fragile": true}}], "duration": "2s"}' >fragile.json
exits 1 "$SIMULATE" run fragile.json --bundle bug.json --load ./crashing.so
crashes shrink bug.json
says err 'no such key.* n1 starts.* replay .*/faultline-crash-'
repeats
sed 's/"nodes":4/"nodes":2/' bug.json >two.json
for command in replay shrink; do
  crashes "$command" two.json
  says err 'n1 starts reproduce .* replay two.json --load'
done
crashes soak throws.json --time-limit 10s --jobs 2
says err 'n2 gets Grant from n1 reproduce .* run throws.json --seed'
repeats
cat >mutant.json <<'END'
{"name": "mutant", "duration": "3s", "expect": "violation of raft.election-safety", "systems": [
  {"protocol": "raft", "nodes": 3, "mutant": "votes-not-voters"}, {"protocol": "crashing", "nodes": 2, "config": {"where": "timer"}}]}
END
crashes mutants mutant.json --jobs 1
says err 'timer Tick at crashing-1 reproduce .* run mutant.json --seed'
repeats
crashes mutants mutant.json --correct 1..3 --jobs 1
repeats
grep -q '"mutant":""' "$(sed -n 's/^reproduce .* replay \([^ ]*\) .*/\1/p' err)" || fail "the bundle has the mutant"

# Without a place for the bundle, the rest is still reported.
exits 5 env TMPDIR="$scratch/missing" "$SIMULATE" shrink bug.json --load ./crashing.so
says err 'n1 starts.*cannot write the bundle that repeats the crash'
finish
