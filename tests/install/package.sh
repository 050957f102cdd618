#!/bin/sh
# package.sh FOLDER: the packages in it work elsewhere, without a checkout.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

mkdir "$scratch/tar" "$scratch/empty"
tar -xzf "$1"/faultline-*.tar.gz -C "$scratch/tar" --strip-components 1
dpkg-deb -x "$1"/faultline_*.deb "$scratch/deb"
dpkg-deb -f "$1"/faultline_*.deb Depends | grep -q libstdc++ || fail "the .deb does not say what it depends on"
cd "$scratch/empty"
for prefix in "$scratch/tar" "$scratch/deb/usr"; do
  simulate=$prefix/bin/simulate
  exits 0 "$simulate" run raft/partition --seed 7
  says out 'digest 09ac266481145bdd'
  [ ! -s "$scratch/err" ] || fail "the package has built something: $(cat "$scratch/err")"
  exits 0 "$simulate" list --scenarios
  says out raft/partition
  exits 0 "$simulate" schema # it loads every system
  for file in share/man/man1/simulate.1.gz share/bash-completion/completions/simulate share/zsh/vendor-completions/_simulate \
    share/fish/vendor_completions.d/simulate.fish share/doc/faultline/copyright include/faultline/sim/check/spec.hpp; do
    [ -s "$prefix/$file" ] || fail "$file is missing"
  done
done
gzip -dc "$prefix/share/man/man1/simulate.1.gz" | grep -q 'SIMULATE LAB CHECK' || fail "the man page lacks commands"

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
