#!/bin/sh
# Redis and a Sentinel on one node. n1 is the first primary. Both programs rewrite their files when the roles change.
if [ ! -e redis.conf ]; then
  printf '%s\n' 'protected-mode no' 'appendonly yes' 'appendfsync always' 'repl-diskless-sync-delay 0' >redis.conf
  [ "$NODE" = n1 ] || echo 'replicaof 10.0.0.1 6379' >>redis.conf
  printf '%s\n' 'sentinel monitor main 10.0.0.1 6379 2' 'sentinel down-after-milliseconds main 1000' \
    'sentinel failover-timeout main 3000' >sentinel.conf
  sync
fi
redis-server sentinel.conf --sentinel &
exec redis-server redis.conf
