#!/bin/sh
# postgres.sh setup|run: makes the data folder, or runs the server.
set -eu
case $1 in
  setup)
    rm -rf data # a fault may have interrupted an earlier setup
    initdb -N --auth=trust data
    echo 'host all all all trust' >>data/pg_hba.conf
    postgres --single -D data postgres <<END
CREATE TABLE lists (key int PRIMARY KEY, items bigint[])
CREATE TABLE numbers (n bigint, padding text)
END
    ;;
  run)
    # After a reboot, the lock file may be torn or name an unrelated process.
    rm -f data/postmaster.pid
    exec postgres -D data -h 0.0.0.0 -k '' -c deadlock_timeout=50
    ;;
esac
