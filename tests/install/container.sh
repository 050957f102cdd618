#!/bin/sh
# Buildah builds the Dockerfile from a checkout as Git makes it on Windows, on a base from debootstrap. Its images work.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"
# shellcheck source=tests/install/bare_root.sh
. "$FAULTLINE_SOURCE_DIR/tests/install/bare_root.sh"
needs buildah git jq ccache micromamba
cd "$scratch"

export BUILDAH_ISOLATION=chroot # it needs no cgroups, so the test also runs in a virtual machine without them
buildah() { command buildah --root "$scratch/store" --runroot "$scratch/run" "$@"; }
trap 'buildah rm --all >/dev/null; umount "$scratch/store/overlay" 2>/dev/null || true; rm -rf "$scratch"' EXIT

make_root bookworm
# Debian's official image has this source too, and clang 22 is only there.
echo 'deb http://deb.debian.org/debian-security bookworm-security main' >>"$root/etc/apt/sources.list"
base=$(buildah from scratch)
exits 0 buildah add "$base" "$root" /
exits 0 buildah add "$base" /usr/local/share/ca-certificates /usr/local/share/ca-certificates # those that this machine trusts
exits 0 buildah commit --rm "$base" localhost/base

# This machine's micromamba, laid out as in its official image.
mamba=$(buildah from scratch)
exits 0 buildah add "$mamba" "$(command -v micromamba)" /bin/micromamba
exits 0 buildah commit --rm "$mamba" localhost/mamba

mkdir origin
tar -C "$FAULTLINE_SOURCE_DIR" --exclude ./build --exclude ./.git -cf - . | tar -C origin -xf -
git -C origin init -q
git -C origin add .
git -C origin -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit -q -m Faultline
git clone -q -c core.autocrlf=true -c core.symlinks=false origin windows
diff -r -q -x .git -x __pycache__ origin windows || fail "a checkout on Windows has other files"
find windows -type f -exec chmod 755 {} + # as Docker for Windows shows them

# This machine's cache saves compiling everything once more.
cache=$(ccache --get-config cache_dir):/root/.cache/ccache
builds() { # TARGET
  exits 0 buildah build --layers --pull-never --build-arg BASE=localhost/base --build-arg MICROMAMBA=localhost/mamba \
    --volume "$cache:O" --target "$1" --tag "localhost/$1" windows
}
builds user
builds ci
buildah images --format '{{.Name}} {{.Size}}' | grep localhost
exits 0 buildah run "$(buildah from --pull-never localhost/ci)" sh -c 'clang-tidy-22 --version && micromamba --version'

user=$(buildah from --pull-never localhost/user)
runs() { exits "$1" buildah run --user nobody --workingdir /tmp "$user" sh -e -c "$2"; }
runs 0 'simulate run raft/partition --seed 7 && simulate view raft/partition --screenshot run.png'
says out 'digest 46d7276974eed871'
runs 1 'simulate lab start ask-twice && cd ask-twice && simulate lab check'
runs 0 'test -x ask-twice/build/lab'
runs 0 'simulate maelstrom test -w broadcast --bin "$FAULTLINE_FILES/examples/maelstrom/broadcast.py" --node-count 2 --time-limit 2'

# What an editor does with .devcontainer.
settings=windows/.devcontainer/devcontainer.json
builds "$(jq -r .build.target $settings)"
develop=$(buildah from --pull-never "localhost/$(jq -r .build.target $settings)")
exits 0 buildah run --volume "$scratch/windows:$(jq -r .workspaceFolder $settings)" --volume "$cache:O" "$develop" \
  sh -c "$(jq -r .postCreateCommand $settings)"
says out 'digest 46d7276974eed871'
