#!/bin/sh
# Stock protocols hold under harsh faults, and their messages do not multiply.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
needs jq
cases=$FAULTLINE_SOURCE_DIR/tests/recovery/recovers
cd "$scratch"

holds_within() { # EVENTS ARGUMENT...
  max_events=$1
  shift
  exits 0 "$SIMULATE" run "$@" --json
  json_holds out ".events < $max_events" || fail "$*: $(jq .events out) events"
}
holds_within 5000 "$cases/swim-storm.json" --seed 3
holds_within 100000 swim/partition --seed 4 --set nemesis=default
holds_within 100000 paxos/gaps --set nemesis=default
holds_within 300000 "$cases/raft-storm.json"

# A site starts after the others have served clients.
exits 0 "$SIMULATE" run "$cases/late-site.json" --seed 3
# A site crashes while it compacts its log.
exits 0 "$SIMULATE" run gossip/nemesis --seed 8 --set nemesis=default
# A batch comes with no time left.
exits 0 "$SIMULATE" run queue/fifo-batches --seed 8 --set nemesis=default
# The largest process restarts during an election.
exits 0 "$SIMULATE" run election/bully --seed 14 --set nemesis=default
