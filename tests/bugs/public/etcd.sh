#!/bin/sh
# etcd.sh static: runs a member of a cluster of all nodes.
# etcd.sh join|growing: the setup and the command of a cluster that s-1 founds, and that s-2 joins once it has data.
set -eu

serve() { # MEMBERS [OPTION...]
  cluster=
  for member in $1; do cluster=${cluster:+$cluster,}$member=http://$member:2380; done
  shift
  exec etcd --name "$NODE" --data-dir data --initial-cluster "$cluster" \
    --listen-peer-urls "http://$ADDRESS:2380" --initial-advertise-peer-urls "http://$NODE:2380" \
    --listen-client-urls "http://$ADDRESS:2379" --advertise-client-urls "http://$NODE:2379" "$@"
}

case $1:$NODE in
  static:*) serve "$NODES" --snapshot-count 100 ;;
  growing:s-1) serve s-1 --snapshot-count 100 ;;
  growing:s-2) serve "$NODES" --snapshot-count 100 --initial-cluster-state existing ;;
  join:s-2) until SERVER=s-1 /usr/bin/python3 etcd.py join; do sleep 1; done ;;
esac
