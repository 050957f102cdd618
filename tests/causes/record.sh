#!/bin/sh
# Writes recorded/LANGUAGE-BUG.txt: what the programs print when they crash, for tests/unit/sweep_signature_test.cpp.
# Each is built in two folders, the second time with its lines moved. An odd value adds a harmless error to the log.
# It needs cc, go, python3, javac, node and rustc.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
rm -f "$here"/recorded/*.txt

record() { # LANGUAGE BUGS COMMAND...
  language=$1 bugs=$2
  shift 2
  for bug in $bugs; do
    for value in $values; do
      code=0
      "$@" "$bug" "$value" >output 2>&1 || code=$?
      { cat output; echo "-- exit code $code"; } >>"$here/recorded/$language-$bug.txt"
    done
  done
}

build_and_record() { # FIRST-LINES VALUES
  values=$2
  folder=$(mktemp -d)
  cd "$folder"
  for source in "$here"/programs/*; do { printf '%b' "$1"; cat "$source"; } >"${source##*/}"; done
  cc -g -w -o plain "$folder/ledger.c"
  record c 'negative overdrawn' ./plain
  cc -g -w -fsanitize=address -o sanitized "$folder/ledger.c"
  record asan 'null-read null-write overflow freed' ./sanitized
  go build -o ledger-go ledger.go
  record go 'entry undo nil lease fatal recursion' ./ledger-go
  record python 'balance limit close chained-missing chained-json group-balance group-limit recursion' /usr/bin/python3 "$folder/ledger.py"
  javac Ledger.java
  record java 'entry undo chained-missing chained-number recursion' java -XX:MaxJavaStackTraceDepth=40 Ledger
  record node 'balance limit audit chained-missing chained-folder recursion' node ledger.js
  rustc -g -A warnings -o ledger-rs "$folder/ledger.rs"
  record rust 'missing folder audit' env -u RUST_BACKTRACE ./ledger-rs
  record rust-backtrace 'entry undo' env RUST_BACKTRACE=1 ./ledger-rs
  cd /
  rm -r "$folder"
}

build_and_record '' '112 3301'
build_and_record '\n\n\n' '47'
