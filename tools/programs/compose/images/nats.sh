# shellcheck shell=sh
# The image `nats`.
step=$1
shift
case $step:$1 in
  setup:*) exit 0 ;;
  run:-*) exec nats-server "$@" ;;
esac
exec "$@"
