#!/bin/sh
# docs/reference/faults.md: it names every verb, effect and shape that the schema knows, and each of its entries is one that scenarios take.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

root=${FAULTLINE_SOURCE_DIR:-.}
page=$root/docs/reference/faults.md

"$SIMULATE" schema >"$scratch/schema.json"
# The words of the enums that hold "swizzle" and "stall", and the verbs, which are the properties that are targets.
words=$(tr ']' '\n' <"$scratch/schema.json" | sed -n 's/.*"enum":\[\(.*"\(swizzle\|stall\)".*\)/\1/p' | tr -d '"' | tr ',' '\n' | sort -u)
[ "$(echo "$words" | wc -l)" -ge 12 ] || fail "found only the words: $words"
for word in $words crash kill stop restart pause resume slow upgrade spawn partition clog link heal disk clock; do
  grep -qF "\`$word\`" "$page" || fail "docs/reference/faults.md does not describe $word"
done

# Each entry by itself, in a scenario of the nodes that the page speaks of.
# An indented line continues its entry. Twins have a scenario of their own, because they exclude changes of membership.
# shellcheck disable=SC2016 # backticks of Markdown
sed -n '/^```json$/,/^```$/p' "$page" | sed -z 's/\n  / /g' | grep '^{' >"$scratch/all"
grep -v twin "$scratch/all" >"$scratch/entries"
twins=$(grep twin "$scratch/all" | sed '$!s/$/,/')
echo '{"name": "twins", "systems": [{"protocol": "raft", "nodes": 3}], "duration": "20s", "faults": ['"$twins"']}' >"$scratch/twins.json"
"$SIMULATE" validate "$scratch/twins.json" >"$scratch/out" 2>&1 || fail "$(cat "$scratch/out")"
count=$(wc -l <"$scratch/entries")
[ "$count" -ge 25 ] || fail "only $count entries in docs/reference/faults.md"
{
  printf '{"name": "page", "systems": [{"name": "store", "protocol": "raft", "nodes": ["n1", "n2", "n3", "n4", "n5"]},'
  printf ' {"name": "web", "protocol": "service", "nodes": 1}], "clients": [{"count": 1}],'
  printf ' "duration": "20s", "faults": ['
  sed '$!s/$/,/' "$scratch/entries"
  printf ']}\n'
} >"$scratch/page.json"
"$SIMULATE" validate "$scratch/page.json" >"$scratch/out" 2>&1 || fail "$(cat "$scratch/out")"
"$SIMULATE" run "$scratch/page.json" --seed 3 --set atlas=false --json >"$scratch/run.json" || fail "the page's faults together break a claim"
grep -q '"verdict": *"ok"' "$scratch/run.json" || fail "no verdict: $(head -c 300 "$scratch/run.json")"

# Shown something wrong, it says so.
sed 's/"clog"/"clogg"/' "$scratch/page.json" >"$scratch/wrong.json"
exits 2 "$SIMULATE" validate "$scratch/wrong.json"
says err 'did you mean "clog"'
echo "docs/reference/faults.md: $count entries are taken"
