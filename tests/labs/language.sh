#!/bin/sh
# language.sh LAB LANGUAGE STAGE: the skeleton in that language solves nothing, the solution solves all, and without its line marked
# "repairs" it fails at that stage first. tests/labs/LAB/LANGUAGE has the part of the solution that a student writes. It is
# handed in as a fresh clone whose files were saved badly (saving.sh). An exception in the place of that line shows its line.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/labs/screen.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/screen.sh"
# shellcheck source=tests/labs/saving.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/saving.sh"
lab=$1 language=$2 stage=$3
if [ "$language" = go ]; then needs go; else needs python3; fi
needs git iconv
needs_ptrace
source_language=$language
[ "$language" != any ] || source_language=python

exits 0 "$SIMULATE" lab start "$lab" given-out --language "$language"
[ ! -e given-out/CMakeLists.txt ] || fail "the folder has files of C++"
cp -R given-out solution
top=$(echo "$FAULTLINE_SOURCE_DIR/tests/labs/$lab/$source_language"/*.top)
file=$(basename "$top" .top)
{ cat "$top" && sed -n '/You need not change anything below/,$p' "$FAULTLINE_SOURCE_DIR/labs/$lab/$source_language/$file"; } >"solution/$file"
# shellcheck disable=SC2016 # the script expands it
[ "$language" != any ] || printf '#!/bin/sh\nexec python3 "$(dirname "$0")/%s"\n' "$file" >solution/node
cp -R solution wrong
sed -i -E -e 's/if (.*; )?[^ ].*(:| \{)( +(#|\/\/) repairs)$/if \1 0 > 1\2/' -e '/(#|\/\/) repairs$/d' "wrong/$file"

cp -R solution written
raise='raise ValueError("no luck")'
[ "$language" != go ] || raise='panic("no luck")'
sed -i -E "s/^(\s*).* repairs\$/\1$raise\n&/" "written/$file"
hand_in_badly written raises
line=$(iconv -f UTF-16 -t UTF-8 "raises/$file" | grep -n 'no luck' | cut -d : -f 1)
cd raises
exits 1 "$SIMULATE" lab check
says out '\(ValueError\|panic\): no luck'
says out " \\(File \"$file\", line \\|$file:\\)${line}[, ]"
is_clean .
cd ..
rm -r written
mv solution written
hand_in_badly written solution

commit_all given-out
cd given-out
exits 1 "$SIMULATE" lab check
says out 'not yet'
fits_screen ../out
is_clean .
if [ "$language" != any ]; then
  says out 'build/lab view failures/1.json'
  exits 1 build/lab replay failures/1.json
  says out 'confirmed'
fi
cd ..

exits 2 "$SIMULATE" lab grade solution
says out 'use --allow-programs'
exits 0 "$SIMULATE" lab grade solution wrong --allow-programs --time-limit 10min
says out 'solution\( ok\)* \([0-9]*\) of \2 points'
says out "wrong\\( ok\\)\\{$((stage - 1))\\} -"
