# shellcheck shell=sh disable=SC2154 # the test sets $data
# What the tests on real manifests share. They work in $scratch. Read this file with `.`, after script.sh.
workloads='.measures["kubernetes.workloads"]'

# runs FILE PODS CPU MEMORY READY CALLS WORDS...
runs() {
  exits 0 "$SIMULATE" run "$data/$1.yaml" --json --set load=2
  says out ": $2 pods*, requests of $3 and $4"
  is "[$workloads // {} | to_entries[] | select(.key | startswith(\"job/\") | not).value.ready] | (add // 0) == $5"
  is "([.remarks[] | capture(\"^(?<n>[0-9]+) calls? from\").n | tonumber] | add // 0) == $6"
  shift 6
  for words; do says out "$words"; done
}
