#!/bin/sh
# mariadb.sh setup|run: makes the data folder, or runs the server.
set -eu
[ "$1" = setup ] || exec mariadbd --defaults-file=/node/my.cnf

rm -rf data # a fault may have interrupted an earlier setup
cat >my.cnf <<END
[mariadbd]
datadir=/node/data
socket=/tmp/mariadb.sock
skip_name_resolve
innodb_log_file_size=8M
innodb_flush_log_at_trx_commit=1
transaction_isolation=SERIALIZABLE
# Frees the locks of a client whose connection is half-open.
idle_transaction_timeout=5
END
cat >app.sql <<END
FLUSH PRIVILEGES;
CREATE USER app@'%';
GRANT ALL ON *.* TO app@'%';
CREATE DATABASE app;
CREATE TABLE app.lists (id INT PRIMARY KEY, items TEXT) ENGINE=InnoDB;
END
mariadb-install-db --defaults-file=/node/my.cnf --skip-test-db --extra-file=app.sql
