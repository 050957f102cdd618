# shellcheck shell=sh disable=SC2154 # ./faultline sets the variables
# A part of ./faultline: finds a compiler and the libraries, and configures the build with them. It takes the first that works:
#   1. this machine's g++ and CMake, if they are new enough, with its libraries. Root gets missing libraries from Debian's packages
#   2. environment.yml, in build/conda

needed_packages='ninja-build catch2 libfmt-dev nlohmann-json3-dev libcli11-dev libzstd-dev libdw-dev libseccomp-dev zlib1g-dev'
# Without one of these the build is slower, or one tool says what it lacks.
optional_packages='libyaml-dev libprotozero-dev libarchive-dev libssl-dev libexpat1-dev libcapstone-dev
  ccache pkg-config libimgui-dev libglfw3-dev libgl-dev libpng-dev libstb-dev fonts-dejavu-core'

toolchain=${FAULTLINE_TOOLCHAIN:-auto}
case $toolchain in
  auto | system | conda) ;;
  *) die "FAULTLINE_TOOLCHAIN is \"$toolchain\", expected auto, system or conda" ;;
esac
environment=$root/build/conda
# In a shell that is set up for them, these are functions, and the variables name the programs.
conda=$(command -v micromamba || command -v "${MAMBA_EXE:-mamba}" || command -v "${CONDA_EXE:-conda}" || true)
ask_for_conda='put micromamba or conda into PATH, and ./faultline gets all from conda-forge (docs/start/install.md)'
options='' # for CMake

# use_build PRESET FOLDER
use_build() {
  preset=$1
  build=$root/build/$2
  # shellcheck disable=SC2034 # ./faultline reads it
  simulate=$build/bin/simulate
}

# ---- The tools

# too_old PROGRAM VERSION: prints what is there and what is needed, unless the program is there in this version or a later one.
too_old() {
  found=$("$1" --version 2>/dev/null | head -n 1 | sed 's/([^)]*)//g' | grep -o -E '[0-9]+(\.[0-9]+)+' | head -n 1)
  printf '%s\n' "$2" "${found:-0}" | sort -C -V || echo "$1 $2 (found ${found:-none})"
}

uses_clang() { case $preset in clang | asan | tsan) true ;; *) false ;; esac; }

lacking_tools() {
  {
    if uses_clang; then too_old clang++-22 22; else too_old g++ 16; fi
    too_old cmake 4.4
  } | paste -s -d ';' | sed 's/;/; /g'
}

# ---- Debian's packages

can_install() { [ "$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; }

# missing PACKAGE...: those that are not installed, on one line. Without dpkg, none.
missing() {
  command -v dpkg-query >/dev/null || return 0
  for package in "$@"; do
    dpkg-query -W -f '${Status}\n' "$package" 2>/dev/null | grep -q '^install ok installed$' || printf '%s ' "$package"
  done | sed 's/ $//'
}

apt() {
  DEBIAN_FRONTEND=noninteractive apt-get -y -q -o Dpkg::Use-Pty=0 -o Acquire::Retries=3 "$@"
}

# install_packages PACKAGE...: ends the script if that is not possible.
install_packages() {
  lacking=$(missing "$@")
  [ -n "$lacking" ] || return 0
  can_install || die "missing packages; install them with: sudo apt-get install $lacking"
  step "update the package lists" apt update
  # shellcheck disable=SC2086
  step "install $lacking" apt install --no-install-recommends $lacking
}

# install_programs PROGRAM...: each has a package of its name.
install_programs() {
  configure # the environment has some
  for program in "$@"; do
    command -v "$program" >/dev/null && continue
    if can_install; then install_packages "$program"; else say "there is no $program here; what needs it is skipped or fails"; fi
  done
}

# An optional package must not keep anything from being built. So each is tried by itself, and only once.
install_optional_packages() {
  # shellcheck disable=SC2086
  lacking=$(missing $optional_packages)
  tried=$logs/optional-packages
  { [ -n "$lacking" ] && [ "$(cat "$tried" 2>/dev/null)" != "$lacking" ]; } || return 0
  if can_install; then
    say "for all tools, the viewer and a faster build: $lacking"
    apt update >"$tried.log" 2>&1 </dev/null || true
    for package in $lacking; do
      apt install --no-install-recommends "$package" >>"$tried.log" 2>&1 </dev/null ||
        say "going on without $package, which cannot be installed"
    done
  else
    say "for all tools, the viewer and a faster build: sudo apt-get install $lacking"
  fi
  # shellcheck disable=SC2086
  missing $optional_packages >"$tried"
}

# Root only installs, and so leaves no build behind that others cannot write.
install_deps() {
  mkdir -p "$logs"
  if can_install && [ "$toolchain" != conda ] && [ -z "$(lacking_tools)" ]; then
    # shellcheck disable=SC2086
    install_packages $needed_packages
    install_optional_packages
  else
    configure
  fi
}

# ---- conda-forge

make_environment() {
  wanted=$root/environment.yml
  if cmp -s "$wanted" "$environment/environment.yml"; then return 0; fi
  [ -n "$conda" ] || die "conda-forge's toolchain needs micromamba or conda in PATH"
  rm -rf "$environment"
  # An account without a home of its own has no other place for the downloads.
  [ -w "${HOME:-}" ] || export HOME="$root/build/home"
  mkdir -p "$HOME" "$root/build"
  # The package of the C library is named after its processor.
  sed "s/sysroot_linux-64/sysroot_linux-$(uname -m | sed 's/x86_64/64/')/" "$wanted" >"$root/build/environment.yml"
  step "make the environment build/conda" "$conda" env create --yes --prefix "$environment" --file "$root/build/environment.yml"
  cp "$wanted" "$environment/environment.yml"
}

uses_environment() { grep -q -x -F "CMAKE_PREFIX_PATH:PATH=$environment" "$build/CMakeCache.txt" 2>/dev/null; }

enter_environment() {
  make_environment
  case $PATH in "$environment/bin":*) ;; *) export PATH="$environment/bin:$PATH" ;; esac
}

advise_on_path() {
  if uses_environment; then say "labs and your own programs need its compiler: export PATH=\"$environment/bin:\$PATH\""; fi
}

# Only the site and the playground need Node.js, so no other command waits for it.
find_node() {
  lacks=$(too_old node 26)
  [ -n "$lacks" ] || return 0
  say "this machine lacks: $lacks"
  { [ "$toolchain" != system ] && [ -n "$conda" ]; } || die "install it, or $ask_for_conda"
  enter_environment
}

# ---- CMake

# Not if another generator made it, or it was made for another place (a copied checkout), without a preset's flags, or with older tools.
configured() {
  [ -f "$build/build.ninja" ] && grep -q -x -F "CMAKE_HOME_DIRECTORY:INTERNAL=$root" "$build/CMakeCache.txt" 2>/dev/null &&
    grep -q '^FAULTLINE_QUICK:BOOL=ON$' "$build/CMakeCache.txt" && grep -q '^FAULTLINE_COMPILER_FITS:' "$build/CMakeCache.txt"
}

# Returns 1 if Ninja or a library is missing, and $lacks says which. Any other failure ends the script.
configure_with_system() {
  lacks=ninja
  command -v ninja >/dev/null || return 1
  install_optional_packages
  rm -rf "$build"
  if logged configure "$logs/configure.log" cmake -S "$root" -B "$build" --preset "$preset"; then return 0; fi
  lacks=$(sed -n '/^  Faultline needs what/,/^Call Stack/s/^    //p' "$logs/configure.log" | paste -s -d ';' | sed 's/;/; /g')
  [ -z "$lacks" ] || return 1
  say "configure failed; the end of $logs/configure.log:"
  tail -n 30 "$logs/configure.log" >&2
  exit 1
}

configure_with_apt() {
  # shellcheck disable=SC2086
  { can_install && [ -n "$(missing $needed_packages)" ]; } || return 1
  # shellcheck disable=SC2086
  (install_packages $needed_packages) && configure_with_system
}

# The system's libraries are not for this compiler. The exception is MPI, which has to be that of the system's mpirun.
configure_with_conda() {
  ! uses_clang || die "the preset $preset needs clang++-22, which environment.yml does not have"
  enter_environment
  # conda-forge's compiler cannot read /usr/include, but protozero has only headers.
  [ ! -d /usr/include/protozero ] || cp -R /usr/include/protozero "$environment/include/"
  rm -rf "$build"
  # shellcheck disable=SC2086
  step "configure" env -u CXXFLAGS -u LDFLAGS -u CMAKE_PREFIX_PATH cmake -S "$root" -B "$build" --preset "$preset" $options \
    -DCMAKE_PREFIX_PATH:PATH="$environment" -DCMAKE_IGNORE_PREFIX_PATH='/usr/local;/usr;/' -DCMAKE_DISABLE_FIND_PACKAGE_PkgConfig=ON \
    -DMPI_CXX_COMPILER="$(command -v mpicxx || true)" -DCMAKE_EXE_LINKER_FLAGS=-Wl,--allow-shlib-undefined
}

configure() {
  mkdir -p "$logs" || die "the build needs to write $root/build"
  if configured && uses_environment && [ "$toolchain" != system ]; then
    enter_environment
    return 0
  fi
  if configured && ! uses_environment && [ "$toolchain" != conda ]; then
    install_optional_packages
    return 0
  fi
  if [ "$toolchain" != conda ]; then
    lacks=$(lacking_tools)
    remedy='install that'
    if [ -z "$lacks" ]; then
      if configure_with_system || configure_with_apt; then return 0; fi
      ! command -v apt-get >/dev/null || remedy="run as root: apt-get install $needed_packages"
    fi
    say "this machine lacks: $lacks"
    [ "$toolchain" != system ] || die "$remedy; or unset FAULTLINE_TOOLCHAIN, which rules conda-forge out"
    [ -n "$conda" ] || die "$remedy; or $ask_for_conda"
  fi
  configure_with_conda
}
