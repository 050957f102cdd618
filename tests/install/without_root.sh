#!/bin/sh
# The README's two commands work for `nobody`, in a bare Debian without a compiler, with nothing but micromamba.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/install/bare_root.sh
. "$FAULTLINE_SOURCE_DIR/tests/install/bare_root.sh"
needs micromamba

make_root trixie
mkdir -p "$root/work" "$root/etc/ssl/certs"
tar -C "$FAULTLINE_SOURCE_DIR" --exclude ./build --exclude ./.git -cf - . | tar -C "$root/work" -xf -
chown -R nobody "$root/work"
exits 2 in_root nobody './faultline demo'
says err 'lacks: g++, cmake, ninja.* micromamba'

cp "$(command -v micromamba)" "$root/usr/local/bin/"
cp /etc/ssl/certs/ca-certificates.crt "$root/etc/ssl/certs/"
# A copy of this machine's cache saves compiling everything once more. `nobody` must not write the cache itself.
shared=$scratch/ccache
mkdir "$shared"
if command -v ccache >/dev/null; then cp -R "$(ccache --get-config cache_dir)/." "$shared"; fi
chown -R nobody "$shared"
cache='export CCACHE_DIR=/shared CCACHE_MAXSIZE=0'

exits 0 in_root nobody "$cache; ./faultline demo"
says out 'digest 202cff4315316a8f'
status=0
in_root nobody "$cache; ./faultline test" >"$scratch/tests" 2>&1 || status=$?
[ "$status" -eq 0 ] || fail "$(grep -v -i skipped "$scratch/tests" | tail -n 150)"
# So many tests are skipped because this machine has no Python, no server and no data.
echo "as nobody: $(tail -n 1 "$scratch/tests")"
