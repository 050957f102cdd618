#!/bin/sh
# `mpirun` hands a program its input and its arguments byte for byte, also through its scenario and its bundle.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs cc jq
cd "$scratch"
mpirun() { "$SIMULATE" mpirun "$@"; }

exits 0 "$SIMULATE" cc "$FAULTLINE_SOURCE_DIR/tests/stored/add_bytes.c" -o add
printf '\000\001\200\377' >in
exits 0 mpirun -n 2 --stdin in ./add
says out '^384 $'

# It prints its arguments and its input. With the argument "fail", it ends with an error. Its symbols do not show that it reads.
cat >copy.c <<'END'
#include <mpi.h>
#include <string.h>
#include <unistd.h>
int main(int argc, char** argv) {
  char piece[4096];
  MPI_Init(&argc, &argv);
  for (int i = 1; i < argc; ++i)
    if (write(1, argv[i], strlen(argv[i])) < 0) return 2;
  for (ssize_t n; (n = read(0, piece, sizeof piece)) > 0;)
    if (write(1, piece, (size_t)n) != n) return 2;
  MPI_Finalize();
  return argc > 1 && strcmp(argv[1], "fail") == 0;
}
END
exits 0 "$SIMULATE" cc copy.c -o copy

for n in $(seq 0 255); do printf '%b' "\\0$(printf %o "$n")"; done >every.bin
cp every.bin every.zst
printf 'Gr\374\337e\r\n' >latin1.txt
printf '\377\376a\000\n\000' >utf16.txt
printf '\355\240\200 \300\257 \342\202' >half.txt
printf '\357\273\277"Gr\303\274\303\237e" \\u0000 // \000 \357\277\275\r\n' >utf8.txt
for file in every.bin every.zst latin1.txt utf16.txt half.txt utf8.txt; do
  exits 0 mpirun -n 1 --stdin "$file" --bundle bundle.json --out job.json ./copy
  same_bytes out "$file" || fail "$file is changed"
  exits 0 "$SIMULATE" replay bundle.json --allow ./copy
  says out 'replay confirmed'
  exits 0 mpirun --scenario job.json ./copy
  same_bytes out "$file" || fail "$file is changed by the scenario"
done
json_holds job.json '.systems[0].config | has("input") and (has("input_base64") | not)' || fail "a text is not stored as a text"
exits 0 mpirun --scenario job.json --stdin latin1.txt ./copy
same_bytes out latin1.txt || fail "--stdin does not replace the input of the scenario"
mpirun -n 1 --stdin - ./copy <every.bin >out 2>err
same_bytes out every.bin || fail "the standard input is changed"
mpirun -n 1 ./copy <every.bin >out 2>err
says err 'gets no input; --stdin -'

word=$(printf "caf\\351 'x\\033")
exits 1 mpirun -n 1 --bundle bundle.json --out job.json ./copy fail "$word"
printf 'fail%s' "$word" >wanted
same_bytes out wanted || fail "an argument is changed"
exits 1 sh -c "$(sed -n 's/^reproduce  //p' err)"
same_bytes out wanted || fail "the command that repeats the run has other arguments"
exits 1 mpirun --scenario job.json ./copy
same_bytes out wanted || fail "an argument is changed by the scenario"
exits 1 "$SIMULATE" replay bundle.json --allow ./copy
says out 'replay confirmed'
cp copy "$word"
exits 2 mpirun "./$word"
says err 'only a path in UTF-8'
exits 2 mpirun --set systems.0.config.input_base64=a.b ./copy
says err 'input_base64 is not base64'
exits 2 mpirun --stdin utf8.txt --set systems.0.config.input_base64=YQ== ./copy
says err 'either input or input_base64'

# ---- What is written opens, or is not written.
head -c 12000000 /dev/zero >in
exits 0 mpirun -n 2 --stdin in --bundle bundle.json ./add
exits 0 "$SIMULATE" replay bundle.json --allow ./add
head -c 50400000 /dev/zero >in
echo old >job.json
exits 2 mpirun -n 1 --stdin in --out job.json ./add
says err 'job.json: cannot write it: .* more than 64 MiB'
[ "$(cat job.json)" = old ] || fail "a refused output has replaced a file"
