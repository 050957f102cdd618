#!/bin/sh
# solution.sh LANGUAGE PART FOLDER: writes the solution of that part of the course project into a folder.
#
# It is one program that grows. The comment "from part 2" or "from part 1 to 3" says which parts have the lines behind it.
set -eu
[ $# -eq 3 ] || { echo "usage: solution.sh python|go 1..5 FOLDER" >&2 && exit 2; }
for source in "$(dirname "$0")/$1"/*.*; do
  target=$3/$(basename "$source")
  awk -v part="$2" '
    BEGIN { wanted = 1 }
    /^[ \t]*(#|\/\/) from part [1-5]( to [1-5])?$/ { wanted = part >= $4 && part <= (NF == 6 ? $6 : 5); next }
    wanted' "$source" >"$target"
  [ -s "$target" ] || rm "$target"
done
