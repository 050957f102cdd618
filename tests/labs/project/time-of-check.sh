#!/bin/bash
# time-of-check.sh: the CPU seconds that `lab check` takes for the solution of each part, with its build.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
simulate=${SIMULATE:-$here/../../../build/release/bin/simulate}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
labs=(election log store snapshots shards)
for language in python go go-threads; do
  for part in 1 2 3 4 5; do
    folder=$scratch/$language-$part
    "$simulate" lab start "project-${labs[part - 1]}" "$folder" --language "${language%-threads}" >/dev/null
    sh "$here/solution.sh" "$language" "$part" "$folder"
    cd "$folder"
    TIMEFORMAT="$language, part $part: %0U + %0S s"
    time "$simulate" lab check >report || { cat report && exit 1; }
  done
done
