#!/bin/sh
# format.sh [--fix]: the lines of C++ that differ from the base of changes.py are as clang-format wants them. Other lines are left
# alone, so that a later clang-format moves no old code.
set -eu

command -v git-clang-format-22 >/dev/null || { echo "install it with: apt-get install clang-format-22" >&2 && exit 2; }
base=$(python3 .ci/changes.py base)
base=${base%% *}
if [ "${1:-}" = --fix ]; then whole=-i lines=--force; else whole='--dry-run --Werror' lines=--diff; fi
set -- sim protocols tools viz playground tests ':!tests/released/*/*' ':!tests/reported' ':!tests/limits'

# git's diff has no file that was never added.
# shellcheck disable=SC2086 # the options have no spaces
git ls-files -z --others --exclude-standard -- "$@" | { grep -z '[.][ch]pp$' || true; } | xargs -0 -r clang-format-22 $whole
status=0
git diff -z --name-only --diff-filter=d "$base" -- "$@" | { grep -z '[.][ch]pp$' || true; } |
  xargs -0 -r git-clang-format-22 --binary clang-format-22 "$lines" "$base" -- || status=$?
# It also exits with 1, which xargs makes 123, when it has changed a file.
[ "$status" -eq 0 ] || [ "$lines$status" = --force123 ] || { echo "./faultline format makes these changes" && exit 1; }
