# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
# The others join the second node by a transfer of its state, and so does the first after its kill.
programs='mariadbd mariadb rsync /usr/lib/galera/libgalera_smm.so' nodes=3 start=40
install() {
  cat >my.cnf <<END
[mariadbd]
datadir=/node/data
socket=/tmp/mariadb.sock
binlog_format=ROW
innodb_log_file_size=8M
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options=gcache.size=8M
wsrep_cluster_address=gcomm://n1,n2,n3
END
  cat >user.sql <<END
flush privileges;
create user app@'%', app@localhost;
grant all on *.* to app@'%', app@localhost;
END
  mariadb-install-db --defaults-file=/node/my.cnf --wsrep-on=OFF --skip-test-db --extra-file=user.sql
}
serve() {
  if [ "$NODE" = n2 ]; then set -- --wsrep-new-cluster; fi
  exec mariadbd --defaults-file=/node/my.cnf "$@"
}
request() { mariadb --no-defaults -h "$1" -u app -e 'create database if not exists d; create table if not exists d.t (n serial); insert into d.t values ()'; }
