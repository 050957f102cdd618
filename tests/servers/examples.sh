#!/bin/sh
# examples.sh SEEDS FOLDER...: in these folders of examples/servers, each cause fails in some seed and each control in none. Each
# scenario runs twice at the same time, with equal digests.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
seeds=$1
shift
PATH=$PATH:/usr/sbin
export GOCACHE="${GOCACHE:-$scratch/go-cache}"
needs_namespaces

prepare() { # FOLDER
  cp -R "$FAULTLINE_SOURCE_DIR/examples/servers/$1" .
  case $1 in
    redis) needs redis-server && needs_modules redis ;;
    etcd) needs etcd && needs_modules etcd3 ;;
    postgres) needs pg_basebackup && needs_modules psycopg2 ;;
    zookeeper) needs java /usr/share/zookeeper/bin/zkServer.sh && needs_modules kazoo ;;
    nats) needs nats-server go && (cd nats && GO111MODULE=off GOPATH=/usr/share/gocode go build client.go) ;;
    own) needs go && (cd own && go build server.go) ;;
  esac
}

for folder; do
  prepare "$folder"
  for scenario in "$folder"/*.json; do
    expected=$(sed -n 's/.*"expect": "\(.*\)".*/\1/p' "$scenario")
    shown=0
    for seed in $(seq "$seeds"); do
      "$SIMULATE" run "$scenario" --allow /bin/sh --seed "$seed" >again 2>&1 &
      "$SIMULATE" run "$scenario" --allow /bin/sh --seed "$seed" >out 2>&1 || true
      wait
      same_text "$(digest_in out)" "$(digest_in again)" || fail "$scenario, seed $seed: two runs differ: $(cat out again)"
      if [ -n "$expected" ] && grep -q -F "verdict    $expected" out; then shown=$((shown + 1)); fi
      [ -n "$expected" ] || grep -q '^verdict    every claim holds' out || fail "$scenario, seed $seed: $(cat out)"
    done
    [ -z "$expected" ] || [ "$shown" -gt 0 ] || fail "$scenario: no seed shows a $expected"
    echo "$scenario: $seeds seeds repeat, $shown show its anomaly"
  done
done
