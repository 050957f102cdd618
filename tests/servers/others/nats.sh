# shellcheck shell=sh disable=SC2034 # ../others.sh reads the variables
programs='nats-server'
serve() { exec nats-server --jetstream --store_dir data --http_port 8222; }
request() { curl -sSf "http://$1:8222/varz" | grep '"jetstream"'; }
