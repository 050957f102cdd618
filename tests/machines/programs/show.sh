#!/bin/sh
# show.sh COMMAND...: a digest covers no log, so the time at which this script ends follows from all that the command prints.
"$@" >shown 2>&1 || { cat shown; exit 1; }
cat shown
sleep "0.$(md5sum <shown | tr -d 'a-f -' | cut -c 1-6)"
