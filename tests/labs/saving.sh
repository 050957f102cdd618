# shellcheck shell=sh
# The ways in which students save their files and hand them in.

# save_as WAY FILE: rewrites a file that is in UTF-8 with LF.
save_as() {
  case $1 in
    crlf) sed 's/$/\r/' "$2" ;;
    cr) tr '\n' '\r' <"$2" ;;
    bom) printf '\357\273\277' && cat "$2" ;;
    utf-16le) printf '\377\376' && iconv -f UTF-8 -t UTF-16LE "$2" ;;
    utf-16be) printf '\376\377' && iconv -f UTF-8 -t UTF-16BE "$2" ;;
    comment) sed '1s/^#!/# Anna Schmidt\n#!/' "$2" ;;
    *) echo "unknown way $1" >&2 && exit 1 ;;
  esac >"$2.saved"
  cat "$2.saved" >"$2"
  rm "$2.saved"
}

# save_badly FOLDER: saves each file as Windows PowerShell does, and without its run bit. The student's own scripts get a comment
# above their #! line.
save_badly() {
  files_of_lab=$(cat "$1/progress.json")
  for saved_file in "$1"/*; do
    [ -f "$saved_file" ] || continue
    case $files_of_lab in *"\"${saved_file##*/} "*) ;; *) save_as comment "$saved_file" ;; esac
    save_as crlf "$saved_file"
    save_as utf-16le "$saved_file"
    chmod -x "$saved_file"
  done
}

# commit_all FOLDER: makes it a repository, whatever the user's settings of Git are.
commit_all() {
  plain_git -C "$1" init -q
  plain_git -C "$1" add -A
  plain_git -C "$1" -c user.name=Anna -c user.email=anna@example.org commit -q -m work
}

plain_git() {
  GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 git -c core.excludesFile=/dev/null "$@"
}

# is_clean FOLDER: since its commit, nothing but the progress has changed, and nothing is new.
is_clean() {
  unclean=$(plain_git -C "$1" status --porcelain -- . ':!progress.json')
  [ -z "$unclean" ] || { echo "git status of $1 shows: $unclean" && exit 1; }
}

# hand_in_badly FOLDER CLONE: a fresh clone of its files, each of them saved badly. FOLDER stays as it is.
hand_in_badly() {
  cp -R "$1" "$2.origin"
  rm -rf "$2.origin/.git"
  save_badly "$2.origin"
  commit_all "$2.origin"
  plain_git clone -q "$2.origin" "$2"
  rm -rf "$2.origin"
}
