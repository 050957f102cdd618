# shellcheck shell=sh
# The image `redis`. Its server is built without protected mode, so other hosts need no password.
set -eu
step=$1
shift
if [ ! -e /run/bin/redis-server ]; then
  server=$(command -v redis-server)
  mkdir -p /run/bin
  printf '#!/bin/sh\nexec %s "$@" --protected-mode no\n' "$server" >/run/bin/redis-server
  printf '#!/bin/sh\nexec %s "$@" --sentinel\n' "$server" >/run/bin/redis-sentinel
  chmod +x /run/bin/*
fi
PATH=/run/bin:$PATH
case $step:$1 in
  setup:*) exit 0 ;;
  run:-* | run:*.conf) exec redis-server "$@" ;;
esac
exec "$@"
