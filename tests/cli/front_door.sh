#!/bin/sh
# The front door teaches, and refuses what it does not know. (That it builds and tests is what runs this.)
set -eu

# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
door=$FAULTLINE_SOURCE_DIR/faultline

for word in help --help -h; do
  sh "$door" "$word" >"$scratch/out" 2>"$scratch/err" || fail "$word: exit $?"
  [ ! -s "$scratch/err" ] || fail "$word wrote to stderr"
  for command in demo build package tune test bench mutants soak format install-deps; do
    grep -q "^  $command " "$scratch/out" || fail "$word does not teach $command"
  done
done

sh "$door" >"$scratch/none" || fail "no command: exit $?"
same_bytes "$scratch/none" "$scratch/out" || fail "no command should be the same as help"

status=0
sh "$door" frobnicate >"$scratch/out" 2>"$scratch/err" || status=$?
[ "$status" -eq 2 ] || fail "an unknown command: exit $status, should be 2"
[ ! -s "$scratch/out" ] || fail "an unknown command wrote to stdout"
grep -q "frobnicate" "$scratch/err" || fail "an unknown command is not named"
grep -q "^usage:" "$scratch/err" || fail "an unknown command should bring the usage"

# With older tools and without conda, it names what it has found and what it needs.
mkdir -p "$scratch/checkout/cmake" "$scratch/bin"
cp "$door" "$scratch/checkout"
cp "$FAULTLINE_SOURCE_DIR/cmake/toolchain.sh" "$scratch/checkout/cmake"
for program in sh sed grep awk head sort paste dirname mkdir id find cat; do ln -s "$(command -v $program)" "$scratch/bin"; done
has_version() { # PROGRAM LINE
  printf '#!/bin/sh\necho "%s"\n' "$2" >"$scratch/bin/$1"
  chmod +x "$scratch/bin/$1"
}
has_version g++ 'g++ (Ubuntu 13.3.0-6ubuntu2~24.04) 13.3.0'
exits 2 env -i PATH="$scratch/bin" sh "$scratch/checkout/faultline" demo
says err 'lacks: g++ 16 (found 13.3.0); cmake 4.4 (found none) .* micromamba'
has_version g++ 'g++ (GCC) 16.1.1 20260501 (Red Hat 16.1.1-1)'
has_version cmake 'cmake version 4.3.9'
exits 2 env -i PATH="$scratch/bin" sh "$scratch/checkout/faultline" test
says err 'lacks: cmake 4.4 (found 4.3.9) .* micromamba'
