#!/bin/sh
# Buildah is the judge of what a container sees: its files, its user, and what that user may do.
# shellcheck disable=SC2016
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs buildah busybox musl-gcc setpriv
needs_namespaces
[ "$(id -u)" -eq 0 ] || skip "the judge needs root, to have several users"
store() { buildah --root "$scratch/store" --runroot "$scratch/run" --storage-driver vfs "$@"; }

musl-gcc -O1 "$FAULTLINE_SOURCE_DIR/tests/servers/rights.c" -o rights
image app.tar '{"Env": ["PATH=/bin", "A.B=c d"], "WorkingDir": "/srv"}' --busybox --copy rights=/bin/rights \
  --copy /lib/ld-musl-x86_64.so.1 --program setpriv=/usr/bin/setpriv --dir /play --text /play/a:5:7:640=old \
  --dir /srv:5:7:2775 --text /srv/of-root=1 --dir /srv/private:7:7:700 --text /srv/private/key:7:7:000=2 --link srv/link=of-root \
  --text "/etc/passwd=root:x:0:0::/root:/bin/sh
app:x:5:6::/home/app:/bin/sh
" --text "/etc/group=root:x:0:
app:x:6:
staff:x:7:other,app
"

# same USER COMMAND
same() {
  container=$(store from -q --pull-never oci-archive:app.tar)
  # Through a file: on a busy machine, Buildah drops the last lines that a container prints.
  install -m 666 /dev/null judged
  store run --isolation chroot --user "$1" --volume "$scratch/judged:/.judged" "$container" /bin/sh -c "exec >>/.judged 2>&1; $2" >err 2>&1 ||
    fail "Buildah: $(tail err judged)"
  scenario 1 "\"image\": \"app.tar\", \"user\": \"$1\", \"cmd\": [\"/bin/sh\", \"-c\", \"$2\"], \"on_exit\": \"done\"" '"duration": "1min"'
  ran 0
  [ -s log ] || fail "nothing was printed"
  diff judged log >differences || fail "as $1, a node (>) differs from Buildah (<): $(head -n 20 differences)"
}

same root "find /bin /lib /srv /play ! -type d | sort | xargs stat -c '%n %f %u:%g %s %Y'; stat -c '%n %f %u:%g %Y' /srv /srv/private"
for user in root app 5 app:staff 1234 5:99; do
  same "$user" "id -u; id -G; pwd; env | grep ^A.B; cat private/key; touch /new new; echo >>of-root; stat -c %u:%g new; true"
done
same root "chown -R app /srv; /usr/bin/setpriv --reuid 5 --regid 6 --clear-groups sh -c 'id; ls private; chown 0 link; touch /x; true'"
same root "rights ${ROUNDS:-300}"
