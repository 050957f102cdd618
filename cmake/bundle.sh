#!/bin/sh
# bundle.sh PREFIX ENVIRONMENT: copies the libraries of a conda environment that the installation in PREFIX needs into it, with their
# licences. Afterwards it needs only glibc, and MPI for sweeps under mpirun.
set -eu
prefix=$1
environment=$2
home=$prefix/lib/faultline
licences=$prefix/share/doc/faultline/bundled
PATH=$environment/bin:$PATH
mkdir -p "$home/opengl" "$licences"

# conda writes the environment's path into libraries that look for data or plugins. On another machine, anybody may own that folder.
# So it becomes /usr, with as many slashes in front as keep its length.
export LC_ALL=C
built_in=$(printf '%s' "$environment" | sed 's/[][\\.*^$|]/\\&/g')
usr=$(printf '%s' "$environment" | sed 's|.|/|g; s|...$|usr|')

# bundle FILE FOLDER: under that name, whatever it links to.
bundle() {
  sed "s|$built_in|$usr|g" "$1" >"$2/${1##*/}"
  chmod 644 "$2/${1##*/}"
  real=$(realpath "$1")
  package=$(grep -l -F "\"lib/${real##*/}\"" "$environment"/conda-meta/*.json | head -n 1)
  name=$(basename "$package" .json)
  jq -r '"\(.name) \(.version)\t\(.license)"' "$package" >>"$licences/packages.tsv"
  texts=$(jq -r '.extracted_package_dir // .link.source' "$package")/info/licenses
  if [ -d "$texts" ] && [ ! -d "$licences/$name" ]; then cp -R "$texts" "$licences/$name"; fi
}

# with_needed FOLDER SONAME...: those that the environment has, and all that they need.
with_needed() (
  folder=$1
  shift
  for soname; do
    if [ ! -e "$environment/lib/$soname" ] || [ -e "$home/$soname" ] || [ -e "$home/opengl/$soname" ]; then continue; fi
    # The window needs the system's OpenGL, with the system's X11. This copy is loaded only where there is none, for screenshots.
    place=$folder
    [ "$soname" != libGL.so.1 ] || place=$home/opengl
    bundle "$environment/lib/$soname" "$place"
    strip --strip-unneeded "$place/$soname"
    # shellcheck disable=SC2046 # names of libraries have no spaces
    with_needed "$place" $(patchelf --print-needed "$place/$soname")
  done
)

# RPATH comes before LD_LIBRARY_PATH, which on a cluster often leads to an old C++ library.
# look_in FOLDERS FILE...
look_in() {
  folders=$1
  shift
  for file; do patchelf --force-rpath --set-rpath "$folders" "$file"; done
}

# These are opened at run time: libyaml and Capstone by Faultline, and SDL 3 by the SDL 2 that Dear ImGui links.
with_needed "$home" libyaml-0.so.2 libcapstone.so.5 libSDL3.so.0
for file in "$prefix/bin/simulate" "$home"/*.so "$home/faultline-machine"; do
  # shellcheck disable=SC2046 # names of libraries have no spaces
  with_needed "$home" $(patchelf --print-needed "$file")
done
bundle "$environment/lib/libarchive.a" "$home"
cp -R "$environment/share/licenses/gcc-libs" "$licences/"
sort -u -o "$licences/packages.tsv" "$licences/packages.tsv"

# shellcheck disable=SC2016 # the loader expands it
{
  look_in '$ORIGIN/../lib/faultline' "$prefix/bin/simulate"
  look_in '$ORIGIN' "$home"/*.so "$home"/*.so.* "$home/faultline-machine"
  look_in '$ORIGIN:$ORIGIN/..' "$home"/opengl/*
}
patchelf --remove-rpath "$home/libvoidstar.so"
