#!/bin/sh
# portable.sh PACKAGE SUITE [python] [c++]: the .tar.gz or the .deb works for an ordinary user of a bare Debian, without a library
# from it. With `python` it goes on with that Debian's Python and Redis, and with `c++` with conda-forge's compiler.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/install/bare_root.sh
. "$FAULTLINE_SOURCE_DIR/tests/install/bare_root.sh"
needs objdump

make_root "$2"
case $1 in
  *.deb)
    cp "$1" "$root/opt/faultline.deb"
    exits 0 in_root root 'dpkg --install /opt/faultline.deb'
    prefix=$root/usr
    ln -s ../usr "$root/opt/faultline"
    ;;
  *)
    prefix="$root/opt/with space"
    mkdir "$prefix"
    ln -s "with space" "$root/opt/faultline"
    tar -xzf "$1" -C "$prefix" --strip-components 1
    ;;
esac
cp -R "$FAULTLINE_SOURCE_DIR/tests/released/e59751d8" "$root/opt/stored"
cp -R "$FAULTLINE_SOURCE_DIR/tests/labs" "$root/opt/solutions"
files=/opt/faultline/share/faultline

# user CODE LINE
user() { exits "$1" in_root nobody "export PATH=/opt/tools/bin:/opt/faultline/bin:\$PATH XDG_CACHE_HOME=/work/cache; $2"; }

# No Debian with glibc 2.28 can be had any more, so the versions of the symbols have to show it.
newest=$(find "$prefix/bin/simulate" "$prefix/lib/faultline" -type f \( -name '*.so*' -o -name simulate -o -name faultline-machine \) \
  -exec objdump -T {} + | grep -o 'GLIBC_[0-9][0-9.]*' | sort -u -V | tail -n 1)
printf '%s\nGLIBC_2.28\n' "${newest:?no symbols}" | sort -C -V || fail "the package needs $newest"
grep -q libstdcxx "$prefix/share/doc/faultline/bundled/packages.tsv" || fail "the bundled libraries are not listed"
no_match -r -l -F "$FAULTLINE_SOURCE_DIR/build" "$prefix/bin" "$prefix/lib" "$prefix/include" "$prefix/share" || fail "these files name the folder of the build"

user 0 'simulate run raft/partition --seed 7'
says out 'digest 46d7276974eed871'
user 0 'simulate schema && simulate sweep raft/partition --seeds 1..4 --jobs 2'
user 0 'simulate view raft/partition --seed 7 --screenshot run.png && test -s run.png'
user 0 "simulate run $files/scenarios/manifests/web.yaml && simulate import /opt/stored/inputs/traces.pb.gz --out model.json"
user 1 'simulate replay /opt/stored/program-bundles/image.json --allow /bin/sh'
says out confirmed
user 0 'simulate test /opt/stored/inputs/real-compose.yaml --seeds 1..2'
user 0 'simulate lab start what-can-go-wrong && cd what-can-go-wrong && cp /opt/solutions/what-can-go-wrong/*.json . && simulate lab check'

with_python() {
  install_in_root python3 redis-server python3-redis
  user 1 "simulate run $files/examples/servers/redis/power-loss.json --allow /bin/sh"
  says out 'violation of servers.set-full'
  user 0 "simulate maelstrom test -w broadcast --bin $files/examples/maelstrom/broadcast.py --node-count 2 --time-limit 2"
  says out 'of virtual time'
  user 1 'simulate lab start ask-twice in-python --language python && cd in-python && simulate lab check'
  says out 'not yet'
}

with_compiler() {
  give_micromamba
  exits 0 in_root root 'micromamba create --yes --root-prefix /opt/mamba --prefix /opt/tools --channel conda-forge gxx=16 cmake=4.4 ninja'
  user 0 'simulate lab start ask-twice && cd ask-twice && cp /opt/solutions/ask-twice/bank.hpp . && simulate lab check'
  user 0 'cd ask-twice && build/lab view 2-twice.json --screenshot run.png'
  user 1 "g++ -std=c++23 -shared -fPIC -I /opt/faultline/include/faultline $files/examples/protocol/lock.cpp -o lock.so
          simulate run $files/examples/protocol/lock.json --load lock.so"
  says out 'both hold the lock'
  user 0 "simulate cc $files/examples/mpi/ring.c -o ring && simulate mpirun -n 4 ./ring"
}

case " $* " in *' python '*) with_python ;; esac
case " $* " in *' c++ '*) with_compiler ;; esac
echo "the package works on Debian $2, with $(in_root nobody 'getconf GNU_LIBC_VERSION')"
