#!/bin/sh
# capture.sh PROTOCOL...: tshark reassembles and decodes what `export --to pcap` writes of http, postgres, grpc or amqp.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs jq tshark
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR/tests/servers/capture/peers.py" .

# captured SERVER CLIENT SECONDS [FAULTS]: writes s.pcapng. SERVER has the settings of the server, and CLIENT is a command.
captured() {
  jq -n --argjson server "$1" --arg client "$2; sleep 1000" --arg duration "$3s" --argjson faults "[${4:-}]" '
    {name: "capture", duration: $duration, quiet: "0s", faults: $faults, systems: [
      {name: "servers", protocol: "servers", nodes: ["server"], config: ({files: ["peers.py"], date: "2026-01-01"} + $server)},
      {name: "users", protocol: "servers", nodes: ["user"], config: {files: ["peers.py"], depends_on: ["servers"], command: $client}}]}' >s.json
  exits 0 "$SIMULATE" export s.json --allow /bin/sh --to pcap --out s.pcapng
  [ -z "$(packets '_ws.malformed || _ws.expert.severity == error || tcp.analysis.flags' frame.number)" ] ||
    fail "tshark finds a mistake: $(tshark -r s.pcapng -q -z expert 2>&1)"
}

# packets FILTER FIELD: that field of each packet that passes the filter.
packets() {
  # Through a file, because tshark fails if `head` or `grep -q` closes its pipe.
  tshark -r s.pcapng -N n -o tcp.check_checksum:TRUE -o ip.check_checksum:TRUE -d tcp.port==50051,http2 -Y "$1" -T fields -e "$2" \
    >fields 2>err || fail "tshark cannot read it: $(cat err)"
  cat fields
}

# has FILTER FIELD TEXT
has() { packets "$1" "$2" | grep -q -e "$3" || fail "no $2 is \"$3\": $(tshark -r s.pcapng 2>&1 | head -n 40)"; }

# other NAME: the settings of a server of others/.
other() {
  cp "$FAULTLINE_SOURCE_DIR/tests/servers/others/$1.sh" server.sh
  jq -n --argjson port "$2" --arg folders "${3:-}" '{files: ["server.sh"], folders: ($folders | split(" ")), port: $port,
    setup: ". ./server.sh; install", command: ". ./server.sh; serve"}'
}

http() {
  captured '{"command": "python3 peers.py http_server", "port": 8000}' 'python3 peers.py http_client' 60 \
    '{"at": "0s", "link": "server", "loss": "10%"}'
  [ "$(packets 'http.request.uri == "/orders" && len(http.file_data) == 220000' frame.number | wc -l)" -eq 3 ] ||
    fail "the requests are not reassembled"
  [ "$(packets 'http.response.code == 402 && len(http.file_data) == 220000' frame.number | wc -l)" -eq 3 ] ||
    fail "the responses are not reassembled"
  has http.request ip.src_host '^user$'
  has http.response ip.src_host '^server$'
  has http.request http.authorization '^\*\*\**$'
  # The first packet with data is the head of the request, at its virtual time.
  "$SIMULATE" export s.json --allow /bin/sh --to jsonl | jq -r 'select(.kind == "deliver" and .type == "data") | "\(.t) \(.value.label)"' |
    head -n 1 >first
  [ "$(packets 'tcp.len > 0' frame.time_epoch | head -n 1 | tr -d . | sed 's/^0*//') POST /orders" = "$(cat first)" ] ||
    fail "the time or the label is wrong: $(cat first)"

  exits 0 "$SIMULATE" run s.json --allow /bin/sh --bundle short.json
  exits 0 "$SIMULATE" export short.json --stored --to jsonl
  says out '"label":"POST /orders"'
  never_says out '"data":' # a bundle gets shared
  exits 2 "$SIMULATE" export short.json --stored --to pcap --out short.pcapng
  says err 'lacks the bytes of its packets'
  exits 0 "$SIMULATE" run s.json --allow /bin/sh --set stored_packets=bytes --bundle whole.json
  exits 0 "$SIMULATE" export whole.json --stored --to pcap --out whole.pcapng
  same_bytes s.pcapng whole.pcapng || fail "the stored run has other packets"
  exits 2 "$SIMULATE" export "$FAULTLINE_SOURCE_DIR/scenarios/synod/agree.json" --to pcap --out none.pcapng
  says err 'no real servers'
}

postgres() {
  needs psql pg_config
  captured "$(other postgres 5432)" "psql -h server postgres -c 'select 6 * 7' -c 'select nothing'" 15
  has pgsql pgsql.query '^select 6 \* 7$'
  has pgsql pgsql.code '^42703$'
}

grpc() {
  needs_modules grpc
  captured '{"command": "python3 peers.py grpc_server", "port": 50051}' 'python3 peers.py grpc_client' 10
  has http2 http2.headers.path '^/shop.Orders/Place$'
  [ "$(packets 'grpc.message_length == 5' frame.number | wc -l)" -eq 2 ] || fail "the call and its answer are not decoded"
}

amqp() {
  needs_modules pika
  needs /usr/lib/rabbitmq/bin/rabbitmq-server
  captured "$(other rabbitmq 5672 '/var/lib/rabbitmq /var/log/rabbitmq')" 'python3 peers.py amqp_client' 25
  has amqp amqp.method.arguments.queue '^orders$'
  [ "$(packets 'amqp.header.body-size == 220000' frame.number | wc -l)" -eq 2 ] || fail "the message is not decoded both ways"
}

for protocol; do "$protocol"; done
