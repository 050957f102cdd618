# shellcheck shell=sh disable=SC2154 # script.sh sets $scratch
# Root folders of Debian with nothing but its essential packages. Read this file with `.`, after script.sh.
[ "$(id -u)" -eq 0 ] || skip "a bare root folder needs root"
needs debootstrap unshare pivot_root
chmod 755 "$scratch"

# make_root SUITE: sets $root. The untouched folder is kept in the cache, for a week.
make_root() {
  kept=${XDG_CACHE_HOME:-$HOME/.cache}/faultline/roots/$1.tar
  root=$scratch/$1
  mkdir -p "$root" "$(dirname "$kept")"
  if [ -n "$(find "$kept" -mtime -7 2>/dev/null)" ]; then
    tar -xf "$kept" -C "$root"
  else
    exits 0 debootstrap --variant=minbase "$1" "$root"
    rm -f "$root"/var/cache/apt/archives/*.deb
    tar -cf "$kept.new" -C "$root" .
    mv "$kept.new" "$kept"
  fi
  cp /etc/hosts /etc/resolv.conf "$root/etc/"
}

# in_root USER LINE: runs a shell command in /work. Not by chroot, in which Linux refuses user namespaces.
# $shared may name a folder of this machine, which is /shared there. ccache tells compilations apart by LANG.
in_root() {
  mkdir -p "$root/work" "$root/.old" "$root/shared"
  chown "$1" "$root/work"
  # shellcheck disable=SC2016 # the inner shell expands them
  unshare --mount --pid --fork --kill-child sh -e -c '
    mount --bind "$0" "$0"
    mount -t proc proc "$0/proc"
    mount --rbind /dev "$0/dev"
    [ -z "$3" ] || mount --bind "$3" "$0/shared"
    cd "$0"
    pivot_root . .old
    hash -r
    umount -l /.old
    cd /work
    setpriv --reuid "$1" --regid nogroup --clear-groups env -i HOME=/nonexistent LANG="${LANG:-C}" PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin \
      sh -e -c "$2"' "$root" "$1" "$2" "${shared:-}"
}

install_in_root() { # PACKAGE...
  exits 0 in_root root "apt-get -q update && DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends $*"
}

give_micromamba() {
  needs micromamba
  mkdir -p "$root/etc/ssl/certs"
  cp "$(command -v micromamba)" "$root/usr/local/bin/"
  cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"
}
