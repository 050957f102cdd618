#!/bin/sh
# calls.sh RELEASE [programs|servers]: the command lines of a release keep their exit codes, and the names in what they print and
# write. With `programs` it makes the calls that compile and run programs, with `servers` those of real servers, and else the others.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
release=$FAULTLINE_SOURCE_DIR/tests/released/$1

needs jq zstd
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
zstd -dc stored/scenarios.tar.zst | tar -xf -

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

while read -r name code call; do
  case $call in *.pb.gz*) built_with protozero || continue ;; esac
  case $call in *BUG*) call=$(echo "$call" | sed "s,BUG,$(find found -name '*.json' | sort | head -n 1),") ;; esac
  call=$(echo "$call" | sed 's/ --nemesis-edition 2//') # the upgrade step
  # The members of a node's last event, and of a chain, depend on the run. So all nodes and a longer chain may supply them.
  [ "$name" != replay-show ] || call=$(echo "$call" | sed 's/--show n1/--show n1 --show n2 --show n3 --show n4 --show n5/')
  [ "$name" != replay-follow ] || call=$(echo "$call" | sed 's/--hops 3/--hops 1000/')
  # shellcheck disable=SC2086 # its words
  exits "$code" "$SIMULATE" $call
  [ -f "stored/json/$name.json" ] || continue
  members out >now
  # What a report shows of a node or a message is data of that run. A search
  # learns that two claims depend on durations when they first read the time, and the one that is cut short ends before that.
  # The value of a drill's fix is a piece of a manifest.
  lost=$(members "stored/json/$name.json" | grep -v -E '\.(state|disk|what|timers\[\]\.[a-z]*)[.[]|^\.not_checked\.raft\.(steady|knows)-leader ' |
    grep -v '\.cure\.changes\[\]\.value[. ]' | LC_ALL=C comm -23 - now)
  # What is assumed about real programs depends on the traps of the processor.
  [ "$group" = others ] || lost=$(echo "$lost" | sed '/^\.assumed\[\] /d')
  # The releases left the liveness of this run unjudged, and said why.
  [ "$name" != run-manifests-in-scenario ] || lost=$(echo "$lost" | sed -E '/^\.not_checked\.(kubernetes|machines-.)\.|^\.claims\[\]\.message /d')
  [ -z "$lost" ] || fail "simulate $call has lost: $lost"
done <calls

# Unlike those of traced programs, these runs do not depend on the machine's libraries.
if [ "$group" = others ]; then
  exits 0 "$SIMULATE" replay stored/bundles/steps.json --until 1s --stop-early --json
  says out '"digest_confirmed":false,"matching_events":[1-9]'
fi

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
  for file in $(jq -r 'keys[]' "stored/$1"); do
    writer="--(out|junit|sarif) ${file%%/*}( |\$)"
    grep -q -E -e "$writer" all-calls || fail "no call writes $file"
    grep -q -E -e "$writer" calls || continue
    "$2" "$file" >now
    lost=$(jq -r --arg file "$file" '.[$file][]' "stored/$1" | LC_ALL=C sort -u | LC_ALL=C comm -23 - now |
      LC_ALL=C comm -23 - breaks)
    [ -z "$lost" ] || fail "$file has lost: $lost"
  done
}
LC_ALL=C sort "$release/../breaks.txt" >breaks
keeps written.json names
keeps keys.json keys
finish
