#!/bin/sh
# tally.sh LOG BUILD: from the output of ctest, a line "skipped: NAME: REASON" for each skipped test, what to install for them, and
# "N passed, N failed", with ", N skipped" if any were. Exits 1 if a test failed. BUILD is the folder in which ctest ran.
# ctest's own "97% tests passed, 2 tests failed out of 64" counts what was skipped as passed.
set -eu

# Since CMake 4.4, the summary does not mention 0 failures.
summary='^[0-9]+% tests passed(, ([0-9]+) tests? failed)? out of ([0-9]+)$'
failed=$(sed -n -E "s/$summary/\\2/p" "$1" | tail -n 1)
failed=${failed:-0}
total=$(sed -n -E "s/$summary/\\3/p" "$1" | tail -n 1)
if [ -z "$total" ]; then
  echo "ctest ended without a summary" >&2
  echo "0 passed, 1 failed"
  exit 1
fi

# ctest shows no output of a skipped test, but keeps it in its own log.
skips=$(awk '
  FILENAME != ARGV[2] && /^[0-9]+\/[0-9]+ Test: / { sub(/^[^:]*: /, ""); test = $0 }
  FILENAME != ARGV[2] && /^SKIPPED: / { reason[test] = substr($0, 10) }
  FILENAME == ARGV[2] && /^\t *[0-9]+ - .* \(Skipped\)/ {
    sub(/^\t *[0-9]+ - /, "")
    sub(/ \(Skipped\).*/, "")
    print "skipped: " $0 ": " ($0 in reason ? reason[$0] : "it gives no reason")
  }' "$2/Testing/Temporary/LastTest.log" "$1")
skipped=$(grep -a -c -E '^ *[0-9]+/[0-9]+ Test +#[0-9]+: .*\*\*\*Skipped' "$1" || true)
[ -z "$skips" ] || printf '%s\n' "$skips"

packages=$(printf '%s\n' "$skips" | awk -F '\t' '
  FILENAME == ARGV[1] { if (!/^#/) package[$1] = $2; next }
  { for (lack in package) if (index($0, "no " lack " here")) print package[lack] }' "$(dirname "$0")/packages.tsv" - | xargs -n 1 | sort -u | xargs)
[ -z "$packages" ] || echo "for skipped tests: sudo apt-get install $packages"

line="$((total - failed - skipped)) passed, $failed failed"
[ "$skipped" -eq 0 ] || line="$line, $skipped skipped"
echo "$line"
[ "$failed" -eq 0 ]
