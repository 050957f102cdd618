#!/bin/sh
# The program starts where no graphics library, no X11 and no MPI is installed: only what needs them loads them. It is
# position-independent, and its relocations are read-only.
set -eu

libraries=$(ldd "$SIMULATE")
case $libraries in
  *libc.so*) ;;
  *) echo "start: ldd says nothing of $SIMULATE: $libraries"; exit 1 ;;
esac
if printf '%s\n' "$libraries" | grep -iE 'libX|libGL|libEGL|glfw|wayland|libmpi|freetype'; then
  echo "start: a library that only a window or many machines need"
  exit 1
fi
headers=$(readelf -W -h -l -d "$SIMULATE")
for wanted in 'Type: *DYN' GNU_RELRO BIND_NOW; do
  printf '%s\n' "$headers" | grep -q "$wanted" || { echo "start: readelf does not show $wanted"; exit 1; }
done
"$SIMULATE" --version | grep -qE '^simulate 0\.5\.0( \(commit [0-9a-f]+\))?$' || { "$SIMULATE" --version; exit 1; }
echo "start: $(printf '%s\n' "$libraries" | wc -l) libraries"
