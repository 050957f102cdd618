# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='redis-server redis-cli'
serve() { exec redis-server --protected-mode no --appendonly yes; }
request() { [ "$(redis-cli -h "$1" incr visits)" -gt 0 ]; }
