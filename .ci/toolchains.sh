# shellcheck shell=bash disable=SC2154 # run, gates.sh and setup.sh set the variables
# The gates of other compilers, libraries and systems than this machine's.

# conda_tools FOLDER PACKAGE...: the newest of each.
conda_tools() {
  local folder=$1
  shift
  needs micromamba
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge "$@"
}

# The tests hold the digests of the releases. In a checkout of its own, since the toolchain belongs to build/release.
newest_tools() {
  local copy=${TMPDIR:-/tmp}/faultline-newest
  needs micromamba
  rm -rf "$copy"
  mkdir "$copy"
  known_files | tar --null -T - -cf - | tar -xf - -C "$copy"
  cd "$copy" || return
  sed -i -E '/sysroot|libarchive/! s/=[0-9.]+//' environment.yml
  export FAULTLINE_TOOLCHAIN=conda
  ./faultline demo
  micromamba list --prefix build/conda | grep -E '^ *(gxx|cmake|fmt|cli11|catch2|imgui) '
  grep -q -x -- "-- The viewer's window: ON" build/logs/configure.log
  ./faultline test
  rm -rf "$copy"
}

# conda-forge's libfmt is made for libstdc++, so only its headers serve. This build also has none of the optional libraries.
with_libcxx() {
  local tools=$PWD/build/libcxx-tools
  conda_tools "$tools" clangxx libcxx-devel cmake ninja fmt cli11 nlohmann_json zlib zstd elfutils libseccomp
  export PATH=$tools/bin:$PATH
  rm -rf build/libcxx
  cmake -B build/libcxx --preset clang -DBUILD_TESTING=OFF -DCMAKE_CXX_FLAGS='-stdlib=libc++ -DFMT_HEADER_ONLY' \
    -DCMAKE_PREFIX_PATH="$tools" -DCMAKE_IGNORE_PREFIX_PATH='/usr/local;/usr;/' -DCMAKE_DISABLE_FIND_PACKAGE_PkgConfig=ON \
    -DFAULTLINE_WITHOUT='protozero;yaml;archive;crypto;expat'
  cmake --build build/libcxx -j "$(nproc)" --target demo
  ldd build/libcxx/bin/simulate | grep 'libc++\.so'
  build/libcxx/bin/simulate run raft/partition --seed 7 | grep 'digest 202cff4315316a8f'
}

# kernels_of x86_64|arm64: real programs on other kernels and processors, under QEMU.
kernels_of() {
  needs qemu-system-x86_64 qemu-system-aarch64 aarch64-linux-gnu-g++ depmod mke2fs busybox go
  [[ $(id -u) -eq 0 ]] || skip "these machines are made by root"
  sh "$checkout/tests/machines/$1.sh" "$checkout/build/release" "$PWD/build/machines"
}

without_root() {
  FAULTLINE_SOURCE_DIR=$checkout sh "$checkout/tests/install/without_root.sh"
}

# On the oldest and the newest Debian that can be had.
portable_package() {
  local archive
  needs micromamba
  cd "$checkout" || return
  FAULTLINE_TOOLCHAIN=conda ./faultline package tar
  archive=$(ls "$checkout"/build/package/faultline-*.tar.gz)
  ls -l "$archive"
  export FAULTLINE_SOURCE_DIR=$checkout
  SIMULATE=$checkout/build/release/bin/simulate sh tests/install/same_runs.sh build/package
  sh tests/install/portable.sh "$archive" bullseye python
  sh tests/install/portable.sh "$archive" trixie python c++
  sh tests/install/portable.sh "$archive" sid
}

conda_package() {
  conda_tools "$PWD/build/rattler" rattler-build patchelf
  PATH=$PATH:$PWD/build/rattler/bin FAULTLINE_SOURCE_DIR=$checkout sh "$checkout/tests/install/conda_package.sh" rattler-build
}

container() {
  FAULTLINE_SOURCE_DIR=$checkout sh "$checkout/tests/install/container.sh"
}
