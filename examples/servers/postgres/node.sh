#!/bin/sh
# node.sh primary|standby|run: makes the data folder of a node, or runs its server.
set -eu
PATH=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1):$PATH
case $1 in
  primary)
    initdb --no-sync --auth=trust data
    printf '%s\n' 'host all all all trust' 'host replication all all trust' >>data/pg_hba.conf
    printf '%s\n' "listen_addresses = '*'" "unix_socket_directories = ''" 'wal_keep_size = 64MB' >>data/postgresql.conf
    echo 'CREATE TABLE numbers (n bigint PRIMARY KEY)' | postgres --single -D data postgres
    ;;
  standby) pg_basebackup --host primary --pgdata data --write-recovery-conf --checkpoint fast --no-sync ;;
  run) exec postgres -D data -c "synchronous_commit=${SYNCHRONOUS_COMMIT:-on}" ;;
esac
