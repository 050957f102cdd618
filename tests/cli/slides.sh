#!/bin/sh
# view --diagram and --caption: their files, users' text in them, and bad input.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

needs xmllint
cd "$scratch"
"$SIMULATE" view raft/figure-8 --diagram whole.png 2>why || skip "no viewer here"
[ "$(head -c 4 whole.png | tail -c 3)" = PNG ] || fail "whole.png is no PNG"

exits 0 "$SIMULATE" view raft/figure-8 --caption all --light --diagram talk.svg
says out talk-7.svg
xmllint --noout talk-*.svg || fail "a slide is not XML"
exits 0 "$SIMULATE" view raft/figure-8 --caption 3 --light --diagram one.svg
same_bytes one.svg talk-3.svg || fail "caption 3 alone is another picture"
exits 0 "$SIMULATE" view raft/figure-8 --caption 3 --diagram dark.svg
other_bytes one.svg dark.svg || fail "--light changes nothing"

# export draws what the window draws.
exits 0 "$SIMULATE" export raft/figure-8 --to svg
says out '>Vote granted=false<'
says out '>boxes: a log, by term<'
exits 0 "$SIMULATE" export raft/figure-8 --to svg --node S1 --node S2 --most 20 --out part.svg
says err 'Only the first 20 of'
no_match '>S3<' part.svg || fail "--node leaves S3 in"

exits 0 "$SIMULATE" view raft/figure-8 --caption all --diagram odd.svg \
  --set 'captions=[{"at": "20ms", "text": "</text><script>1</script> & \"Привет\"\u0001"}, {"at": "1h", "text": "late"}]'
says err 'caption 2 is left out: the run ends at'
[ ! -e odd-2.svg ] || fail "a caption that is not reached has a picture"
xmllint --noout odd-1.svg || fail "a caption breaks the XML"
grep -q '&lt;script&gt;.*Привет' odd-1.svg || fail "a caption is not in its picture as text"

# Captions are no part of a run, and do not keep shrink from removing the nodes that they name.
"$SIMULATE" run raft/figure-8 | grep digest >with
"$SIMULATE" run raft/figure-8 --set 'captions=[]' --set 'labels={}' | grep digest | same_bytes - with || fail "captions change the run"
exits 1 "$SIMULATE" run raft/figure-8 --set systems.0.mutant=commit-old-term --bundle bug.json
exits 0 "$SIMULATE" view bug.json --caption 2 --diagram bug.svg
exits 0 "$SIMULATE" shrink bug.json --out small.json
exits 2 "$SIMULATE" view small.json --caption 1 --diagram none.svg
says err 'has no "captions"'

exits 2 "$SIMULATE" view raft/figure-8 --diagram none.pdf
says err 'ends with .svg or .png'
exits 2 "$SIMULATE" view raft/figure-8 --caption 8 --diagram none.svg
says err 'a number from 1 to 7'
exits 2 "$SIMULATE" view raft/figure-8 --caption all --screenshot none.png
exits 2 "$SIMULATE" view raft/figure-8 --caption 1 --zoom 5ms --diagram none.svg
exits 2 "$SIMULATE" view raft/figure-8 --letters 20 --screenshot none.png
exits 2 "$SIMULATE" view raft/figure-8 --caption all --diagram nowhere/none.svg
exits 2 "$SIMULATE" view raft/figure-8 --caption 1 --letters 80 --diagram none.png
says err 'only 0 of 5 lanes have room'
exits 2 "$SIMULATE" view --diagram none.svg
[ -z "$(find . -name 'none*')" ] || fail "a refused command has drawn a picture"
