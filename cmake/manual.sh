#!/bin/sh
# manual.sh SIMULATE FOLDER CONTACT: writes the completions, a man page made of the help of every command, and a change log in
# Debian's format.
set -eu

changes=$(cd "$(dirname "$0")/.." && pwd)/CHANGELOG.md
PATH=$(dirname "$1"):$PATH
mkdir -p "$2"
cd "$2"
simulate completion bash >simulate
simulate completion zsh >_simulate
simulate completion fish >simulate.fish

# The newest release, whose heading is "## VERSION (DATE)".
release=$(sed -n 's/^## \([0-9.]*\) (\([0-9-]*\))$/\1 \2/p' "$changes" | head -n 1)
printf 'faultline (%s) unstable; urgency=medium\n\n  * %s\n\n -- %s  %s\n' "${release% *}" \
  'The changes of each release are in share/faultline/CHANGELOG.md.' "$3" "$(date -R -u -d "${release#* }")" | gzip -9 -n >changelog.gz

# The help as it is. In roff, a backslash and a line that begins with a dot or a quote are commands.
section() { # TITLE WORD...
  printf '.SH %s\n.nf\n' "$1"
  shift
  simulate "$@" --help | sed -e 's/\\/\\e/g' -e 's/-/\\-/g' -e "s/^[.']/\\\\\\&&/"
  printf '.fi\n'
}
commands_of() { # COMMAND
  simulate "$@" --help | awk 'toupper($0) ~ /^SUBCOMMANDS:/ { inside = 1; next } inside && /^  [a-z]/ { print $1 } inside && /^$/ { exit }'
}
{
  printf '.TH SIMULATE 1 "" "%s" Faultline\n' "$(simulate --version | cut -d ' ' -f 1,2)"
  printf '.SH NAME\nsimulate \\- a deterministic simulator for distributed systems\n'
  section DESCRIPTION
  for command in $(simulate completion --words '' | grep -vx c++); do
    section "\"SIMULATE $(echo "$command" | tr '[:lower:]' '[:upper:]')\"" "$command"
    for inner in $(commands_of "$command"); do
      section "\"SIMULATE $(echo "$command $inner" | tr '[:lower:]' '[:upper:]')\"" "$command" "$inner"
    done
  done
  printf '.SH FILES\nThe manual, the stock scenarios and the labs are in share/faultline, beside the folder bin of the program.\n'
} | gzip -9 -n >simulate.1.gz
