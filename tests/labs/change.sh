# shellcheck shell=sh
# change DIFF FOLDER: makes a wrong solution of the right one in FOLDER. lab.sh describes the form of DIFF. $first is its default file.
first=${first:-}
change() {
  rm -f hunk.*
  awk -v first="$first" '/^@@/ { ++n; print ($2 == "" ? first : $2) >("hunk." n ".file"); next } n { print >("hunk." n) }' "$1"
  for hunk in hunk.*.file; do
    [ -f "$hunk" ] || { echo "$1: it has no change" && exit 1; }
    file=$2/$(cat "$hunk")
    awk '
      NR == FNR { if (/^[- ]/) old = old substr($0, 2) "\n"; if (/^[+ ]/) new = new substr($0, 2) "\n"; next }
      { text = text $0 "\n" }
      END {
        at = index(text, old)
        if (!at || index(substr(text, at + 1), old)) { print "not there, or more than once:\n" old; exit 1 }
        printf "%s%s%s", substr(text, 1, at - 1), new, substr(text, at + length(old)) >out
      }' out=changed "${hunk%.file}" "$file" || { echo "$1 does not fit" && exit 1; }
    mv changed "$file"
  done
}
