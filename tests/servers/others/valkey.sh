# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='valkey-server valkey-cli'
serve() { exec valkey-server --protected-mode no --appendonly yes --io-threads 2; }
request() { [ "$(valkey-cli -h "$1" incr visits)" -gt 0 ]; }
