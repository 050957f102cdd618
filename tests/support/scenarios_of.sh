#!/bin/sh
# scenarios_of.sh INDEX: the stock scenarios that need only the protocols of a build. INDEX is its lib/faultline/index.tsv.
# A setting can name a protocol too, such as the log of a system. So a scenario is left out if any text in it is the name of another.
set -eu

missing=$(cut -f 1 protocols/*/*/index.tsv | grep -v -x -F -e "$(cut -s -f 3 "$1")" | paste -s -d '|' -)
grep -L -E ": *\"(${missing:-no protocol})\"" scenarios/*/*.json || [ $? -eq 1 ] # 1: no file has such a name
