#!/bin/sh
# A node for .NET that answers from the thread pool runs, and follows the seed.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
needs dotnet
needs_ptrace

# The compiler is called directly: a project would take several times as long, and ask for packages.
export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 TMPDIR="$scratch/tmp"
mkdir tmp
sdk=$(dotnet --list-sdks | sed -n '$s/\(.*\) \[\(.*\)\]/\2\/\1/p')
[ -n "$sdk" ] || skip "no SDK of .NET here"
runtime=$(dotnet --list-runtimes | sed -n 's/Microsoft.NETCore.App \(.*\) \[\(.*\)\]/\2\/\1/p' | tail -n 1)
for library in Private.CoreLib Runtime Console Collections Text.Json Threading; do set -- "$@" "-r:$runtime/System.$library.dll"; done
exits 0 dotnet "$sdk/Roslyn/bincore/csc.dll" -nologo -out:echo.dll "$@" "$nodes/cases/EchoAsync.cs"
printf '{"runtimeOptions": {"framework": {"name": "Microsoft.NETCore.App", "version": "%s"}}}' "${runtime##*/}" >echo.runtimeconfig.json

tested 0 -w echo --bin dotnet --node-count 1 --concurrency 2n --time-limit 2 --rate 50 echo.dll
no_match '^assumed' out || fail "$(cat out)"
exits 0 "$SIMULATE" replay t/bundle.json --allow "$(command -v dotnet)"
says out 'confirmed'
[ -z "$(ls tmp)" ] || fail "files are left: $(ls tmp)"
