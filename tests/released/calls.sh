#!/bin/sh
# calls.sh RELEASE [programs]: the command lines of a release keep their exit codes, and the names in what they print and write.
# The calls from the first `cc` on compile and run programs. With `programs` only these are made, and without it only the others.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"

needs jq zstd
ln -s "$FAULTLINE_SOURCE_DIR/tests/released/$1" stored
zstd -dc stored/scenarios.tar.zst | tar -xf -

jq -r 'to_entries[] | "\(.key) \(.value.exit) \(.value.call)"' stored/calls.json >all-calls
if [ "${2:-}" = programs ]; then
  needs cc gcc python3
  needs_ptrace
  unset OMP_NUM_THREADS OMP_SCHEDULE FAULTLINE_CC FAULTLINE_CXX
  awk '$3 == "cc" { begun = 1 } begun' all-calls >calls
else
  awk '$3 == "cc" { exit } { print }' all-calls >calls
fi
[ -s calls ] || fail "no calls"

# The members of a document with their types: ".claims[].name string". Null may become anything.
members() {
  jq -r 'paths as $p | getpath($p) | select(. != null) |
         ($p | map(if type == "number" then "[]" else "." + . end) | join("")) + " " + type' "$1" | LC_ALL=C sort -u
}
while read -r name code call; do
  case $call in *BUG*) call=$(echo "$call" | sed "s,BUG,$(find found -name '*.json' | sort | head -n 1),") ;; esac
  # Raft reads its clock. That release called its claims checked all the same, which was wrong.
  case $call in 'explore '*raft-election*) call="$call --ignore-clocks" ;; esac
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
  [ -z "$lost" ] || fail "simulate $call has lost: $lost"
done <calls

# The elements and attributes of XML, the keywords of EDN, or the members of JSON.
names() {
  case $1 in
    *.xml) grep -o -E '<[a-z]+|[a-z]+="' "$1" | tr -d '<="' ;;
    *.edn) grep -o -E ':[a-z][-a-z?]*' "$1" ;;
    *) jq -r '.. | objects | keys[]' "$1" ;;
  esac | LC_ALL=C sort -u
}
# The earlier releases have no such list.
[ -f stored/written.json ] || exit 0
for file in $(jq -r 'keys[]' stored/written.json); do
  writer="--(out|junit) ${file%%/*}( |\$)"
  grep -q -E -e "$writer" all-calls || fail "no call writes $file"
  grep -q -E -e "$writer" calls || continue
  names "$file" >now
  lost=$(jq -r --arg file "$file" '.[$file][]' stored/written.json | LC_ALL=C sort -u | LC_ALL=C comm -23 - now)
  [ -z "$lost" ] || fail "$file has lost: $lost"
done
