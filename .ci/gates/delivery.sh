# shellcheck shell=bash
# The gates of the ways in which Faultline reaches its users.

install_for_bare_roots() {
  install_packages debootstrap debian-archive-keyring "$@"
  needs micromamba
}

# The build is not tuned, unless FAULTLINE_PRESET asks for it: the gate `tuned` checks that part.
gate_package() {
  install_for_bare_roots lintian
  rm -rf build/package
  FAULTLINE_PRESET=${FAULTLINE_PRESET:-release} ./faultline package
  ls -l build/package
  sh tests/install/package.sh build/package
  sh tests/install/portable.sh build/package/faultline-*.tar.gz bullseye python
  sh tests/install/portable.sh build/package/faultline_*.deb bookworm c++
  sh tests/install/portable.sh build/package/faultline-*.tar.gz sid
}

gate_without_root() {
  install_for_bare_roots
  sh tests/install/without_root.sh
}

gate_dockerfile() {
  install_for_bare_roots
  sh tests/install/container.sh
}

gate_conda_package() {
  needs micromamba
  micromamba create --yes --quiet --prefix "$PWD/build/rattler" --override-channels --channel conda-forge rattler-build patchelf
  PATH=$PATH:$PWD/build/rattler/bin sh tests/install/conda_package.sh rattler-build
}

gate_fetch_content() {
  use_release
  sh tests/install/fetched.sh
}

gate_playground() {
  install_packages chromium
  use_release
  ./faultline playground --build
  node tests/playground/playground.mjs
}

# Dead links, histories that no longer fit their model and mutants that no run shows any more end the build of the web site.
gate_site() {
  ./faultline site --build
}
