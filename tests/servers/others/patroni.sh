# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
# A primary and a replica. The second node also has their etcd.
programs='patroni etcd psql pg_config' nodes=2 start=20
install() {
  cat >patroni.yml <<END
scope: cluster
name: $NODE
etcd3: {host: "n2:2379"}
restapi: {listen: "0.0.0.0:8008", connect_address: "$NODE:8008"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 2, retry_timeout: 5}
  pg_hba: [local all all trust, host all all all trust, host replication all all trust]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $NODE:5432
  data_dir: /node/data
  bin_dir: $(pg_config --bindir)
  parameters: {unix_socket_directories: /tmp}
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
END
}
serve() {
  if [ "$NODE" = n2 ]; then etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://n2:2379 & fi
  exec patroni patroni.yml
}
request() { curl -sSf "http://$1:8008/health" && psql -h "$1" -U postgres -c 'select 1'; }
