# rattler-build build --recipe packaging/conda --channel conda-forge --output-dir build/conda-package
package:
  name: faultline
  version: 0.5.0

source:
  path: ../..

build:
  number: 0
  skip: not linux64
  script:
    # The presets' flags: the engine gets -O2, and the rest compiles faster.
    - cmake -S . -B build/recipe -G Ninja $CMAKE_ARGS -DCMAKE_INSTALL_PREFIX="$PREFIX" -DCMAKE_INSTALL_LIBDIR=lib
      -DFAULTLINE_QUICK=ON -DBUILD_TESTING=OFF -DCMAKE_PREFIX_PATH="$PREFIX"
      -DCMAKE_DISABLE_FIND_PACKAGE_MPI=ON -DCMAKE_DISABLE_FIND_PACKAGE_PkgConfig=ON
    - cmake --build build/recipe -j "$CPU_COUNT" --target modules static_libraries manual
    - cmake --install build/recipe --strip

requirements:
  build:
    - ${{ compiler("cxx") }}
    - ${{ stdlib("c") }}
    - cmake >=4.4
    - ninja
  host:
    - cli11
    - elfutils
    - expat
    - fmt
    - glfw
    - imgui
    - libarchive
    - libcapstone
    - libgl-devel
    - libgomp
    - libpng
    - libseccomp
    - nlohmann_json
    - openssl
    - yaml
    - zlib
    - zstd
  run:
    # Programs that link Faultline look for these two.
    - cli11
    - nlohmann_json
    - ${{ pin_compatible("imgui", upper_bound="x.x.x") }}
    - ${{ pin_compatible("libcapstone", upper_bound="x") }}
    - libgomp
    - libseccomp

tests:
  - script:
      - simulate run raft/partition --seed 7 | grep 'digest 46d7276974eed871'
      - simulate sweep raft/partition --seeds 1..4 --jobs 2
      - simulate view raft/partition --seed 7 --screenshot run.png

about:
  summary: A deterministic distributed-systems simulator
  license: Apache-2.0
  license_file: LICENSE
