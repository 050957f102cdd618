#!/bin/sh
# In each language of a lab, the lesson, the tasks and the hints speak of that language, and of files that the student has.
set -eu

root=${FAULTLINE_SOURCE_DIR:-$(cd "$(dirname "$0")/../.." && pwd)}
# shellcheck source=tests/labs/common.sh
. "$root/tests/labs/common.sh"

# all_texts: the lesson of the lab in this folder, and what `hint` says for each stage until it has no more.
all_texts() {
  cat lesson.md
  stage=1
  while "$SIMULATE" lab hint "$stage" >hints 2>err; do
    while grep -q 'more: simulate lab hint' hints; do "$SIMULATE" lab hint "$stage" >hints; done
    cat hints
    stage=$((stage + 1))
  done
  grep -q 'unknown stage' err || fail "hint $stage: $(cat err)"
}

tried=0
for folder in "$root"/labs/*/; do
  lab=$(basename "$folder")
  for language in python go any; do
    "$SIMULATE" lab start "$lab" "$lab-$language" --language "$language" >out 2>err || continue
    [ ! -s err ] || fail "$lab in $language: $(cat err)"
    (cd "$lab-$language" && all_texts) >texts
    no_match -n -i -E 'c\+\+|::|ctx[.,)]|SIM_|Inbox|```cpp|<!-- (end )?only|^-->' texts || fail "$lab in $language speaks of C++, or has marks"
    grep -o -E '[A-Za-z0-9_/-]+\.(hpp|cpp|py|go|sh|json|md)\>' texts | sort -u >named
    while read -r file; do
      [ -f "$lab-$language/$file" ] || [ "${file%%/*}" = failures ] || fail "$lab in $language names $file, which its folder lacks"
    done <named
    tried=$((tried + 1))
  done
done
[ "$tried" -ge 9 ] || fail "only $tried labs in a language have begun"
contains rumours-python/lesson.md 'simulate lab start rumours --language python'
contains rumours-python/lesson.md 'self.neighbours'
contains rumours-go/lesson.md 'village.go'
expect 0 village.hpp start rumours
contains rumours/lesson.md 'ctx.send'
no_match -e 'self\.neighbours' -e '<!-- only' rumours/lesson.md || fail "the lesson in C++ has passages of other languages"

# A lab of one's own, whose default is its first language.
mkdir -p labs/own/python labs/own/c++
touch labs/own/python/node.py labs/own/c++/node.cpp
cp "$root/labs/the-tail/1-tail.json" labs/own/calm.json
cat >labs/own/lab.json <<'END'
{"title": "Own", "kind": "build",
 "languages": [{"name": "python", "edit": ["node.py"], "program": "node.py"}, {"name": "c++", "edit": ["node.cpp"], "program": "node"}],
 "stages": [{"name": "calm", "title": "Calm", "task": "Change node.py.", "hints": ["Read node.py."], "trials": [{"scenario": "calm.json"}]}]}
END
printf '%s\n' 'simulate lab start own' 'Open node.py, not my_node.py.' '' '<!-- only python -->' '' Snakes. '' '<!-- end only -->' '' \
  '<!-- only c++' Braces. '-->' '' End. >labs/own/lesson.md
expect 0 Own start own first --labs labs
printf '%s\n' 'simulate lab start own' 'Open node.py, not my_node.py.' '' Snakes. '' End. | diff - first/lesson.md
expect 0 Own start own second --language c++ --labs labs
printf '%s\n' 'simulate lab start own --language c++' 'Open node.cpp, not my_node.py.' '' Braces. '' End. | diff - second/lesson.md
(cd second && expect 0 'Change node.cpp. 1. Read node.cpp.' hint --labs ../labs)
echo '<!-- only pyton -->' >>labs/own/lesson.md
expect 0 'only for "pyton", but the lab has no such language' start own third --labs labs
contains err 'lacks its last line, "<!-- end only -->"'
