#!/bin/sh
# The pages leave nothing out: every field of a scenario, every command with its options, every protocol and every mutant has its
# place, and every link leads to something.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

root=$FAULTLINE_SOURCE_DIR
docs=$root/docs

simulate() { "$SIMULATE" "$@"; }

# at_least N FILE WHAT: whether a list was read at all.
at_least() { [ "$(wc -l <"$2")" -ge "$1" ] || fail "only $(wc -l <"$2") $3: is the list read right?"; }

# Every field of a scenario. The settings of protocols (under "allOf") stand in `simulate describe`.
simulate schema | awk '
  {
    for (i = 1; i <= length($0); ++i) {
      c = substr($0, i, 1)
      if (quoted) {
        if (c == "\\") { ++i; word = word "?" } else if (c == "\"") quoted = 0; else word = word c
      } else if (c == "\"") { quoted = 1; word = "" }
      else if (c == ":") {
        key[depth] = word
        settings = 0
        for (d = 0; d < depth; ++d) if (key[d] == "allOf") settings = 1
        if (key[depth - 1] == "properties" && !settings) print word
      }
      else if (c == "{" || c == "[") key[++depth] = ""
      else if (c == "}" || c == "]") --depth
    }
  }' | sort -u >"$scratch/fields"
at_least 40 "$scratch/fields" "fields in the schema"
while read -r field; do
  grep -qF "\`$field\`" "$docs/reference/scenario-file.md" "$docs/reference/faults.md" "$docs/reference/promises.md" ||
    fail "the reference does not describe the field $field"
done <"$scratch/fields"

# Every command has a page that names all of its options.
simulate completion --words '' | grep -vx c++ >"$scratch/names"
at_least 10 "$scratch/names" "commands"
simulate --help >"$scratch/help"
while read -r name; do
  grep -q "^  *$name  " "$scratch/help" || fail "simulate --help does not list $name"
  page=$docs/reference/commands/$name.md
  [ -s "$page" ] || fail "the command $name has no page"
  grep -qF "($name.md)" "$docs/reference/commands/index.md" || fail "reference/commands/index.md does not lead to $name"
  simulate "$name" --help | sed -n 's/^  *\(-[a-zA-Z],\)\{0,1\}\(--[a-z-]*\).*/\2/p' | grep -v -x -e --help -e --load -e --allow >"$scratch/options" || true
  while read -r option; do
    grep -qF -e "$option" "$page" || fail "reference/commands/$name.md does not describe $option"
  done <"$scratch/options"
done <"$scratch/names"

# The index leads each protocol to a page that names it.
simulate list | sed -n 's/^\([a-z0-9][a-z0-9-]*\) .*/\1/p' >"$scratch/protocols"
at_least 20 "$scratch/protocols" "protocols in the list"
while read -r name; do
  page=$(sed -n "s/.*\[$name\](\([a-z0-9-]*\.md\).*/\1/p" "$docs/systems/index.md")
  [ -n "$page" ] || fail "systems/index.md does not lead to $name"
  grep -qF "\`$name\`" "$docs/systems/$page" || fail "systems/$page does not name the protocol $name"
done <"$scratch/protocols"

# Each system's page says what is checked, by claims that exist, and shows a failure there. page.sh runs its command.
while read -r name; do simulate describe "$name" --verbose; done <"$scratch/protocols" >"$scratch/described"
echo "  clients.progress" >>"$scratch/described" # every scenario with clients has it
for page in "$docs"/systems/*.md; do
  name=systems/$(basename "$page")
  [ "$name" != systems/index.md ] || continue
  awk '/^## / { inside = $0 == "## What is checked" } inside' "$page" >"$scratch/checked"
  grep -q '# exit 1$' "$scratch/checked" || fail "$name has no section \"What is checked\" with a command that fails"
  # shellcheck disable=SC2016 # the backticks are Markdown's
  sed -n 's/^[-|] `\([a-z0-9-]*\.[a-z0-9-]*\)`.*/\1/p' "$scratch/checked" | while read -r claim; do
    grep -qE -e "^  $claim( |\$)" "$scratch/described" || fail "$name names $claim, which no protocol claims"
  done
done

# Each lab is in the table of the labs.
for lab in "$root"/labs/*/lab.json; do
  name=$(basename "$(dirname "$lab")")
  grep -qF "(../../labs/$name/lesson.md)" "$docs/labs/index.md" || fail "labs/index.md does not lead to $name"
done

# Links lead to something, and their anchors to a heading.
find "$root/README.md" "$root/CHANGELOG.md" "$root/CONTRIBUTING.md" "$docs" "$root/protocols" "$root/labs" -name '*.md' -print0 | xargs -0 awk '
  # The path without "x/.." and "./".
  function straight(path) {
    while (sub(/\/[^\/]+\/\.\.\//, "/", path) || sub(/\/\.\//, "/", path)) {}
    sub(/\/[^\/]+\/\.\.$/, "", path)
    sub(/\/$/, "", path)
    return path
  }
  FNR == 1 { code = 0; folder = FILENAME; sub(/[^\/]*$/, "", folder) }
  /^```/ { code = !code }
  code { next }
  /^#+ / { # the anchors of its headings, as GitHub makes them
    anchor = tolower($0)
    sub(/^#+ /, "", anchor)
    while (match(anchor, /\]\([^)]*\)/)) anchor = substr(anchor, 1, RSTART - 1) substr(anchor, RSTART + RLENGTH)
    sub(/ \{#.*\}$/, "", anchor)
    gsub(/[^a-z0-9 _-]/, "", anchor)
    gsub(/ /, "-", anchor)
    print "heading", FILENAME "#" anchor
  }
  {
    gsub(/`[^`]*`/, "")
    while (match($0, /\]\([^) ]*\)/)) {
      link = substr($0, RSTART + 2, RLENGTH - 3)
      $0 = substr($0, RSTART + RLENGTH)
      if (link ~ /^[a-z]*:/) continue
      file = anchor = link
      sub(/#.*/, "", file)
      if (!sub(/^[^#]*#/, "", anchor)) anchor = ""
      print "link", straight(file == "" ? FILENAME : folder file), anchor == "" ? "-" : anchor, FILENAME, link
    }
  }' | sort -u >"$scratch/lines"
at_least 1000 "$scratch/lines" "links and headings"
grep '^link' "$scratch/lines" | while read -r _ target _ page link; do
  [ -e "$target" ] || fail "${page#"$root"/} links to $link, which is not there"
done
awk '
  $1 == "heading" { there[$2] = 1 }
  $1 == "link" && $3 != "-" && $2 ~ /\.md$/ && !(($2 "#" $3) in there) { print "pages: " $4 " links to " $5 ": no such heading"; bad = 1 }
  END { exit bad }' "$scratch/lines"
echo "every field, command, option, protocol, mutant and link is there"
