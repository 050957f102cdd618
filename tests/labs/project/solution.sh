#!/bin/sh
# solution.sh LANGUAGE PART FOLDER: writes the solution of that part of the course project into a folder.
#
# It is one program that grows. The comment "from part 2" or "from part 1 to 3" says which parts have the lines behind it.
# The languages go-threads and python-threads give the same program, run by several threads.
set -eu
[ $# -eq 3 ] || { echo "usage: solution.sh python|go[-threads] 1..5 FOLDER" >&2 && exit 2; }
here=$(dirname "$0")
for source in "$here/${1%-threads}"/*.*; do
  target=$3/$(basename "$source")
  awk -v part="$2" '
    BEGIN { wanted = 1 }
    /^[ \t]*(#|\/\/) from part [1-5]( to [1-5])?$/ { wanted = part >= $4 && part <= (NF == 6 ? $6 : 5); next }
    wanted' "$source" >"$target"
  [ "$1" != go-threads ] || sed -i 's/Node\b/Core/g; s/\bsend(/sendLater(/' "$target"
  [ -s "$target" ] || rm "$target"
done
case $1 in
  go-threads) cp "$here/threads/concurrent.go" "$3" ;;
  python-threads) mv "$3/node.py" "$3/core.py" && cp "$here/threads/concurrent.py" "$3/node.py" ;;
esac
