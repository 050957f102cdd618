#!/bin/sh
# calls.sh RELEASE [programs|servers]: the command lines of a release keep their exit codes, and the names in what they print and
# write. With `programs` it makes the calls that compile and run programs, with `servers` those of real servers, and else the others.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/released/previous.sh
. "$FAULTLINE_SOURCE_DIR/tests/released/previous.sh"

needs jq zstd sha256sum
group=${2:-others}
case $group in
  programs)
    needs cc gcc python3
    needs_ptrace
    unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CC FAULTLINE_CXX
    ;;
  servers)
    needs python3
    needs_namespaces
    ;;
esac
export XDG_CACHE_HOME="$scratch/cache" # a call clears the cache of images
ln -s "$release" stored
unpack_scenarios

jq -r 'to_entries[] | "\(.key) \(.value.exit) \(.value.call)"' stored/calls.json >all-calls
awk -v wanted="$group" '
  { group = "others" }
  $1 ~ /^(cc|mpirun|omp|maelstrom|program)(-|$)/ { group = "programs" }
  $1 ~ /^(servers|test)(-|$)/ { group = "servers" }
  group == wanted' all-calls >calls
[ -s calls ] || fail "no calls"

# The members of a document with their types: ".claims[].name string". Null may become anything.
members() {
  jq -r 'paths as $p | getpath($p) | select(. != null) |
         ($p | map(if type == "number" then "[]" else "." + . end) | join("")) + " " + type' "$1" | LC_ALL=C sort -u
}

# repeats_previous NAME WORD...: the release before has this call, with the same input and members. One that writes a file, or reads
# what another has written, is always made. So is one with a scenario of inputs/, which may name further files.
repeats_previous() {
  report=json/$1.json
  same_entry calls.json "$1" || return 1
  shift
  for word; do
    case $word in
      -o | --out | --bundle | --trace | --history | --junit | --sarif | --patch | BUG | stored/inputs/*.json) return 1 ;;
      *raft-election*) return 1 ;; # the call of 47324dfe gets a flag below
      stored/*) same_file "${word#stored/}" || return 1 ;;
      scenarios/*) ! grep -q -x -F -e "$word" changed-scenarios || return 1 ;;
      *) [ ! -e "$word" ] || return 1 ;;
    esac
  done
  [ ! -f "$release/$report" ] || [ "$(members "$release/$report")" = "$(members "$previous/$report")" ]
}

while read -r name code call; do
  # shellcheck disable=SC2086 # its words
  ! repeats_previous "$name" $call || continue
  case $call in *.pb.gz*) built_with protozero || continue ;; esac
  case $call in *BUG*) call=$(echo "$call" | sed "s,BUG,$(find found -name '*.json' | sort | head -n 1),") ;; esac
  # Raft reads its clock. Release 47324dfe called its claims checked all the same, which was wrong.
  case $1:$call in 47324dfe:'explore '*raft-election*) call="$call --ignore-clocks" ;; esac
  # shellcheck disable=SC2086 # its words
  exits "$code" "$SIMULATE" $call
  [ -f "stored/json/$name.json" ] || continue
  members out >now
  # What a report shows of a node or a message is data of that run. The first release's bug has another run today. A search
  # learns that two claims depend on durations when they first read the time, and the one that is cut short ends before that.
  # The value of a drill's fix is a piece of a manifest.
  case $1:$name in bf226ca6:replay-*) continue ;; esac
  lost=$(members "stored/json/$name.json" | grep -v -E '\.(state|disk|what|timers\[\]\.[a-z]*)[.[]|^\.not_checked\.raft\.(steady|knows)-leader ' |
    grep -v '\.cure\.changes\[\]\.value[. ]' | LC_ALL=C comm -23 - now)
  # The releases left the liveness of this run unjudged, and said why.
  [ "$name" != run-manifests-in-scenario ] || lost=$(echo "$lost" | sed -E '/^\.not_checked\.(kubernetes|machines-.)\.|^\.claims\[\]\.message /d')
  [ -z "$lost" ] || fail "simulate $call has lost: $lost"
done <calls

# Unlike those of traced programs, these runs do not depend on the machine's libraries.
if [ "$group" = others ] && [ -f stored/bundles/steps.json ]; then
  exits 0 "$SIMULATE" replay stored/bundles/steps.json --until 1s --stop-early --json
  says out '"digest_confirmed":false,"matching_events":[1-9]'
fi
[ "$group" != programs ] || exits 0 "$SIMULATE" replay stored/program-bundles/mpi-sum.json --allow ./sum

# The elements and attributes of XML, the keywords of EDN, or the members of JSON.
names() {
  case $1 in
    *.xml) grep -o -E '<[a-z]+|[a-z]+="' "$1" | tr -d '<="' ;;
    *.edn) grep -o -E ':[a-z][-a-z?]*' "$1" ;;
    *) jq -r '.. | objects | keys[]' "$1" ;;
  esac | LC_ALL=C sort -u
}

# The names by which a CI service knows a test or an alert: "SUITE: TEST" of JUnit, and "RULE: FINGERPRINT" of SARIF.
keys() {
  case $1 in
    *.xml) awk -F '"' '/<testsuite name=/ { suite = $2 } /<testcase classname=/ && $2 == suite { print suite ": " $4 }' "$1" ;;
    *) jq -r '.runs[].results[] | .ruleId as $rule | .partialFingerprints | to_entries[] | "\($rule): \(.key)=\(.value)"' "$1" ;;
  esac | LC_ALL=C sort -u
}

# keeps LIST READER: of each file that the list names and these calls have written, READER prints all that the list has.
keeps() {
  [ -f "stored/$1" ] || return 0 # the earlier releases have no such list
  for file in $(jq -r 'keys[]' "stored/$1"); do
    writer="--(out|junit|sarif) ${file%%/*}( |\$)"
    grep -q -E -e "$writer" all-calls || fail "no call writes $file"
    grep -q -E -e "$writer" calls || continue
    "$2" "$file" >now
    lost=$(jq -r --arg file "$file" '.[$file][]' "stored/$1" | LC_ALL=C sort -u | LC_ALL=C comm -23 - now)
    [ -z "$lost" ] || fail "$file has lost: $lost"
  done
}
keeps written.json names
keeps keys.json keys
finish
