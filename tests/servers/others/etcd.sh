# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='etcd etcdctl' nodes=3
serve() {
  exec etcd --name "$NODE" --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$NODE:2379" \
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$NODE:2380" \
    --initial-cluster n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380
}
request() { etcdctl --endpoints "$1:2379" put key value; }
