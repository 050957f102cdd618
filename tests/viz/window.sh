#!/bin/sh
# The real window, under Xvfb: it opens on a run, answers mouse and keys, shows something, remembers its layout and size, and closes.
#
#   SIMULATE=path/to/simulate window.sh
#
# Exits 77 where there is no Xvfb, no xdotool, no xprop, no ImageMagick, or no viewer in this build.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

for tool in Xvfb xdotool xprop import convert compare; do
  command -v "$tool" >/dev/null || { echo "SKIPPED: no $tool here"; exit 77; }
done
server=''
viewer=''
clean_up() {
  [ $? -ne 1 ] || [ ! -s "$scratch/log" ] || cat "$scratch/log" >&2
  [ -z "$viewer" ] || kill "$viewer" 2>/dev/null || true
  [ -z "$server" ] || kill "$server" 2>/dev/null || true
  # To look at what it saw: FAULTLINE_WINDOW_SHOTS names a folder.
  [ -z "${FAULTLINE_WINDOW_SHOTS:-}" ] || cp "$scratch"/*.png "$FAULTLINE_WINDOW_SHOTS" 2>/dev/null || true
  rm -rf "$scratch"
}
trap clean_up EXIT
# until_true TRIES COMMAND...: asks again and again; the window is another process, and its clock is not ours.
until_true() {
  tries=$1
  shift
  while [ "$tries" -gt 0 ]; do
    if "$@" >/dev/null 2>&1; then return 0; fi
    sleep 0.1
    tries=$((tries - 1))
  done
  return 1
}

# Xvfb finds a free display by itself and writes its number.
Xvfb -displayfd 3 -screen 0 1280x800x24 +extension GLX -noreset 3>"$scratch/display" >"$scratch/xvfb.log" 2>&1 &
server=$!
until_true 100 test -s "$scratch/display" || { echo "SKIPPED: Xvfb does not start here"; exit 77; }
DISPLAY=:$(cat "$scratch/display")
export DISPLAY
XDG_CONFIG_HOME=$scratch/config
export XDG_CONFIG_HOME
# A graphics driver leaks of its own when it is unloaded. Our own leaks are looked for where there is none: in the panels' tests.
ASAN_OPTIONS=${ASAN_OPTIONS:+$ASAN_OPTIONS:}detect_leaks=0
export ASAN_OPTIONS

"$SIMULATE" view scenarios/raft/partition.json --seed 8 --at 3.21s >"$scratch/log" 2>&1 &
viewer=$!
seen() { xdotool search --onlyvisible --name '^Faultline$' >"$scratch/id"; }
if ! until_true 300 seen; then
  if grep -q 'built without the viewer\|OpenGL' "$scratch/log"; then
    echo "SKIPPED: no window opens: $(cat "$scratch/log")"
    exit 77
  fi
  fail "no window opens"
fi
id=$(head -n 1 "$scratch/id")

colours() { convert "$1" -format '%k' info:; }
shot() { import -window root "$scratch/$1.png"; }
# A drawn frame has text and lines in many colours; an empty one has a handful.
drawn() { shot "$1" && [ "$(colours "$scratch/$1.png")" -gt 200 ]; }
changed() { # A B: how many pixels differ (ImageMagick may write 1.024e+06)
  compare -metric AE -fuzz 10% "$scratch/$1.png" "$scratch/$2.png" null: 2>&1 | awk '$1 ~ /^[0-9]/ { printf "%d", $1 }'
}
differs() { # AGAINST NAME: a new picture that is not like the old one, and stays
  drawn "$2" && [ "$(changed "$1" "$2")" -gt 2000 ] && shot again && [ "$(changed "$2" again)" -lt 200 ]
}
settled() { # NAME: a picture that stays, of a run that is over
  drawn "$1" && [ "$(colours "$scratch/$1.png")" -gt 2000 ] && shot again && [ "$(changed "$1" again)" -lt 200 ]
}
press() { # X Y
  xdotool mousemove "$1" "$2"
  sleep 0.3
  xdotool mousedown 1
  sleep 0.2
  xdotool mouseup 1
}
key() { xdotool key "$1"; }

until_true 60 settled first || fail "it stays blank"
# No window manager gives it the keyboard.
xdotool windowfocus "$id" 2>/dev/null || true
xdotool mousemove 480 300
sleep 0.3
xdotool click 4
until_true 30 differs first zoomed || fail "the wheel does not zoom"
press 985 63
until_true 30 differs zoomed state || fail "the tab does not answer a click"
key l
until_true 30 differs state light || fail "a key does nothing"
key question
until_true 30 differs light keys || fail "? does not show the keys"
key Escape
until_true 30 differs keys closed || fail "Esc does not close the keys"
key parenright
until_true 30 differs closed larger || fail "the letters do not grow"
# Without Num Lock, 6 of the keypad is the right arrow.
key 1
until_true 30 differs larger event || fail "1 does not show the event"
key KP_Right
until_true 30 differs event next || fail "the keypad does not step"
# The X server keeps no picture of a window that is hidden.
xdotool windowunmap --sync "$id" windowmap --sync "$id" windowfocus "$id"
is_back() { drawn back && [ "$(changed next back)" -lt 2000 ]; }
until_true 30 is_back || fail "it stays blank after it was hidden"
for size in '200 90' '1 1'; do
  # shellcheck disable=SC2086 # two words
  xdotool windowsize "$id" $size
  sleep 0.5
done
xdotool windowsize "$id" 1280 800 || fail "it does not survive a tiny size"
until_true 30 settled resized || fail "it does not follow its size"

gone() { ! kill -0 "$viewer" 2>/dev/null; }
quit() {
  key q
  until_true 100 gone || fail "q does not close it"
  status=0
  wait "$viewer" || status=$?
  viewer=''
  [ "$status" -eq 0 ] || fail "it exits with $status"
  [ ! -s "$scratch/log" ] || fail "it complains"
}
quit
grep -q '^theme light$' "$scratch/config/faultline/view.ini" || fail "it does not remember that it was light"
grep -q '^font-percent 110$' "$scratch/config/faultline/view.ini" || fail "it does not remember how large its letters were"

open_and_quit() { # ARGUMENT...: sets size to that of the window
  "$SIMULATE" view "$@" >"$scratch/log" 2>&1 &
  viewer=$!
  until_true 300 seen || fail "no window opens for $*"
  id=$(head -n 1 "$scratch/id")
  until_true 60 drawn opened || fail "it stays blank for $*"
  size=$(xdotool getwindowgeometry "$id" | sed -n 's/ *Geometry: //p')
  xdotool windowfocus --sync "$id"
  quit
}
# A run of an hour shows its progress, and reacts meanwhile.
open_and_quit tests/bench/million-events.json --set duration=3600s

xprop -root -format RESOURCE_MANAGER 8s -set RESOURCE_MANAGER 'Xft.dpi: 144'
echo 'window 701 451' >"$scratch/config/faultline/view.ini"
for start in first second; do
  open_and_quit raft/figure-8
  [ "$size" = 1051x676 ] || fail "at 144 dpi, its $start start has the size $size"
done
echo 'window 4320 2700' >"$scratch/config/faultline/view.ini"
open_and_quit raft/figure-8
[ "$size" = 1280x800 ] || fail "it has the size $size on a monitor of 1280x800"

# The name of a folder of stock scenarios opens the picker with those.
"$SIMULATE" view raft --screenshot "$scratch/raft.png" 2>"$scratch/log" || fail "it does not offer Raft's scenarios"
"$SIMULATE" view gossip --screenshot "$scratch/gossip.png"
[ "$(changed raft gossip)" -gt 2000 ] || fail "it offers the same scenarios for raft and gossip"

# Without a display it says so and exits with 2.
status=0
env -u DISPLAY -u WAYLAND_DISPLAY "$SIMULATE" view scenarios/raft/partition.json >"$scratch/log" 2>&1 || status=$?
[ "$status" -eq 2 ] || fail "without a display it exits with $status"
grep -q 'no display' "$scratch/log" || fail "without a display it says something else"
echo "window: opened, zoomed, clicked, typed into and closed"
