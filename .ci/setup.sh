# shellcheck shell=bash
# What a landing and the gates need: packages, a compiler, a cache and data.

# Those of the build, of all tests that ctest knows, and of the linters. A gate installs what only it needs.
packages=(ninja-build make ccache catch2 libfmt-dev nlohmann-json3-dev libcli11-dev libzstd-dev libyaml-dev libdw-dev libseccomp-dev
          zlib1g-dev libprotozero-dev libarchive-dev libssl-dev libexpat1-dev libcapstone-dev
          pkg-config libimgui-dev libglfw3-dev libgl-dev libpng-dev libgl1-mesa-dri libstb-dev fonts-dejavu-core
          busybox musl-tools umoci buildah podman docker-registry xz-utils openmpi-bin libopenmpi-dev gfortran
          xvfb xdotool x11-utils imagemagick libxml2-utils python3 golang-go jq zstd zsh fish procps git file patch curl
          etcd-server python3-etcd3 redis-server python3-redis gdb libraft-dev
          postgresql python3-psycopg2 python3-flask python3-pytest tshark python3-grpcio spin
          clang-22 clang-format-22 clang-tidy-22 libc++-22-dev libomp-22-dev libgles-dev shellcheck flake8 mypy)

installed() { # PACKAGE
  [[ $(dpkg-query -W -f '${Status}' "$1" 2>/dev/null) == 'install ok installed' ]]
}

install_packages() { # PACKAGE...
  local package lacking=()
  needs dpkg-query
  for package in "$@"; do installed "$package" || lacking+=("$package"); done
  [[ ${#lacking[@]} -gt 0 ]] || return 0
  if [[ $(id -u) -ne 0 ]]; then
    echo "missing; install with: sudo apt-get install ${lacking[*]}"
    return 1
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get -q -y -o Acquire::Retries=3 update
  apt-get -q -y -o Acquire::Retries=3 install --no-install-recommends "${lacking[@]}"
}

install_tools() {
  install_packages "${packages[@]}"
  ./faultline install-deps
}

# Where ./faultline has taken g++, CMake and Node.js from conda-forge, the other steps take the same.
use_tools() {
  if grep -q -s -x -F "CMAKE_PREFIX_PATH:PATH=$PWD/build/conda" build/release/CMakeCache.txt; then PATH=$PWD/build/conda/bin:$PATH; fi
}

# The flag with which clang takes the C++ library of g++ 16, and not an older one of the distribution.
library_of_gcc() {
  echo "--gcc-install-dir=$(realpath "$(dirname "$(g++ -print-libgcc-file-name)")")"
}

# With ccache's default of 5 GB, the builds of the gates could push each other out. A size that somebody chose stays.
enlarge_ccache() {
  if [[ $(ccache --show-config 2>/dev/null) == *'(default) max_size'* ]]; then export CCACHE_MAXSIZE=20G; fi
}

find_real_data() {
  FAULTLINE_DATA=$(realpath -m "${FAULTLINE_DATA:-../shared/data}")
  export FAULTLINE_DATA
  [[ -d $FAULTLINE_DATA ]] || echo "There is no $FAULTLINE_DATA, so the tests on real data are skipped (docs/project/test-data.md)."
}

# For the scripts of tests/ that a gate runs without ctest.
export FAULTLINE_SOURCE_DIR=$PWD

# Builds all that users get, and sets $SIMULATE.
use_release() {
  ./faultline build
  export SIMULATE=$PWD/build/release/bin/simulate
}
