#!/bin/sh
# A lab loses nothing that a student wrote, leaves nothing behind at Ctrl-C, and writes marks that other programs can read.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

mkdir labs
cp -R "$root/tests/labs/own/echo" labs
sed -i 's/"seeds": 40/"seeds": 1/' labs/echo/lab.json

# soon COMMAND...: waits until it succeeds.
soon() {
  tries=0
  until "$@"; do
    tries=$((tries + 1))
    [ "$tries" -lt 1200 ] || fail "it never became true: $*"
    sleep 0.1
  done
}

# The commands that it suggests work.
expect 0 'cd ./-w' start echo --labs labs -- -w
contains out "simulate lab check --labs $scratch/labs"
expect 2 'cd ./-w' hint
cd ./-w

for note in first second third; do
  echo "$note" >>lesson.md
  expect 0 'your changes moved to lesson.md.changed' check 1 --labs ../labs
done
contains lesson.md.changed first
contains lesson.md.changed.2 second
contains lesson.md.changed.3 third

contains progress.json '"format":1'
cp progress.json ../progress.json
echo '{"format": 2, "lab": "echo", "stars": 3}' | tee newer >progress.json
for command in check hint answer 'grade .'; do
  # shellcheck disable=SC2086 # words
  expect 2 'progress.json has format 2, and this Faultline reads format 1' $command --labs ../labs
done
same_bytes progress.json newer || fail "a newer progress.json was replaced"
echo '{"format": "one", "lab": "echo"}' >progress.json
expect 2 'progress.json is damaged: /format' hint --labs ../labs
mv ../progress.json .
cd ..

# Marks.
expect 0 Echo start echo anna/echo --labs labs
expect 0 Echo start echo ben/echo --labs labs
mkdir cleo
expect 2 'this is no folder of a lab' grade anna/echo ben/echo/ cleo ./-w --labs labs --json marks.json --junit marks.xml
for name in anna/echo ben/echo cleo -w; do
  grep -q -e "^$name " -e "^$name\$" out || fail "the table has no $name: $(cat out)"
  contains marks.json "\"submission\":\"$name\""
  contains marks.xml "<testsuite name=\"$name\""
done
contains marks.json '"format":1}'
contains marks.xml 'name="cleo" tests="1" failures="0" errors="1"'
contains marks.xml '<error message="this is no folder of a lab'
contains marks.xml ']]&gt;'
no_match -F ']]>' marks.xml || fail "the XML has ]]> in a text"
if available xmllint; then xmllint --noout marks.xml; fi
expect 0 '1 of 2 points' grade anna/echo --labs labs --gradescope results.json
contains results.json '"output":"","output_format":"text","tests"'

# A cmake that never ends. Like ninja, it gives its child a process group of its own. That child ignores SIGTERM.
mkdir bin tmp
cat >bin/cmake <<END
#!/bin/bash
set -m
sh -c 'trap "" TERM; echo \$\$ >"$scratch/compiler"; while :; do sleep 1; done' &
wait
END
chmod +x bin/cmake
expect 0 'bank.hpp' start ask-twice
is_alive() { [ -e "/proc/$1" ] && ! grep -q ') Z' "/proc/$1/stat" 2>/dev/null; }
# begin ARGUMENT...: starts a command in ask-twice, and waits until it compiles.
begin() {
  rm -f compiler
  (cd ask-twice && PATH=$scratch/bin:$PATH TMPDIR=$scratch/tmp exec "$SIMULATE" lab "$@" >../out 2>../err) &
  command=$!
  soon test -s compiler
}
# end_by SIGNAL STATUS
end_by() {
  kill -s "$1" "$command"
  status=0
  wait "$command" || status=$?
  if is_alive "$(cat compiler)"; then
    kill -s KILL "$(cat compiler)"
    fail "the compiler runs on after SIG$1"
  fi
  [ "$status" -eq "$2" ] || fail "exit $status after SIG$1: $(cat out err)"
  [ -z "$(ls -A tmp)" ] || fail "SIG$1 has left $(ls -A tmp)"
}
begin grade . --json ../interrupted.json
[ -n "$(ls -A tmp)" ] || fail "the grader has no temporary folder"
end_by INT 130
[ ! -e interrupted.json ] || fail "an interrupted grader has written marks"
begin grade .
end_by TERM 143

# A second command in the same folder waits.
begin check
(cd ask-twice && exec "$SIMULATE" lab hint >../hint 2>&1) &
hint=$!
soon grep -qs 'waiting for its end' hint
end_by INT 130
wait "$hint"
contains ask-twice/progress.json '"hints":["lost-messages"]'
finish
