# shellcheck shell=bash disable=SC2154 # steps.sh sets $logs
# The gates with others' real programs.

# Programs that Debian lacks. Nodes see what is below /opt.
conda_packages=(mongodb temporalio-cli pymongo valkey-server docker-compose actionlint)
conda_prefix=/opt/faultline-servers

install_conda_packages() {
  [[ $(cat "$conda_prefix/.packages" 2>/dev/null) != "${conda_packages[*]}" ]] || return 0
  needs micromamba
  micromamba create --yes --quiet --prefix "$conda_prefix" --override-channels --channel conda-forge "${conda_packages[@]}"
  echo "${conda_packages[*]}" >"$conda_prefix/.packages"
}

gate_servers() {
  install_packages nats-server golang-github-nats-io-go-nats-dev zookeeper python3-kazoo
  use_release
  sh tests/servers/examples.sh 5 redis etcd nats postgres zookeeper own counter
}

gate_other_servers() {
  install_packages nginx-light haproxy nats-server zookeeper rabbitmq-server patroni mariadb-server galera-4 rsync go-dqlite mosquitto \
    mosquitto-clients apache2 caddy prometheus influxdb beanstalkd unbound gunicorn memcached etcd-client python3-etcd python3-pika
  install_conda_packages
  use_release
  CONDA=$conda_prefix sh tests/servers/others.sh
  sh tests/servers/capture.sh amqp
}

gate_applications() {
  # npm comes with Node.js 26, and Debian's package of it would bring an older one.
  # shellcheck disable=SC2046 # names of packages have no spaces
  install_packages $(python3 -B tests/applications/images.py --packages | xargs -n 1 | grep -v -x -e npm -e nodejs)
  use_release
  sh tests/applications/run.sh -- --seeds 1..3
}

gate_proxies() {
  local PATH=$PATH:/usr/sbin
  install_packages nginx-light haproxy
  use_release
  python3 -B tests/proxies/record.py >"$logs/proxies.json"
  python3 -B tests/proxies/compare.py "$SIMULATE" "$logs/proxies.json"
}

gate_conda_programs() {
  install_conda_packages
  FAULTLINE_COMPOSE=$conda_prefix/bin/docker-compose FAULTLINE_ACTIONLINT=$conda_prefix/bin/actionlint \
    ./faultline test -R '^(cli[.]variables_compose|labs[.]classroom)$' | tee "$logs/conda-programs"
  # Other gates may skip these two.
  grep -q -x '2 passed, 0 failed' "$logs/conda-programs"
  "$conda_prefix/bin/actionlint" .github/workflows/ci.yml
}

gate_suites() {
  install_packages libpython3.11-testsuite
  use_release
  rm -rf "$logs/suites"
  mkdir "$logs/suites"
  cd "$logs/suites" || return
  /usr/bin/python3 "$FAULTLINE_SOURCE_DIR/tests/linux/suites/compare.py" "$SIMULATE"
}

install_for_machines() { # PACKAGE...
  [[ $(id -u) -eq 0 ]] || skip "these machines are made by root"
  install_packages kmod e2fsprogs "$@"
}

gate_kernels() {
  install_for_machines qemu-system-x86
  use_release
  sh tests/machines/x86_64.sh build/release build/machines
}

gate_kernels_arm64() {
  install_for_machines qemu-system-arm lld-22 gcc-aarch64-linux-gnu libc6-dev-arm64-cross
  sh tests/machines/arm64.sh build/machines
}
