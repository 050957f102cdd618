#!/bin/sh
# The answers of a real API server, and the dump of a real cluster.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/support/manifests.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/manifests.sh"
needs_data platform/recorded
data=$real_data/platform
needs jq
cd "$scratch"

runs recorded/online-boutique-dump 12 1570m 1368Mi 12 16 'the 3 Nodes of the files'

# ---- Each line of verdicts.tsv, in a Deployment that is valid without it.
tail -n +2 "$data/recorded/verdicts.tsv" | while IFS='	' read -r where written answer; do
  case $written in
    'replicas given twice') written=$(printf 'replicas: 1\n  replicas: 2') ;;
    'app: b'*) written='app: b' ;;
  esac
  at() { [ "$where" != "$1" ] || printf '%s' "$written"; }
  cat >one.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: a}
spec:
  $(at spec)
  selector: {matchLabels: {app: a}}
  template:
    metadata:
      labels:
        <<: {app: a}
        $(at 'template labels')
    spec:
      $(at pod)
      containers:
      - name: c
        image: i
        $(at container)
END
  case $answer in
    refused*)
      exits 2 "$SIMULATE" import one.yaml
      says err 'one.yaml: line [0-9]*: spec\.'
      continue
      ;;
  esac
  exits 0 "$SIMULATE" import one.yaml --json
  spec='.scenario.systems[0].config.objects[0].spec'
  case $answer in
    [0-9]) says out ": $answer pod" ;;
    true) is "$spec.paused" ;;
    limits*) is "$spec.template.spec.containers[0].resources.limits == {cpu: 1, memory: \"1Gi\"}" ;;
  esac
done
