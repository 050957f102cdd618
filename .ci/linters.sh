# shellcheck shell=bash disable=SC2154 # gates.sh sets the variables
# The gates that read the sources. clang-format is quick, and a fingerprint ignores white space, so it reads all of them.

formatted() {
  needs clang-format-14
  find sim protocols tools viz playground tests -name '*.[ch]pp' ! -path 'tests/re*ed/*' ! -path 'tests/limits/*' >"$logs/format-files"
  xargs clang-format-14 --dry-run --Werror <"$logs/format-files"
  echo "$(wc -l <"$logs/format-files") files are formatted (./faultline format does it)"
}

shell_clean() {
  needs shellcheck python3
  changed shellcheck | xargs -d '\n' -r shellcheck -x -S warning
  record_passed shellcheck
}

python_clean() {
  local files file
  needs python3
  files=$(changed python)
  [[ -z $files ]] || needs flake8 mypy
  local IFS=$'\n'
  for file in $files; do
    flake8 --max-line-length 132 "$file"
    [[ $file == tests/* ]] || mypy --strict --cache-dir build/mypy "$file"
  done
  record_passed python
}

javascript_clean() {
  local files file
  needs python3
  files=$(changed javascript)
  if [[ -n $files ]]; then
    needs_npm
    mkdir -p build/lint
    cp .ci/lint/* build/lint
    npm install --prefix build/lint --engine-strict --no-audit --no-fund --no-package-lock
  fi
  local IFS=$'\n'
  # Each by itself, since scripts of different pages share no names.
  for file in $files; do
    build/lint/node_modules/.bin/eslint --config build/lint/eslint.config.mjs "$file"
    [[ $file != tests/* && $file != .ci/* ]] || continue
    # Of the files that it imports, nothing is asked.
    build/lint/node_modules/.bin/tsc --noEmit --allowJs --checkJs --strict false --skipLibCheck --target esnext --module nodenext \
      --typeRoots build/lint/node_modules/@types --types node "$file" >"$logs/tsc" || true
    if grep -A 3 -E "^(error|$file\()" "$logs/tsc"; then return 1; fi
  done
  record_passed javascript
}

tidy() {
  needs clang++ clang-tidy-14 python3
  changed tidy >"$logs/tidy-files"
  if [[ -s $logs/tidy-files ]]; then
    # Only configured, for its commands. With a fuzzer among the sanitizers, the fuzzers have commands too.
    cmake -S . -B build/tidy -G Ninja -DFAULTLINE_QUICK=ON -DCMAKE_CXX_COMPILER=clang++ \
      -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DFAULTLINE_SANITIZE=fuzzer-no-link
    cmake --build build/tidy --target faultline_stamp
    python3 .ci/tidy_units.py build/tidy <"$logs/tidy-files" >"$logs/tidy-units"
    # The filter has the files that have changed. Findings in the others are not this change's.
    xargs -P "$(nproc)" -n 1 clang-tidy-14 --quiet -p build/tidy/units --config-file=.clang-tidy --extra-arg="-I$PWD" \
      --header-filter='.*' --line-filter="$(cat build/tidy/units/filter.json)" <"$logs/tidy-units" 2>&1 | sed '/warnings\? generated/d'
  fi
  record_passed tidy
}
