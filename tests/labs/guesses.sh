#!/bin/sh
# guesses.sh: writes each of some first guesses into all files of the lab the-tail, and prints the stages that it solves.
# Exit 1: a guess solves more than two stages.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
SIMULATE=${SIMULATE:-$root/build/release/bin/simulate}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

expect 0 'Tame the tail' start the-tail
for after in 0s 1ms 5ms 10ms 20ms 50ms; do
  row="| $after |"
  for cancellation in false true; do
    for share in 5% 10% 100%; do
      sed -i -e "s/\(\"hedge_after\": \)\"[^\"]*\"/\1\"$after\"/" -e "s/\(\"hedge_share\": \)\"[^\"]*\"/\1\"$share\"/" \
        -e "s/\(\"cancellation\": \)[a-z]*/\1$cancellation/" the-tail/[1-4]-*.json
      expect 0 points grade the-tail --json marks.json
      solved=$(grep -o '"solved":[a-z]*' marks.json | awk '/true/ { printf "%s%d", n++ ? ", " : "", NR }')
      case $solved in *,*,*) fail "$after, $share, $cancellation solves the stages $solved" ;; esac
      row="$row ${solved:--} |"
    done
  done
  echo "$row"
done
