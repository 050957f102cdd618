# shellcheck shell=sh disable=SC2154 # the caller sets $work
# Debian's packages of any architecture, unpacked into folders below $work. Read this file with `.`.

# debian ARCHITECTURE PROGRAM ARGUMENT...: apt-get or apt-cache with this machine's sources, and a state of its own.
debian() {
  state=$work/apt-$1
  if [ ! -f "$state/config" ]; then
    mkdir -p "$state/lists/partial" "$state/cache/archives/partial"
    : >"$state/status"
    apt-get indextargets --format '$(ORIGIN) $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' |
      sed -n 's/^Debian /deb /p' | sort -u >"$state/sources.list"
    cat >"$state/config.new" <<END
APT { Architecture "$1"; Sandbox::User "root"; };
Dir { State "$state"; State::status "$state/status"; Cache "$state/cache"; Cache::pkgcache "pkgcache.bin"; };
Dir::Etc { SourceList "$state/sources.list"; SourceParts "-"; };
#clear APT::Architectures;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
END
    apt-get -c "$state/config.new" -qq update
    mv "$state/config.new" "$state/config"
  fi
  program=$2
  shift 2
  "$program" -c "$state/config" "$@"
}

# extract ARCHITECTURE FOLDER: the packages that were downloaded. None of their scripts runs.
extract() {
  for package in "$work/apt-$1"/cache/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$2"
    rm "$package"
  done
}

# download ARCHITECTURE FOLDER PACKAGE: without its dependencies.
download() {
  debian "$1" true
  mkdir -p "$2"
  (cd "$work/apt-$1/cache/archives" && debian "$1" apt-get -qq download "$3")
  extract "$1" "$2"
}

# unpack_packages ARCHITECTURE FOLDER PACKAGE...: a new root folder with these and all that they need.
unpack_packages() {
  rm -rf "$2"
  for folder in bin sbin lib lib64; do
    mkdir -p "$2/usr/$folder"
    ln -s "usr/$folder" "$2/$folder"
  done
  of=$1 into=$2
  shift 2
  debian "$of" apt-get -qq -y install --download-only --no-install-recommends "$@"
  extract "$of" "$into"
}

# cross_compiler PROCESSOR ROOT LIBCXX: prints a toolchain file for clang, with the C library and that version of libc++ in ROOT.
# g++ 16 for another processor is in no package of Debian 12.
cross_compiler() {
  cat <<END
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR $1)
set(CMAKE_SYSROOT "$2")
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_CXX_COMPILER_TARGET $1-linux-gnu)
set(CMAKE_CXX_FLAGS_INIT "-nostdinc++ -isystem $2/usr/lib/llvm-$3/include/c++/v1")
foreach(kind IN ITEMS EXE SHARED MODULE)
  set(CMAKE_\${kind}_LINKER_FLAGS_INIT "-fuse-ld=lld -stdlib=libc++ -L$2/usr/lib/$1-linux-gnu -L$2/usr/lib/llvm-$3/lib -Wno-unused-command-line-argument")
endforeach()
# Debian's shared libc++ is 19. What newer headers call besides comes from their own archive.
set(CMAKE_CXX_STANDARD_LIBRARIES "-Wl,--push-state,--as-needed -lc++ -Wl,--pop-state -l:libc++.a")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
foreach(kind IN ITEMS LIBRARY INCLUDE PACKAGE)
  set(CMAKE_FIND_ROOT_PATH_MODE_\${kind} ONLY)
endforeach()
END
}
