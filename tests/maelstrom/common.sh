# shellcheck shell=sh
# What the tests of `simulate maelstrom` share. They work in $scratch.
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
cd "$scratch" || exit 1
nodes=$FAULTLINE_SOURCE_DIR/tests/maelstrom
# shellcheck disable=SC2034 # the tests use it
examples=$FAULTLINE_SOURCE_DIR/examples/maelstrom
# A version manager's script in front of Python takes longer than the tests. The distribution's g++ and CMake may be too old, so those
# of the build stay in front.
if [ -x /usr/bin/python3 ]; then
  tools=$(for tool in g++ cmake; do command -v $tool | sed 's,/[^/]*$,:,'; done | tr -d '\n')
  PATH=$tools/usr/bin:$PATH
fi
export GOCACHE="${GOCACHE:-$scratch/go-cache}"

# tested CODE FLAG...: a test, with its results in the folder `t`.
tested() {
  code=$1
  shift
  rm -rf t
  exits "$code" "$SIMULATE" maelstrom test --out t "$@"
}

needs_ptrace() {
  needs_tracing
  tested 0 -w unique-ids --bin "$nodes/shell_node.sh" --node-count 1 --time-limit 0.1 --rate 100
  no_match -e 'runs in real time' -e 'other addresses' out || fail "the system allows tracing, but: $(cat out)"
}

# repeats FLAG...: two tests give the same files, another seed gives others, and a replay agrees.
repeats() {
  tested 0 --seed 2 "$@"
  mv t other
  tested 0 "$@"
  mv t first
  tested 0 "$@"
  diff -r first t >differences || fail "$*: two runs differ: $(head -c 600 differences)"
  other_bytes other/history.edn t/history.edn || fail "$*: two seeds give one run"
  rm -r first other
}

# probes PROGRAM: its ids come from every source of chance.
probes() {
  repeats -w unique-ids --bin "$1" --node-count 2 --time-limit 2 --rate 3 --availability total
  exits 0 "$SIMULATE" replay t/bundle.json --allow "$1"
  says out 'confirmed'
}

# broadcasts PROGRAM: the command of the README.
broadcasts() {
  tested 0 -w broadcast --bin "$1" --node-count 5 --time-limit 20 --rate 10 --nemesis partition
  says out 'stable-latencies median [0-9]* ms'
  grep -q ':process :nemesis' t/history.edn || fail "$1: there was no partition"
}
