# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='caddy'
serve() { echo hello >index.html && exec caddy file-server --listen :8000; }
request() { curl -sSf "http://$1:8000/" | grep hello; }
