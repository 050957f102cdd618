# shellcheck shell=sh disable=SC2154 # the gate sets $work and $source
# Machines under QEMU, made of Debian's packages. They have neither KVM nor a network device. All files are kept below $work.

# shellcheck source=tests/support/debian.sh
. "$source/tests/support/debian.sh"

# A g++ from outside Debian builds programs that do not start with Debian's C++ library.
copy_libraries_of_compiler() { # FOLDER
  for library in libstdc++.so.6 libgcc_s.so.1 libgomp.so.1; do
    cp --remove-destination "$(g++ -print-file-name=$library)" "$1"
  done
}

# make_root ARCHITECTURE PACKAGE...: the folder $work/root-ARCHITECTURE, and a disk with the same files.
make_root() {
  architecture=$1 root=$work/root-$1
  shift
  contents="$* $(g++ -dumpfullversion)"
  [ "$(cat "$root.packages" 2>/dev/null)" != "$contents" ] || return 0
  rm -f "$root.disk"
  unpack_packages "$architecture" "$root" base-files dash bash coreutils grep sed mawk diffutils findutils util-linux mount tar jq \
    libgomp1 libfmt9 libzstd1 libyaml-0-2 libdw1 libseccomp2 libarchive13 libssl3 "$@"
  [ "$architecture" != amd64 ] || copy_libraries_of_compiler "$root/usr/lib/x86_64-linux-gnu"
  mkdir -p "$root/job" "$root/opt"
  ln -s mawk "$root/usr/bin/awk"
  echo 'root:x:0:0:root:/root:/bin/sh' >"$root/etc/passwd"
  echo '127.0.0.1 localhost' >"$root/etc/hosts"
  # Without its bytecode, each start of Python would compile what it imports.
  python3 -m compileall -q -s "$root" -p / "$root/usr/lib/python3.11" "$root/usr/lib/python3" >/dev/null 2>&1 || true
  mke2fs -q -t ext4 -d "$root" "$root.disk" 4G >/dev/null
  echo "$contents" >"$root.packages"
}

# make_kernel ARCHITECTURE METAPACKAGE: its vmlinuz and an initrd, in $work/METAPACKAGE.
make_kernel() (
  kernel=$work/$2
  [ ! -f "$kernel/initrd" ] || return 0
  rm -rf "$kernel"
  package=$(debian "$1" apt-cache depends "$2" | sed -n 's/^ *Depends: \(linux-image-.*\)/\1/p')
  version=${package#linux-image-}
  download "$1" "$kernel/package" "$package"
  download "$1" "$kernel/early" busybox-static
  [ -d "$kernel/package/lib" ] || ln -s usr/lib "$kernel/package/lib"
  depmod -b "$kernel/package" "$version"
  mkdir "$kernel/early/dev" "$kernel/early/root"
  printf '#!/bin/busybox sh\n' >"$kernel/early/init"
  modprobe -d "$kernel/package" -S "$version" -a --show-depends virtio_pci virtio_blk crc32c_generic ext4 overlay |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
    xz -dcf "$module" >"$kernel/early/$(basename "$module" .xz)"
    echo "busybox insmod /$(basename "$module" .xz) 2>/dev/null" >>"$kernel/early/init"
  done
  cat >>"$kernel/early/init" <<'END'
busybox mount -t devtmpfs dev /dev
busybox mount -t ext4 /dev/vda /root
busybox mount -t devtmpfs dev /root/dev
exec busybox switch_root /root /bin/sh -c 'tar -xf /dev/vdb -C / && sh /job/start.sh; echo o >/proc/sysrq-trigger; sleep 99'
END
  chmod +x "$kernel/early/init"
  mv "$kernel/package/boot/vmlinuz-$version" "$kernel/vmlinuz"
  (cd "$kernel/early" && find . | busybox cpio -o -H newc 2>/dev/null) >"$kernel/initrd.new"
  rm -rf "$kernel/package" "$kernel/early"
  mv "$kernel/initrd.new" "$kernel/initrd"
)

# make_job BUILD: a new folder $job, whose files a machine gets. It has the programs of that build, and our tests and examples.
make_job() {
  job=$work/job
  rm -rf "$job"
  mkdir -p "$job/job" "$job/opt/faultline/bin" "$job/opt/faultline/lib" "$job/opt/faultline/share/faultline" "$job/opt/source/tests"
  cp "$1/bin/simulate" "$job/opt/faultline/bin"
  cp -R "$1/lib/faultline" "$job/opt/faultline/lib"
  cp -R "$source/labs" "$job/opt/faultline/share/faultline"
  cp -R "$source/examples" "$source/labs" "$job/opt/source"
  for folder in support servers linux machines images labs; do cp -R "$source/tests/$folder" "$job/opt/source/tests"; done
  cat >"$job/job/start.sh" <<'END'
export PATH=/usr/bin:/usr/sbin:/opt/faultline/bin HOME=/root FAULTLINE_ENGINE=none
export SIMULATE=/opt/faultline/bin/simulate FAULTLINE_SOURCE_DIR=/opt/source
[ -d /proc/self ] || mount -t proc proc /proc
[ -d /dev/pts ] || { mkdir /dev/pts /dev/shm && mount -t devpts pts /dev/pts && mount -t tmpfs shm /dev/shm && ln -s /proc/self/fd /dev/fd; }
ulimit -n 20000
cd /job
{ uname -r -m && sh -eu ./script.sh && echo 'the job has passed'; } 2>&1 </dev/null | cat
END
}

# boot ARCHITECTURE METAPACKAGE CPU SCRIPT: runs these lines of sh in /job, and fails if they do.
# The clock counts instructions. By real time, a node's watchdog would take the slow emulation for an endless loop.
boot() {
  make_kernel "$1" "$2"
  echo "$4" >"$job/job/script.sh"
  files=$(mktemp -p "$work") log=$work/$2-$3.log
  tar -cf "$files" -C "$job" job opt
  case $1 in
    amd64) machine='qemu-system-x86_64 -M q35' console=ttyS0 ;;
    arm64) machine='qemu-system-aarch64 -M virt' console=ttyAMA0 ;;
  esac
  echo "== $2 on $3"
  # shellcheck disable=SC2086 # its words
  timeout 3600 $machine -accel tcg -icount shift=0,sleep=off -cpu "$3" -m 4G -nodefaults -nic none -display none -serial stdio \
    -no-reboot -snapshot -drive "if=virtio,format=raw,file=$work/root-$1.disk" -drive "if=virtio,format=raw,file=$files" \
    -kernel "$work/$2/vmlinuz" -initrd "$work/$2/initrd" \
    -append "console=$console loglevel=0 panic=-1 mitigations=off cryptomgr.notests" </dev/null 2>&1 |
    grep --line-buffered -v "TCG doesn't support" | stdbuf -oL tr -d '\r' | tee "$log"
  rm "$files"
  grep -q -x 'the job has passed' "$log"
}
