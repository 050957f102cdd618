#!/bin/sh
# What a client sees of a server that is killed, paused or without power, also where there is no image.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs_modules socket
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR/tests/servers/survivor.py" .

# sees BEHAVIOUR FAULT WAY RESULT: the fault hits the server at 2 s.
sees() {
  scenario 2 "\"behaviour\": \"$1\", \"command\": \"python3 -S survivor.py $3\"" \
    "\"duration\": \"9s\", \"quiet\": \"0s\", \"faults\": [{\"at\": \"2s\", \"$2\": \"n1\"}]"
  ran 0 --set 'systems.0.config.files=["survivor.py"]' --set 'systems.0.nodes=["n1", "n2"]'
  logged "it sees $4"
}
for behaviour in linux-host docker; do
  sees $behaviour kill idle 'the end'
  sees $behaviour kill unread ConnectionResetError
  sees $behaviour crash idle TimeoutError
  sees $behaviour pause late 'a connection'
done
sees linux-host kill late ConnectionRefusedError
sees docker kill late gaierror
finish
