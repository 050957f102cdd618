#!/bin/sh
# Final reads: they go to each real server, and again after the leader has been replaced.
set -eu
# shellcheck source=tests/servers/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/servers/common.sh"
needs python3 jq
needs_namespaces
cp "$FAULTLINE_SOURCE_DIR/tests/servers/bully.py" .

# It keeps the value itself. The server $1 seems to have lost it from its $2th read on, and the server $3 refuses all reads.
cat >client.sh <<'END'
while read -r line; do
  case $line in
    *put*)
      echo "$line" | sed 's/.*"value": *\("[^"]*"\).*/\1/' >value
      echo '{"type": "ok"}'
      ;;
    *)
      echo "read at $SERVER" | tee -a "reads-$SERVER" >&2
      if [ "$SERVER" = "$3" ]; then
        echo '{"type": "fail"}'
      elif [ "$SERVER" = "$1" ] && [ "$(wc -l <"reads-$SERVER")" -ge "$2" ]; then
        echo '{"type": "ok", "value": null}'
      else
        echo "{\"type\": \"ok\", \"value\": $(cat value)}"
      fi
      ;;
  esac
done
END
cat >s.json <<'END'
{"name": "s", "duration": "24s", "quiet": "20s", "final_reads": true,
 "systems": [{"name": "s", "protocol": "servers", "nodes": 3, "config": {"files": ["bully.py", "client.sh"], "command": "python3 -S bully.py",
              "client": "sh client.sh none 0 none", "role_lines": ["leader=leading", "follower=following"]}}],
 "clients": [{"workload": "kv", "keys": 1, "reads": 0, "cas": false, "appends": false, "deletes": false, "think": "1s"}]}
END
with_client() { # CODE ARGUMENTS [OPTION...]
  code=$1 client="systems.0.config.client=sh client.sh $2"
  shift 2
  ran "$code" --set "$client" "$@"
}

ran 0
for node in n1 n2 n3; do
  [ "$(grep -c "read at $node" log)" -eq 3 ] || fail "$node has not had three rounds: $(cat log)"
done
grep -q '"text":"cut off n1' trace.jsonl || fail "the leader has not been cut off"

with_client 0 'n3 1 none' --set final_reads=false
with_client 1 'n3 1 none'
says out linearizable
with_client 1 'n3 2 none'
logged 'round 2 of the final reads begins'

with_client 0 'none 0 n2'
says out 'has got no final read from n2'
ran 0 --set duration=6s --set quiet=3s
says out 'the quiet time is too short'

# They are the default, and the nemesis aims at the role that the servers declare.
jq 'del(.final_reads) | .nemesis = {"only": ["partition"]}' s.json >usual.json
exits 0 "$SIMULATE" run usual.json --allow /bin/sh --bundle bundle.json --trace trace.jsonl
file_is bundle.json '.scenario | any(.nemesis.mix[]; .then and .partition.role == "leader") and all(.nemesis.mix[]; .partition)'
contains trace.jsonl 'round 1 of the final reads begins'
exits 0 "$SIMULATE" run usual.json --allow /bin/sh --set final_reads=false --trace trace.jsonl
file_lacks trace.jsonl 'final reads begins'

exits 2 "$SIMULATE" run s.json --allow /bin/sh --set 'clients=[]'
says err 'it needs clients of real servers'
