#!/bin/sh
# Compiles the playground into build/playground/wasm/out, after it has fetched what that needs into build/playground.
# With --fetch it only fetches. `./faultline playground` calls it.
# Exit 77: something that it needs cannot be had, and stderr says what to install.
set -eu

root=$(cd "$(dirname "$0")/.." && pwd)
place=$root/build/playground
mkdir -p "$place"

lacks() {
  echo "$*" >&2
  exit 77
}

find_emscripten() {
  ! command -v emcmake >/dev/null 2>&1 || return 0
  if [ ! -x "$place/emscripten/bin/emcmake" ]; then
    command -v micromamba >/dev/null 2>&1 ||
      lacks "it needs Emscripten 4: put emcc on the PATH, or install micromamba, with which it is fetched from conda-forge"
    micromamba create --yes --quiet --no-rc --root-prefix "$place/mamba" --prefix "$place/emscripten" -c conda-forge emscripten=4.0.9 ||
      lacks "micromamba could not fetch Emscripten 4.0.9 from conda-forge: put an emcc of version 4 on the PATH"
  fi
  PATH=$place/emscripten/bin:$PATH
}

# own_apt PROGRAM ARGUMENT...: apt with lists of its own. It needs no root, and the system needs no deb-src line.
own_apt() {
  program=$1
  shift
  "$program" -o Dir::Etc::SourceList="$place/apt/sources.list" -o Dir::Etc::SourceParts=- -o Dir::State::Lists="$place/apt/lists" \
    -o Dir::Cache="$place/apt/cache" "$@"
}

# The sources of the system's own archives, without those of updates: the releases of others are the same in both.
list_sources() {
  [ ! -f "$place/apt/listed" ] || return 0
  mkdir -p "$place/apt/lists/partial" "$place/apt/cache"
  # shellcheck disable=SC2016 # apt expands them
  apt-get indextargets --format '$(ORIGIN) $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' |
    awk '$1 ~ /^(Debian|Ubuntu)$/ && $3 !~ /-/ { print "deb-src", $2, $3, $4 }' | sort -u >"$place/apt/sources.list"
  [ -s "$place/apt/sources.list" ] && own_apt apt-get update && touch "$place/apt/listed"
}

# fetch_source PACKAGE: its release, unpacked into sources/PACKAGE.
fetch_source() {
  [ ! -d "$place/sources/$1" ] || return 0
  command -v apt-get >/dev/null 2>&1 && list_sources && (cd "$place/apt" && own_apt apt-get source --download-only --only-source "$1") ||
    lacks "apt could not fetch the sources of $1: run apt-get update, or unpack them into $place/sources/$1"
  mkdir -p "$place/apt/$1" "$place/sources"
  tar -xf "$place/apt/$1"_*.orig.tar.?z -C "$place/apt/$1" --strip-components=1
  mv "$place/apt/$1" "$place/sources/$1"
}

# Packages of headers alone, in a prefix of their own: /usr/include would bring this machine's C library along.
copy_headers() {
  [ ! -d "$place/prefix" ] || return 0
  json=$(find /usr/share /usr/lib -name nlohmann_jsonConfig.cmake 2>/dev/null | head -n 1)
  [ -n "$json" ] && [ -d /usr/include/fmt ] || lacks "it needs the packages nlohmann-json3-dev and libfmt-dev"
  mkdir -p "$place/prefix/include" "$place/prefix/share/cmake"
  cp -r /usr/include/nlohmann /usr/include/fmt "$place/prefix/include/"
  cp -r "$(dirname "$json")" "$place/prefix/share/cmake/nlohmann_json"
}

find_emscripten
fetch_source imgui
fetch_source libzstd
copy_headers
[ "${1:-}" != --fetch ] || exit 0

launcher=''
if command -v ccache >/dev/null 2>&1; then
  launcher="sh;$root/cmake/launch.sh;$root"
  export CCACHE_COMPILERTYPE=clang
fi
[ -f "$place/wasm/build.ninja" ] ||
  emcmake cmake -S "$root/playground" -B "$place/wasm" -G Ninja -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_COMPILER_LAUNCHER="$launcher" \
    -DCMAKE_C_COMPILER_LAUNCHER="$launcher" -Dnlohmann_json_DIR="$place/prefix/share/cmake/nlohmann_json" \
    -DFAULTLINE_SOURCES="$place/sources" -DFAULTLINE_HEADERS="$place/prefix/include"
cmake --build "$place/wasm" -j "${JOBS:-$(nproc)}" --target host
