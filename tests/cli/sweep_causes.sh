#!/bin/sh
# Each cause of failure has a line, a command and a bundle with a portable name, also if the search for decisive events crashes.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch"
# shellcheck source=tests/support/buggy.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/buggy.sh"

# More causes than fit a screen. The command of each violates its claim, and `reproduce` is that of the first.
long=$(printf '%0300d' 0 | tr 0 x)
jq --arg long "$long" '.systems[0].config = {shallow: 0, deep: 0, assertions: ["fine[a=b]", "with space/slash", "a:b", "a*b", "A?B",
  "\"<q>|", "größe", "大小", "tab\tbell\u0007", "dot.", $long + "a", $long + "b"]}' two.json >many.json
for option in --verbose --jobs=2; do
  exits 1 "$SIMULATE" sweep many.json --load ./buggy.so --seeds 1..100 $option
  says out 'failures 100 seeds, 12 causes'
  sed -n 's/^           \(.* run many.json .*\)/\1/p' out >commands
  same_text "$(sed -n 's/^reproduce  //p' out)" "$(head -n 1 commands)" || fail "reproduce is not for the first cause: $(cat out)"
  while read -r command; do sh -c "$command --json" | jq -c '.claims[] | select(.status == "violated").name'; done <commands >claims
  [ "$(sort -u claims | wc -l)" -eq 12 ] || fail "the commands show these claims: $(cat claims)"
done

exits 1 "$SIMULATE" sweep many.json --load ./buggy.so --seeds 1..100 --out bugs --json
jq -r '.groups[].bundle' out >names
[ "$(find bugs -type f | tr '[:upper:]' '[:lower:]' | sort -u | wc -l)" -eq 12 ] || fail "there are not 12 bundles: $(ls bugs)"
(export LC_ALL=C && no_match '[^!-~]\|["*:<>?|\\]\|.\{143\}' names) || fail "these names are not portable"
# shellcheck disable=SC2016 # a variable of jq
is 'all(.groups[]; .cheapest.seed as $seed | .bundle | endswith("-\($seed).json"))'
grep -q '^bugs/assert.fine\[a=b\]-[0-9]*.json$' names || fail "a portable name has changed: $(cat names)"
grep -q '^bugs/assert.with-space-slash-[0-9]*.json$' names || fail "a separator is not replaced by a dash: $(cat names)"
# Windows reserves this name, whatever follows the dot.
swept 1 --seeds 1..4 --out devices --set 'systems=[{"name": "Aux", "protocol": "buggy", "nodes": 1},
  {"name": "b", "protocol": "buggy", "nodes": 1, "config": {"shallow": 0, "deep": 0}}]'
ls devices/_Aux.works-*.json >/dev/null

# A soak keeps one bundle for each cause, however many turns find it.
sed 's/"two"/"again"/' two.json >again.json
exits 1 "$SIMULATE" soak two.json again.json --load ./buggy.so --time-limit 1s
[ "$(find soak/two -name 'seed-*.json' | wc -l)" -eq 2 ] || fail "the soak has kept: $(ls soak/two)"
exits 1 "$SIMULATE" soak two.json --load ./buggy.so --vary --runs 40
[ "$(find soak/two -name 'varied-*.json' | wc -l)" -eq 2 ] || fail "the soak has kept: $(ls soak/two)"

# A limit that is too short for any seed still lets one end.
exits 0 "$SIMULATE" soak raft/partition --time-limit 1ms --out short
says out ' [1-9][0-9]* seeds of 1 scenarios'
# A soak in which no seed ends has checked nothing.
echo '{"name": "long", "systems": [{"protocol": "raft", "nodes": 5}], "duration": "100h"}' >long.json
mkfifo told
"$SIMULATE" soak long.json --time-limit 10ms >out 2>told &
soak=$!
exec 3<told
grep -q 'no seed has ended yet' <&3
kill -TERM "$soak"
status=0
wait "$soak" || status=$?
exec 3<&-
[ "$status" -eq 3 ] || fail "a soak without a seed exits with $status"
says out 'not checked: long.json: no seed has ended in time'

# The seed fails without a crash, but some of its continuations crash.
crashing() { swept "$1" --seeds 2 --set "systems.0.config.crash=$2" --out "$2" --junit "$2.xml" "$3"; }
for how in throw abort exit-0 exit-2 signal; do
  if [ $how = signal ] && grep -q '^FAULTLINE_SANITIZE:STRING=.' "$FAULTLINE_BUILD_DIR/CMakeCache.txt"; then continue; fi
  crashing 1 $how --json
  is '.verdict == "violation" and .search_crashed and .groups[0].bundle != null'
  [ "$(wc -l <out)" -eq 1 ] || fail "$how: there is more than the report: $(cat out)"
  says err '^crash .* the search for decisive events'
  grep -q 'name="buggy.works"><failure' $how.xml || fail "$how: the JUnit is lost: $(cat $how.xml)"
  exits 1 "$SIMULATE" replay $how/*.json --load ./buggy.so
  crashing 1 $how --jobs=3
  says out 'not checked: the decisive events of buggy.works: the search crashed.* verdict violation .* reproduce'
done
crashing 1 never --json
is '.search_crashed | not'

# Ctrl-C ends the search within a continuation. The report names the command for the whole search, which needs no bundle.
swept 1 --seeds 2 --set systems.0.config.crash=ctrl-c --jobs 1
[ ! -s err ] || fail "the search has gone on after Ctrl-C: $(cat err)"
says out 'cut short; this does all of it: .* why two.json --seed 2 --set systems.0.config.crash=ctrl-c .* verdict violation'
exits 0 sh -c "$(grep ' why two.json' out | sed 's/ctrl-c/never/')"
says out 'seed 2 violation of buggy.works .* tried [0-9,]* continuations'
