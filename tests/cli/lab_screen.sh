#!/bin/sh
# A failure of `lab check` fits a screen, and keeps the lines that matter. tests/labs has the same for the labs that need a compiler.
set -eu
# shellcheck source=tests/maelstrom/common.sh
. "$FAULTLINE_SOURCE_DIR/tests/maelstrom/common.sh"
# shellcheck source=tests/labs/screen.sh
. "$FAULTLINE_SOURCE_DIR/tests/labs/screen.sh"

for file in "$FAULTLINE_SOURCE_DIR"/labs/*/lab.json; do
  ! grep -q '"kind": "build"' "$file" || continue
  lab=$(basename "$(dirname "$file")")
  exits 0 "$SIMULATE" lab start "$lab"
  (cd "$lab" && exits 1 "$SIMULATE" lab check)
  fits_screen out
done

needs python3
needs_ptrace
exits 0 "$SIMULATE" lab start ask-twice --language python
cd ask-twice
exits 1 "$SIMULATE" lab check
fits_screen ../out
says out 'A short run with this mistake:'
says out 'its [a-z]* to [a-z]* is lost'
says out 'links that lose [0-9]*% of the messages'
says out 'story build/lab export failures/1.json --to story'
# A receipt has no fields, and yet its loss is the cause.
for seed in 1 2 3 4 5 6; do
  exits 1 build/lab run 1-lost-messages.json --seed "$seed" --bundle lost.json
  exits 1 build/lab replay lost.json
  cat ../out
done >../stories
says stories 'its receipt to [a-z]* is lost'

# Of a traceback, the error and the innermost line of the student stay.
cp bank.py skeleton
sed 's/self.balance += body\["coins"\]/json.loads("coins")/' skeleton >bank.py
exits 1 "$SIMULATE" lab check
fits_screen ../out
says out 'JSONDecodeError: Expecting value'
sed 's/+= body\["coins"\]/+= body["cions"]/' skeleton >bank.py
exits 1 "$SIMULATE" lab check
fits_screen ../out
says out "File \"bank.py\", line $(grep -n cions bank.py | cut -d: -f1), in on_message self.balance += .*KeyError: 'cions'"
says out 'bank from [a-z]*: deposit'

# A teller that sends heartbeats. They are the newest lines of the run, and yet the deposits get the room.
python3 - <<'END'
text = open("skeleton").read()
text = text.replace("        self.coins = 0  #", '        set_timer("beat", 0.5)\n        self.coins = 0  #')
text = text.replace("        pass\n", '        send("bank", {"type": "beat"})\n        set_timer("beat", 0.5)\n', 1)
text = text.replace("        self.balance += ", '        if body["type"] == "beat":\n            return\n        self.balance += ')
open("bank.py", "w").write(text)
END
exits 1 "$SIMULATE" lab check
fits_screen ../out
says out 'bank from [a-z]*: deposit'
no_match ': beat$' ../out || fail "heartbeats take the room: $(cat ../out)"
exits 0 build/lab export failures/1.json --to story
says out ': beat '
