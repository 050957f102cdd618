# The compiler and the libraries from conda-forge, for a machine that lacks them and for the packages.
# `./faultline` makes this environment in build/conda when it needs it.
name: faultline
channels:
  - conda-forge
  - nodefaults
dependencies:
  - sysroot_linux-64=2.28  # the oldest glibc on which the package runs
  - gxx=16
  - binutils
  - cmake=4.4
  - ninja
  - ccache
  - catch2=3
  - cli11=2
  - fmt=12
  - nlohmann_json=3
  - zlib
  - zstd
  - elfutils
  - libseccomp
  - libcapstone=5
  - expat
  - yaml
  - libarchive=*=lgpl*  # the other build links a library under the GPL
  - openssl=3  # libarchive and Node.js have no build for version 4
  # The viewer.
  - imgui=1.92
  - glfw=3
  - libgl-devel
  - libpng
  # The site and the playground.
  - nodejs=26
  # The tests and the packages.
  - jq
  - patchelf
