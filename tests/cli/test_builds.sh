#!/bin/sh
# simulate test with Buildah, in a store of its own. No registry is asked.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 busybox buildah
needs_namespaces
printf '[storage]\ndriver="vfs"\ngraphroot="%s/store"\nrunroot="%s/run"\n' "$scratch" "$scratch" >storage.conf
printf '[[registry]]\nlocation="docker.io"\nblocked=true\n' >registries.conf
export FAULTLINE_ENGINE=buildah BUILDAH_ISOLATION=chroot XDG_CACHE_HOME="$scratch/cache"
export CONTAINERS_STORAGE_CONF="$scratch/storage.conf" CONTAINERS_REGISTRIES_CONF="$scratch/registries.conf"
trap 'chmod -R u+w "$scratch"; rm -rf "$scratch"' EXIT
cases=$FAULTLINE_SOURCE_DIR/tests/servers/compose

tested() { # CODE [OPTION...]
  code=$1
  shift
  exits "$code" "$SIMULATE" test --seeds 1 --jobs 1 --no-traffic "$@"
}

tested 2 "$cases/dockerfile-cmd/compose.yaml"
says err 'python:3.*--pull'

# Of Python, the cases use only `-m http.server PORT`.
# shellcheck disable=SC2016
id=$(python3 -B "$FAULTLINE_SOURCE_DIR/tests/images/pack.py" base.tar --busybox --text '/bin/python3:0:0:755=#!/bin/sh
exec httpd -f -p "$3"')
exits 0 buildah pull oci-archive:base.tar
buildah tag "${id#sha256:}" docker.io/library/python:3 docker.io/library/debian
for name in dockerfile-cmd dockerfile-entrypoint chown shared-volume; do
  tested 0 "$cases/$name/compose.yaml" --out "$name"
  no_match 'local program' out || fail "$name has not run its image"
done
says out 'python:3, from the store'

mkdir app
echo 'INHERITED=two' >.env
echo first >app/version
cat >app/Other <<'END'
FROM debian AS wanted
ARG GIVEN INHERITED UNSET=three
ENV WORDS="$GIVEN $INHERITED $UNSET"
COPY version /
CMD test "$WORDS" = "one two three" && exec sleep 1000
FROM debian
CMD false
END
cat >compose.yaml <<'END'
services:
  worker: {image: "shop:latest"}
  derived: {build: {context: app, dockerfile_inline: "FROM shop\nUSER 7"}, depends_on: [web]}
  web: {image: shop, build: {context: app, dockerfile: Other, target: wanted, args: [GIVEN=one, INHERITED, UNSET]}}
END
tested 0 --dry-run
says out 'to be built from app/Other'
if buildah inspect --type image shop >/dev/null 2>&1; then fail "a dry run has built an image"; fi
tested 0
says out 'worker .* built from app/Other derived .* built from dockerfile_inline'

cp faultline-test/scenario.json before
echo second >app/version
tested 0
[ ! -e faultline-test/scenario-2.json ] || fail "a rebuilt image gives a further scenario"
other_bytes before faultline-test/scenario.json || fail "the scenario has the image of an earlier build"

rm app/version
tested 2
says err 'services.web.build: buildah failed.*version'

# Without a base image, that of an earlier build runs, unless the policy forbids it.
sed -i s/debian/absent/ app/Other
tested 0 --without derived
says out 'shop, from the store; it was not built'
sed -i 's/image: shop,/& pull_policy: build,/' compose.yaml
tested 2 --without derived

echo 'services: {a: &one {build: {context: app, dockerfile_inline: FROM debian}, command: sleep 99}, b: *one}' >compose.yaml
tested 0
[ "$(buildah images | grep -c 'faultline-.*-[ab] ')" -eq 1 ] || fail "equal builds have not run once"

echo 'services: {web: {image: absent, pull_policy: never}}' >compose.yaml
tested 2 --pull
says err 'its pull_policy forbids'
