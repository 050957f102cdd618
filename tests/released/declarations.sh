#!/bin/sh
# declarations.sh CMAKE: an installation has every public declaration of the headers that a release installed.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs zstd clang++
/usr/bin/python3 -c 'import clang.cindex' 2>/dev/null || skip "no module clang of Python here"
[ -d /usr/include/imgui ] || skip "no viewer here"
released=$FAULTLINE_SOURCE_DIR/tests/released
cd "$scratch"
LC_ALL=C
export LC_ALL

# declared FOLDER HEADER...
declared() {
  folder=$1
  shift
  echo "$@" | /usr/bin/python3 "$released/declarations.py" "$folder" /usr/include/imgui
}

# The control: what breaks a program is noticed, and what does not is not.
mkdir before after
echo 'namespace sim { struct S { int kept, gone; int f(int) const; void g(); }; int h(int); int i(); void j(int = 1); }' >before/a.hpp
echo 'namespace sim { struct B { int kept; }; struct S : B { int f(int); bool g(); private: int gone; }; int h(int, int = 0); long i();
  void j(int); }' >after/a.hpp
declared before a.hpp >old
declared after a.hpp | comm -23 old - >noticed
printf '%s\n' 'function sim::S::f(int) const' 'function sim::j()' 'result sim::S::f(int) const: int' 'result sim::i(): int' \
  'value sim::S::gone: int' | diff - noticed || fail "< should be noticed, > is"

exits 0 "$1" --install "$FAULTLINE_BUILD_DIR" --prefix "$scratch/prefix"
declared prefix/include/faultline "$(awk '!/^#/ { print $1 }' "$released"/*/installed.txt | sort -u)" >today
zstd -dc "$released"/*/declarations.txt.zst | sort -u | comm -23 - today >gone
grep '^[a-z]' "$released/changed-declarations.txt" | sort | diff - gone ||
  fail "> has left the installed headers: restore it. < is there again: take it out of changed-declarations.txt"
echo "$(wc -l <today) declarations"
