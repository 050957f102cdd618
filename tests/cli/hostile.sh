#!/bin/sh
# Files that somebody damaged, or made to do harm: text from them is only text, what they ask for has limits, and every command ends
# with a sentence and an exit code. tests/hostile has the files.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

names=tests/hostile/escape-codes.json
controls=$(printf '[\001-\010\013\014\016-\037\177]')

# ends WANTED WORD ARGUMENTS...: exits with that code and says WORD, on stderr or stdout, without a control character.
ends() {
  wanted=$1
  word=$2
  shift 2
  exits "$wanted" timeout -s KILL 60 "$SIMULATE" "$@"
  cat "$scratch/out" "$scratch/err" | grep -q -e "$word" || fail "$* does not say \"$word\": $(head -c 500 "$scratch/err")"
  (export LC_ALL=C && no_match -a "$controls" "$scratch/out" "$scratch/err") || fail "$*: control characters in the output"
}

# Escape codes in every name, shown by every command.
ends 0 'x\\u001b\[31mRED' run "$names" --bundle "$scratch/names.json" --trace "$scratch/names.jsonl" --history "$scratch/history.jsonl"
ends 0 '"scenario":"x\\u001b' run "$names" --json
ends 0 'ok' validate "$names"
ends 0 'x\\u001b' sweep "$names" --seeds 1..3
ends 0 'x\\u001b' sweep "$names" --seeds 1..3 --json
ends 0 'x\\u001b' replay "$scratch/names.json"
ends 0 'a\\u001b' replay "$scratch/names.json" --until 1s
ends 0 'a\\u001b' replay "$scratch/names.json" --follow 300
ends 0 'equal' diff "$scratch/names.json" "$scratch/names.json"
ends 0 'x\\u001b' diff "$scratch/names.jsonl" "$scratch/names.jsonl"
ends 0 'valid' check "$scratch/history.jsonl"
for format in perfetto shiviz mermaid svg html csv jsonl; do ends 0 RED export "$names" --to "$format"; done
ends 2 'unknown field "\\u001b' run "$names" --set "$(printf '\033[31m=1')"
ends 2 'unknown command "\\u001b' "$(printf '\033[31m')"
ends 2 'no\\u001b.*cannot read it' run "$(printf 'no\033[31m')"
ends 2 '\\u001b' run "$names" "--$(printf '\033[31m')"
ends 2 'without line breaks' run "$names" --set 'systems.0.name="verdict\nevery claim holds"'

# A message that was damaged on its way is no UTF-8, and stands in the violation.
ends 1 '"verdict":"violation"' sweep scenarios/raft/no-checksums.json --seeds 169 --json
iconv -f UTF-8 -t UTF-8 "$scratch/out" >"$scratch/same" || fail "a sweep's JSON is no UTF-8"
ends 1 'VIOLATED' run scenarios/raft/no-checksums.json --seed 169 --bundle "$scratch/damaged.json"
ends 0 'what led to event' replay "$scratch/damaged.json" --follow violation
for moment in 1s 2s violation; do ends 0 '"state":{' replay "$scratch/damaged.json" --until "$moment" --json; done
iconv -f UTF-8 -t UTF-8 "$scratch/out" >"$scratch/same" || fail "the JSON of a damaged state is no UTF-8"

# Scripts in every field of a page or a picture are text.
script='</script><script>alert(1)</script><img src=x onerror=alert(2)>"'"'"
sed "s,RED,$script,g; s/x onerror/x onerror/" "$names" | sed 's/\\u001b\[31m//g; s/"'"'"'/'"'"'/g' >"$scratch/scripts.json"
for format in html svg; do
  ends 0 'alert' export "$scratch/scripts.json" --to "$format"
  no_match -e '<script>alert' -e '<img' "$scratch/out" || fail "a script in a name becomes one of the $format"
done

# What is plainly too much is said at its place, at once.
ends 2 '/faults/0: it plans about 2[0-9]* faults, expected at most 1000000' run tests/hostile/every1us.json
ends 0 'ok' validate tests/hostile/many-clients.json
ends 2 '/network/links/0: it means 16000000 links' validate tests/hostile/links.json
ends 2 '/systems/1/nodes: there are 1200000 nodes' run "$names" --set 'systems=[{"protocol":"raft","nodes":600000,"name":"a"},{"protocol":"raft","nodes":600000}]'
ends 2 'accounts: expected from 1 to 1000000' run scenarios/two-phase-commit/chaos.json --set systems.0.config.accounts=1000000000000000000
ends 2 'expected nanoseconds of less than 73 years' export tests/hostile/endless.jsonl --to svg

# Of a word that nobody can read the beginning and the end are enough.
long=$(head -c 100000 /dev/zero | tr '\0' x)
printf '{"name":"x","%s":1,"systems":[{"protocol":"raft","nodes":3}]}' "$long" >"$scratch/long.json"
ends 2 'xxx \.\.\. xxx.*, expected one of' run "$scratch/long.json"
[ "$(wc -c <"$scratch/err")" -lt 10000 ] || fail "a mistake is told in $(wc -c <"$scratch/err") bytes"

# A trace without its end is only the beginning of a run.
head -n 50 "$scratch/names.jsonl" >"$scratch/cut.jsonl"
ends 0 'was cut off after event' export "$scratch/cut.jsonl" --to csv

# A few hundred bytes that unpack to more than any scenario.
if available zstd; then
  head -c 80000000 /dev/zero | tr '\0' ' ' | zstd -q >"$scratch/bomb.json.zst"
  for command in run replay validate; do ends 2 "more than 64 MiB in one piece" "$command" "$scratch/bomb.json.zst"; done
fi
finish
