#!/bin/sh
# A right solution gets its points however it was saved, and its folder is a repository. The tests in tests/labs try all these
# ways at once, for each lab and language.
# shellcheck disable=SC2317 # exits calls the functions
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/labs/saving.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/saving.sh"
needs python3 git jq iconv
needs_ptrace

# The first stage of merge, with one seed.
mkdir labs
cp -R "$FAULTLINE_SOURCE_DIR/labs/merge" labs
jq '.stages |= .[:1] | .languages[].seeds = 1' "$FAULTLINE_SOURCE_DIR/labs/merge/lab.json" >labs/merge/lab.json
lab() { "$SIMULATE" lab "$@" --labs "$scratch/labs"; }
check_in() { (cd "$1" && lab check); }

plain_git init -q right
exits 0 lab start merge right --language python
{ cat "$FAULTLINE_SOURCE_DIR/tests/labs/merge/python/party.py.top" && sed -n '/You need not change/,$p' labs/merge/python/party.py; } >right/party.py

mkdir class
for way in crlf cr bom utf-16le utf-16be comment no-run-bit latin-1 no-shebang foreign-shebang declared; do
  cp -R right "class/$way"
  file=class/$way/party.py
  case $way in
    no-run-bit) chmod -x "$file" ;;
    latin-1) printf 'gr\366\337e = "M\374ller"\n' >>"$file" ;;
    no-shebang) sed -i 1d "$file" ;;
    foreign-shebang) sed -i '1s,.*,#!/opt/nowhere/bin/python3.12,' "$file" ;;
    declared) sed -i '1s,.*,# -*- coding: utf-16 -*-,' "$file" && save_as utf-16le "$file" ;;
    *) save_as "$way" "$file" ;;
  esac
  commit_all "class/$way"
  exits 0 check_in "class/$way"
  is_clean "class/$way"
done
exits 0 lab grade class/* --allow-programs --json marks.json
json_holds marks.json 'length == 11 and all(.points > 0 and .points == .of)' || fail "points are lost: $(cat out)"

# Work in a file of another name is not graded in silence.
cp -R right twice
cp right/party.py 'twice/Party (1).py'
exits 0 lab grade twice --allow-programs
says out 'Party (1).py was not graded'

# The copy follows the student's file, and an exception names its line there.
for way in comment no-shebang; do
  sed -i 's/^\( *\)def come(.*/&\n\1    raise KeyError("no luck")/' "class/$way/party.py"
  line=$(grep -n 'no luck' "class/$way/party.py" | cut -d : -f 1)
  exits 0 "class/$way/build/lab" list
  says err 'party.py has changed since this program was built'
  exits 1 check_in "class/$way"
  says out "File \"party.py\", line $line, in come .*KeyError: 'no luck'"
  exits 0 lab grade "class/$way" --allow-programs --gradescope results.json
  jq -r '.tests[0].output' results.json >out
  says out "File \"party.py\", line $line, in come .*KeyError: 'no luck'"
done
cp right/party.py class/comment
exits 0 check_in class/comment
[ ! -e class/comment/build/.plain ] || fail "a copy stays that is not needed"

# A field that JSON cannot hold.
cp -R right set
sed -i '0,/def __init__.*/s//&\n        self.seen = set()/' set/party.py
exits 1 check_in set
says out 'File "party.py", line [0-9].*TypeError: Object of type set is not JSON serializable'

# A scenario may have what `simulate run` accepts.
exits 0 "$SIMULATE" lab start what-can-go-wrong typed
sed '1s,^,// Anna Schmidt\n,; $s/}$/,}/' "$FAULTLINE_SOURCE_DIR/tests/labs/what-can-go-wrong/1-loss.json" >typed/1-loss.json
(cd typed && exits 0 "$SIMULATE" lab check 1)

# A clone with the line ends of Git for Windows has changed none of the lab's files.
commit_all right
plain_git clone -q -c core.autocrlf=true right windows
exits 0 check_in windows
is_clean windows
[ ! -e windows/lesson.md.changed ] || fail "line ends count as a change"

# A folder of an earlier release gets a .gitignore, and a student's own stays.
rm windows/.gitignore
exits 0 check_in windows
same_bytes right/.gitignore windows/.gitignore
echo mine >windows/.gitignore
exits 0 check_in windows
[ "$(cat windows/.gitignore)" = mine ] || fail "a student's .gitignore was replaced"
finish
