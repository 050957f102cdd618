#!/bin/sh
# package.sh FOLDER: the packages in it work elsewhere, without a checkout.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

packages=$(cd "$1" && pwd)
mkdir "$scratch/tar" "$scratch/empty"
tar -xzf "$1"/faultline-*.tar.gz -C "$scratch/tar" --strip-components 1
dpkg-deb -x "$1"/faultline_*.deb "$scratch/deb"
[ "$(dpkg-deb -f "$1"/faultline_*.deb Depends)" = 'libc6 (>= 2.28)' ] || fail "the .deb depends on more than the C library"
diff -r -q --no-dereference "$scratch/tar" "$scratch/deb/usr" || fail "the two packages have different files"
SIMULATE=$scratch/tar/bin/simulate sh "$FAULTLINE_SOURCE_DIR/tests/determinism/digests.sh" all
cd "$scratch/empty"
for prefix in "$scratch/tar" "$scratch/deb/usr"; do
  simulate=$prefix/bin/simulate
  exits 0 "$simulate" run raft/partition --seed 7
  says out 'digest 46d7276974eed871'
  [ ! -s "$scratch/err" ] || fail "the package has built something: $(cat "$scratch/err")"
  exits 0 "$simulate" list --scenarios
  says out raft/partition
  exits 0 "$simulate" schema # it loads every system
  for file in share/man/man1/simulate.1.gz share/bash-completion/completions/simulate share/zsh/vendor-completions/_simulate \
    share/fish/vendor_completions.d/simulate.fish share/doc/faultline/copyright share/faultline/CHANGELOG.md \
    include/faultline/sim/check/spec.hpp; do
    [ -s "$prefix/$file" ] || fail "$file is missing"
  done
  # Scripts are executable, and no other file of examples, labs and scenarios is.
  (cd "$prefix/share/faultline" && find examples labs scenarios -type f -perm -555 | sort) >"$scratch/executable"
  (cd "$prefix/share/faultline" && find examples labs scenarios -type f -exec awk 'FNR == 1 && /^#!/ { print FILENAME }' {} + | sort) |
    diff - "$scratch/executable" || fail "these are scripts (<) or executable (>), but not both"
  grep -q examples/maelstrom/broadcast.py "$scratch/executable" || fail "the example nodes are missing"
done
gzip -dc "$prefix/share/man/man1/simulate.1.gz" | grep -q 'SIMULATE LAB CHECK' || fail "the man page lacks commands"
version=$("$simulate" --version | cut -d ' ' -f 2)
gzip -dc "$prefix/share/doc/faultline/changelog.gz" | grep -qF "faultline ($version)" || fail "CHANGELOG.md does not begin with $version"

# The examples of --help, with fewer seeds and without the history that only a user has.
cp "$prefix/share/faultline/scenarios/manifests/web.yaml" app.yaml
"$simulate" --help | sed -n 's/^  simulate //p' | grep -v history.edn | sed 's/1\.\.1000/1..4/' >examples
while read -r example; do
  status=0
  # shellcheck disable=SC2086 # its words
  "$simulate" $example >"$scratch/out" 2>&1 </dev/null || status=$?
  [ "$status" -le 1 ] || fail "simulate $example: $(cat "$scratch/out")"
done <examples
exits 0 "$simulate" view --screenshot picker.png

# Programs find the runtimes of MPI and OpenMP.
exits 0 "$simulate" cc "$prefix/share/faultline/examples/mpi/ring.c" -o ring
exits 0 "$simulate" mpirun -n 4 ./ring
echo 'int main(void) { int n = 0; _Pragma("omp parallel") ++n; return !n; }' >race.c
exits 0 "$simulate" cc -fopenmp race.c -o race
exits 1 "$simulate" omp ./race --threads 2
says out 'race.c:1'
for root in "$scratch/tar" "$scratch/deb/usr"; do
  drop_in=$("$root/bin/simulate" cc --print-path)
  exits 0 "$drop_in/mpicc" "$root/share/faultline/examples/mpi/ring.c" -o ring
  exits 0 "$drop_in/mpiexec" -np 2 ./ring
done

# The stripped program loads a user's module.
exits 0 g++ -std=c++23 -shared -fPIC -I "$prefix/include/faultline" "$prefix/share/faultline/examples/protocol/lock.cpp" -o lock.so
exits 1 "$simulate" run "$prefix/share/faultline/examples/protocol/lock.json" --load lock.so
says out 'both hold the lock'

# An example node runs from where it is installed.
if available python3; then
  exits 0 "$simulate" maelstrom test -w broadcast --bin "$prefix/share/faultline/examples/maelstrom/broadcast.py" --node-count 2 --time-limit 2
fi

# A lab can be begun and built, and the pages that its lesson links to are there.
for lesson in "$prefix"/share/faultline/labs/*/lesson.md; do
  grep -o '](\.[^)#]*' "$lesson" | cut -c 3- | while read -r link; do
    [ -e "$(dirname "$lesson")/$link" ] || fail "$lesson links to $link"
  done
done
exits 0 "$simulate" lab start ask-twice
cd ask-twice
exits 1 "$simulate" lab check
[ -x build/lab ] || fail "the lab was not built: $(cat "$scratch/out")"

# What Debian asks of a package.
dpkg-deb -f "$packages"/faultline_*.deb Maintainer | grep -q '<.*@.*>$' || fail "the maintainer has no address"
grep -q common-licenses/Apache-2.0 "$prefix/share/doc/faultline/copyright" || fail "copyright does not refer to Debian's copy of the licence"
file "$simulate" "$prefix"/lib/faultline/*.so >"$scratch/binaries"
no_match -v ', stripped$' "$scratch/binaries" || fail "these are not stripped"
if available lintian; then
  exits 0 lintian --allow-root --fail-on error "$packages"/faultline_*.deb
fi
finish
