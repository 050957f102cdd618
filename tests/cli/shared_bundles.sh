#!/bin/sh
# A bundle of `test` has no credential and no data of a packet, and ordinary words stay as they are.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs curl
needs_modules http.server
needs_namespaces

cat >compose.yaml <<'END'
services:
  web: {image: example.com/web, command: python3 -m http.server 8000, expose: [8000]}
  check:
    image: example.com/check
    command: sh /srv/check.sh
    volumes: ["./check.sh:/srv/check.sh"]
    env_file: .env
    environment: {SPELT_PASSWORD: open-sesame-1}
    secrets: [password]
secrets:
  password: {file: password.txt}
END
cat >.env <<'END'
DSN=root:SWORDFISH-1@tcp(db:3306)/app
CONNECTION="Server=db;Password=SWORDFISH-2"
ADMIN_PASSWORD=SWORDFISH-3
BROKER=amqp://shop:SWORDFISH-5@broker/orders
POSTGRES_DB=orders
APP_ROLE=worker
NOTIFY_ON=failed
END
echo SWORDFISH-4 >password.txt
cat >check.sh <<'END'
first=${DSN#*:}
for password in "${first%@*}" "${CONNECTION##*=}" "$(cat /run/secrets/password)"; do
  curl -so /dev/null -H "Key: $password" "web:8000/orders?customer=anna"
  echo "# logs in with $password"
done
curl -so /dev/null -u "me:$ADMIN_PASSWORD" -d card=4111-private web:8000/pay
echo "# connects to $BROKER, and to postgres://made:SWORDFISH-6@db/orders"
printf '%s\n' 1..2 'ok 1 - test_lists_orders' 'not ok 2 - test_worker_keeps_orders'
exit 1
END

# tested FOLDER [OPTION]: the file `stored` has the run of its bundle.
tested() {
  exits 1 "$SIMULATE" test --exit-code-from check --no-nemesis --seeds 1 --junit r.xml --out "$@"
  cat out err >printed
  "$SIMULATE" export "$1"/*check*.json --stored --to jsonl >stored 2>/dev/null
  basic=$(printf me:SWORDFISH-3 | base64)
  no_match -r -e SWORDFISH -e "$basic" stored printed r.xml "$1" || fail "a credential is there"
}

tested plain
grep -q 'name="test_worker_keeps_orders"' r.xml || fail "a test is renamed: $(cat r.xml)"
grep -q '"label":"GET /orders"' stored || fail "a request has no label"
grep -q 'amqp://shop:.*@broker/orders' stored || fail "more than the password of a URL is masked"
no_match -e 4111-private -e '"bytes"' -e '"label":"[^"]*customer' stored || fail "the bundle has the data of packets"
says err 'the value of SPELT_PASSWORD, as the'

tested whole --store-packets
grep -q 4111-private stored || fail "the bundle lacks the data of packets"
"$SIMULATE" export whole/*check*.json --stored --to pcap --out whole.pcapng 2>/dev/null
no_match -a -e SWORDFISH -e "$basic" whole.pcapng || fail "the capture has a credential"

# A replay has whole payloads, whatever the bundle holds.
"$SIMULATE" export plain/*check*.json --allow /bin/sh --to jsonl | grep -q 4111-private || fail "the replay lacks a payload"
