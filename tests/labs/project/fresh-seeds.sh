#!/bin/sh
# fresh-seeds.sh LANGUAGE PART [FIRST]: the solution of that part holds 500 seeds from FIRST on, shared out among its scenarios.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
simulate=${SIMULATE:-$here/../../../build/release/bin/simulate}
language=$1 part=$2 first=${3:-1000001}
lab=project-$(echo election log store snapshots shards | cut -d ' ' -f "$part")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"
"$simulate" lab start "$lab" --language "${language%-threads}" >/dev/null
cd "$lab"
sh "$here/solution.sh" "$language" "$part" .
"$simulate" lab check 1 >/dev/null # builds it
set -- [1-4]-*.json
each=$(((500 + $# - 1) / $#))
status=0
for scenario in "$@"; do
  build/lab sweep "$scenario" --seeds "$first..$((first + each - 1))" >report || { status=1 && cat report; }
  echo "$lab $language $scenario: $(sed -n 's/^verdict *//p' report)"
  first=$((first + each))
done
exit "$status"
