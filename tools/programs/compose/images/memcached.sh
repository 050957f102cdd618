# shellcheck shell=sh
# The image `memcached`.
step=$1
shift
case $step:$1 in
  setup:*) exit 0 ;;
  run:-*) exec memcached "$@" ;;
esac
exec "$@"
