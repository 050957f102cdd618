# shellcheck shell=sh
# What the tests of `drill` share. Read it with `.`, after script.sh. Each function reads the report in ./out.

# drills CODE FILE OPTION...
drills() {
  code=$1
  shift
  exits "$code" "$SIMULATE" drill "$@" --json
}

# rules NAME...: the report has these findings, in any order, and no others.
rules() { is "(.findings | map(.rule) | unique) == (\"$*\" | split(\" \") | sort)"; }

# found LEVEL RULE FIELD FIX: FIELD and FIX are patterns. A finding without a fix has the fix "?", and must have a question.
found() {
  is ".findings | any(.level == \"$1\" and .rule == \"$2\" and (.field | test(\"$3\")) and
      (if \"$4\" == \"?\" then .fix == null and (.question | test(\"[?]\")) else .fix.text // \"\" | test(\"^$4\") end))"
}

# rests RULE PATTERN: one of the assumptions of that finding.
rests() { is ".findings | any(.rule == \"$1\" and (.rests_on | any(test(\"$2\"))))"; }
