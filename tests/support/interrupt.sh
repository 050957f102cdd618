#!/bin/sh
# interrupt.sh PID: sends Ctrl-C to a `simulate` in the background, when it has begun its work.
#
# A shell starts such a command with SIGINT ignored, so a signal that comes too early is lost. This waits until the command has its
# handlers, and has then worked for a third of a second. The time is that of the processor, because the machine may be busy.
set -eu

pid=$1

# Both SIGINT and SIGTERM. The shell catches only the first until it has started the command, and the command at first only the second.
catches_signals() { grep -q '^SigCgt:.*[4-7c-f]..[2367abef]$' "/proc/$pid/status"; }

# Its time in user mode, in hundredths of a second. It fails if the command has ended.
worked() { awk '$3 == "Z" { exit 1 } { print $14 }' "/proc/$pid/stat"; }

until catches_signals; do worked >/dev/null; done
begun=$(worked)
now=$begun
while [ $((now - begun)) -lt 33 ]; do now=$(worked); done
kill -INT "$pid"
