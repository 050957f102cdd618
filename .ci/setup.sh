# shellcheck shell=bash disable=SC2154 # run and gates.sh set the variables
# What the gates need: packages, a cache, a checkout and data.
packages=(g++ cmake ninja-build make ccache catch2 libfmt-dev nlohmann-json3-dev libcli11-dev libzstd-dev libyaml-dev libdw-dev libseccomp-dev
          zlib1g-dev libprotozero-dev libarchive-dev libssl-dev libexpat1-dev libcapstone-dev busybox musl-tools umoci buildah podman docker-registry xz-utils
          clang clang-format-14 clang-tidy-14 libclang-rt-dev libomp-dev openmpi-bin libopenmpi-dev gfortran python3-clang
          pkg-config libimgui-dev libglfw3-dev libgl-dev libpng-dev libgl1-mesa-dri libstb-dev fonts-dejavu-core xvfb xdotool x11-utils imagemagick
          libxml2-utils shellcheck nodejs npm python3 flake8 mypy golang-go jq zstd zsh fish procps git dpkg-dev file lintian
          etcd-server python3-etcd3 redis-server python3-redis valgrind gdb libraft-dev
          postgresql python3-psycopg2 python3-flask python3-pytest patch tshark python3-grpcio spin)
packages_of_full_tier=(g++-aarch64-linux-gnu g++-s390x-linux-gnu qemu-user-static nginx-light haproxy chromium
                       qemu-system-x86 qemu-system-arm kmod e2fsprogs
                       nats-server golang-github-nats-io-go-nats-dev zookeeper python3-kazoo
                       libpython3.11-testsuite rabbitmq-server patroni mariadb-server galera-4 rsync go-dqlite mosquitto
                       mosquitto-clients apache2 caddy prometheus influxdb beanstalkd unbound gunicorn memcached etcd-client
                       python3-etcd debootstrap debian-archive-keyring
                       golang-github-rabbitmq-amqp091-go-dev libpostgresql-jdbc-java python3-celery python3-pika)
# Programs that Debian lacks. Nodes see what is below /opt.
conda_packages=(mongodb temporalio-cli pymongo valkey-server docker-compose actionlint)
conda_prefix=/opt/faultline-servers

installed() { # PACKAGE
  # A Node.js from elsewhere conflicts with Debian's.
  if [[ $1 == nodejs || $1 == npm ]] && command -v npm >/dev/null; then return 0; fi
  [[ $(dpkg-query -W -f '${Status}' "$1" 2>/dev/null) == 'install ok installed' ]]
}

install_packages() {
  local package lacking=()
  needs dpkg-query
  [[ -z $full ]] || packages+=("${packages_of_full_tier[@]}")
  for package in "${packages[@]}"; do installed "$package" || lacking+=("$package"); done
  if [[ ${#lacking[@]} -eq 0 ]]; then
    echo "every package is there"
    return 0
  fi
  if [[ $(id -u) -ne 0 ]]; then
    echo "missing; install with: sudo apt-get install ${lacking[*]}"
    return 1
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get -q -y -o Acquire::Retries=3 update
  apt-get -q -y -o Acquire::Retries=3 install --no-install-recommends "${lacking[@]}"
}

install_conda_packages() {
  [[ $(cat "$conda_prefix/.packages" 2>/dev/null) != "${conda_packages[*]}" ]] || return 0
  needs micromamba
  micromamba create --yes --quiet --prefix "$conda_prefix" --override-channels --channel conda-forge "${conda_packages[@]}"
  echo "${conda_packages[*]}" >"$conda_prefix/.packages"
}

# With ccache's default of 5 GB, the builds of the full tier could push each other out. A size that somebody chose stays.
enlarge_ccache() {
  if [[ $(ccache --show-config 2>/dev/null) == *'(default) max_size'* ]]; then export CCACHE_MAXSIZE=20G; fi
}

# The files that git knows, so that one nobody added is missed; all, if this is no repository.
known_files() {
  git ls-files -z 2>/dev/null || find . \( -path ./build -o -path ./.git \) -prune -o -type f -print0
}

# choose_checkout [WORD...]: sets $checkout, where the product is built and tested. For a whole tier it is a copy with nothing beside it,
# as everybody's is.
choose_checkout() {
  checkout=$PWD
  [[ $# -eq 0 ]] || return 0
  # Always the same folder, if it is free: ccache then knows the programs of the labs, whose headers are in it.
  checkout=${TMPDIR:-/tmp}/faultline-ci
  mkdir "$checkout" 2>/dev/null || checkout=$(mktemp -d)
  temporary+=("$checkout")
  known_files | tar --null -T - -cf - | tar -xf - -C "$checkout"
}

# The tests in the copy would not find the folder by themselves.
find_real_data() {
  FAULTLINE_DATA=$(realpath -m "${FAULTLINE_DATA:-../shared/data}")
  export FAULTLINE_DATA
  [[ -d $FAULTLINE_DATA ]] || echo "There is no $FAULTLINE_DATA, so the tests on real data are skipped (docs/project/test-data.md)."
}
