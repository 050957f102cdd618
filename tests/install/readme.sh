#!/bin/sh
# The programs of the pages: each is built against an installed Faultline, changed and run as its page says.
#
#   readme.sh CMAKE CXX PREFIX [PAGE...]        with FAULTLINE_SOURCE_DIR; UPDATE=1 renews their outputs
#
# A page becomes one for tests/pages/page.sh, which runs the commands and compares what they print:
#
#   <!-- file: NAME -->     the next block is that file
#   <!-- change: NAME -->   the next block (diff) changes that file: its lines without - and + must stand there once
#   ```console              commands, as in a ```sh block of other pages; a ```text block right behind it is their output
#   <!-- after: PAGE -->    the page goes on from the files that PAGE, beside it, has made
set -eu

cmake=$1
cxx=$2
prefix=$3
shift 3
if [ $# -eq 0 ]; then  # every page that has files, two at a time
  (cd "$FAULTLINE_SOURCE_DIR" && grep -rlE '^<!-- (file|change): ' docs) | sort |
    xargs -P 2 -n 1 sh "$0" "$cmake" "$cxx" "$prefix"
  exit
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# Readers install into ~/faultline.
mkdir "$scratch/bin" "$scratch/home"
ln -s "$cmake" "$scratch/bin/cmake"
ln -s "$prefix" "$scratch/home/.local"
HOME=$scratch/home PATH=$scratch/bin:$PATH CXX=$cxx CMAKE_GENERATOR=Ninja SIMULATE=$prefix/bin/simulate
export HOME PATH CXX CMAKE_GENERATOR SIMULATE

# change.sh FILE DIFF
cat >"$scratch/change.sh" <<'SCRIPT'
awk '
  NR == FNR { if (/^[- ]/) old = old substr($0, 2) "\n"; if (/^[+ ]/) new = new substr($0, 2) "\n"; next }
  { text = text $0 "\n" }
  END {
    at = index(text, old)
    if (!at || index(substr(text, at + 1), old)) { print "not there, or more than once:\n" old >"/dev/stderr"; exit 1 }
    printf "%s%s%s", substr(text, 1, at - 1), new, substr(text, at + length(old))
  }' "$2" "$1" >"$1.new" && mv "$1.new" "$1"
SCRIPT

# A window cannot be opened here, and Faultline is installed already.
# shellcheck source=tests/support/skip.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/skip.sh"
if has_viewer "$SIMULATE"; then
  window="s/^(build\/[a-z]+ view [^#]*)/\1 --size 320x320 --screenshot window.png /"
else
  window="/^build\/[a-z]+ view /d"
fi

# derive PAGE FILES_ONLY: the page as page.sh wants it.
derive() {
  parts=$(mktemp -d "$scratch/parts.XXXXXX")
  awk -v parts="$parts" -v change="$scratch/change.sh" -v files_only="$2" '
    /^<!-- (file|change): .* -->$/ { how = substr($2, 1, length($2) - 1); name = $3; next }
    /^```/ && !block {
      block = how != "" ? how : $0 == "```console" ? "commands" : $0 == "```text" && ran ? "output" : "other"
      ran = 0
      if (files_only && (block == "commands" || block == "output")) block = "other"
      if (block == "file" || block == "change") { part = parts "/" ++n; printf "" >part }
      if (block == "commands") print "```sh"
      if (block == "output") print "```"
      next
    }
    /^```$/ {
      if (how != "") close(part)
      if (block == "file") print "```sh\ncp " part " " name "\n```"
      if (block == "change") print "```sh\nsh " change " " name " " part "\n```"
      if (block == "commands" || block == "output") print
      ran = block == "commands"
      block = how = ""
      next
    }
    block == "file" || block == "change" { print >part }
    block == "commands" || block == "output" { print }
  ' "$1" | sed -E -e "$window" -e '/^cmake --install /d'
}

failed=0
for page in "$@"; do
  folder=$scratch/$(dirname "$page")
  mkdir -p "$folder"
  before=$(sed -n 's/^<!-- after: \(.*\) -->$/\1/p' "$FAULTLINE_SOURCE_DIR/$page")
  : >"$scratch/$page"
  for other in $before; do derive "$FAULTLINE_SOURCE_DIR/$(dirname "$page")/$other" 1 >>"$scratch/$page"; done
  derive "$FAULTLINE_SOURCE_DIR/$page" 0 >>"$scratch/$page"
  (cd "$scratch" && sh "$FAULTLINE_SOURCE_DIR/tests/pages/page.sh" ${UPDATE:+--update-into "$FAULTLINE_SOURCE_DIR/$page"} "$page") || failed=1
done
exit "$failed"
