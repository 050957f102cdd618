# shellcheck shell=sh
# The image of etcd. It has no entry point: the server reads the variables ETCD_* itself.
step=$1
shift
[ "$step" = setup ] || exec "$@"
