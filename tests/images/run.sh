#!/bin/sh
# run.sh NAME: the tests of NAME_test.py.
set -eu
# shellcheck source=tests/support/skip.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/skip.sh"
needs python3
case $1 in
  archives) needs zstd xz ;;
  umoci) needs umoci ;;
  scenarios | projects) needs busybox && needs_namespaces ;;
  buildah | podman) needs "$1" docker-registry busybox && needs_namespaces ;;
esac
cd "$FAULTLINE_SOURCE_DIR/tests/images"
case $1 in
  buildah | podman) TESTED_ENGINE=$1 exec python3 -B -m unittest store_test ;;
  *) exec python3 -B -m unittest "$1_test" ;;
esac
