#!/bin/sh
# An echo node that answers only after it has seen the ends of many pipes.
while read -r line; do
  for n in 1 2 3 4 5 6 7 8; do n=$(echo "$n"; echo; echo; echo; echo; echo; echo; echo); done
  echo "$line" | sed 's/.*"src":\("[^"]*"\),"dest":\("[^"]*"\)/{"src":\2,"dest":\1/; s/"type":"[a-z]*/&_ok/; s/msg_id/in_reply_to/'
done
