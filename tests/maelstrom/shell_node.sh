#!/bin/sh
# A node for the workload unique-ids that needs no other language. It runs its argument as a command before each id.
while read -r line; do
  src=${line#*\"src\":} dest=${line#*\"dest\":} type=${line#*\"type\":\"} number=${line##*:}
  type=${type%%\"*} number=${number%%\}*}
  id="\"$$ $number ${src#\"}"
  id=${id%%,*}
  [ "$type" = init ] || eval "${1:-}"
  echo "{\"src\":${dest%%,*},\"dest\":${src%%,*},\"body\":{\"type\":\"${type}_ok\",\"in_reply_to\":$number,\"id\":$id}}"
done
