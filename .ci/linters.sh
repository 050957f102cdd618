# shellcheck shell=bash disable=SC2154 # steps.sh sets $logs
# The steps of a landing that only read sources.

# changed CHECK: the files that this linter has to read, each on a line.
changed() {
  python3 .ci/changes.py list "$1" | tee "$logs/changed-$1"
  echo "$(wc -l <"$logs/changed-$1") files differ from $(python3 .ci/changes.py base | sed 's/^\(.\{8\}\)[^ ]*/\1,/')" >&2
}

shell_clean() {
  changed shellcheck | xargs -d '\n' -r -P "$(nproc)" -n 20 shellcheck -x -S warning
}

python_clean() {
  local files file
  files=$(changed python)
  local IFS=$'\n'
  for file in $files; do
    flake8 --max-line-length 132 "$file"
    [[ $file == tests/* ]] || mypy --strict --cache-dir build/mypy "$file"
  done
}

javascript_clean() {
  local files file
  files=$(changed javascript)
  if [[ -n $files ]]; then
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
}

# Only configured, for its commands. With a fuzzer among the sanitizers, the fuzzers have commands too.
configure_for_linters() {
  cmake -S . -B build/tidy -G Ninja -DFAULTLINE_QUICK=ON -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_CXX_FLAGS="$(library_of_gcc)" \
    -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON -DFAULTLINE_SANITIZE=fuzzer-no-link -Wno-author >"$logs/tidy-configure.log" 2>&1 ||
    { tail -n 30 "$logs/tidy-configure.log" && return 1; }
  cmake --build build/tidy --target faultline_stamp
}

tidy() {
  changed tidy >"$logs/tidy-files"
  [[ -s $logs/tidy-files ]] || return 0
  configure_for_linters
  python3 .ci/tidy_units.py build/tidy <"$logs/tidy-files" >"$logs/tidy-units"
  # The filter has the files that have changed. Findings in the others are not this change's.
  xargs -P "$(nproc)" -n 1 clang-tidy-22 --quiet -p build/tidy/units --config-file=.clang-tidy --extra-arg="-I$PWD" \
    --header-filter='.*' --line-filter="$(cat build/tidy/units/filter.json)" <"$logs/tidy-units" 2>&1 | sed '/warnings\? generated/d'
}

# No other build has these sources, so a change of what they call would go unnoticed. Emscripten is left to the gate `playground`:
# they need only one macro of it.
playground_compiles() {
  local place=build/playground-syntax folder
  mkdir -p "$place"
  echo '#define EMSCRIPTEN_KEEPALIVE' >"$place/emscripten.h"
  # The files of a folder together, as the playground's build has them.
  for folder in playground/*/; do
    printf '#include "%s"\n' "$folder"*.cpp >"$place/$(basename "$folder").cpp"
    echo "$place/$(basename "$folder").cpp"
  done | xargs -t -P "$(nproc)" -n 1 clang++-22 -std=c++23 -stdlib=libc++ -fsyntax-only -DFMT_CONSTEVAL= -I . -I build/release/include \
    -I "$place" -isystem /usr/include/imgui
}
