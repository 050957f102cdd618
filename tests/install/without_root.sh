#!/bin/sh
# The demo and a tutorial work for `nobody`, in a bare Debian without a compiler, with nothing but micromamba.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/install/bare_root.sh
. "$FAULTLINE_SOURCE_DIR/tests/install/bare_root.sh"
needs micromamba

make_root trixie
mkdir -p "$root/work"
tar -C "$FAULTLINE_SOURCE_DIR" --exclude ./build --exclude ./.git -cf - . | tar -C "$root/work" -xf -
chown -R nobody "$root/work"
exits 2 in_root nobody './faultline demo'
says err 'lacks: g++ 16 (found none); cmake 4.4 (found none).* micromamba'

give_micromamba
exits 0 in_root nobody './faultline demo'
says out 'digest 46d7276974eed871'
file_has "$root/work/build/logs/configure.log" "The viewer's window: ON"
in_environment='export PATH=/work/build/conda/bin:$PATH'
exits 0 in_root nobody "$in_environment; ctest --test-dir build/release --no-tests=error --output-on-failure -R '^page.docs/start/break-raft'"
# The environment has Catch2 3, and Debian 12 has version 2.
exits 0 in_root nobody "$in_environment; ninja -C build/release test_synod && ctest --test-dir build/release --no-tests=error -L test_synod"
