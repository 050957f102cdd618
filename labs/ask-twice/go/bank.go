// A bank, and the teller through which its customers talk to it. This is the only file that you change.
//
//	send(to, Body{Type: "deposit"})           sends a message. `to` is a name, such as "bank" or `from`
//	setTimer("late", 200*time.Millisecond)    calls the teller's onTimer("late") after 200 ms. If this timer is set already, it moves
//	save(value)                               writes a value to the disk, as JSON. All messages of this function wait until it is there
//	saved(&value)                             reads it again, in start()
//	println(...)                              writes a line that the viewer shows. Do not print to stdout
package main

import (
	"encoding/json"
	"os"
	"time"
)

// The messages "deposit" and "receipt". You may add fields, and other types.
type Body struct {
	Type  string `json:"type"`
	Coins int    `json:"coins,omitempty"`
}

// Each customer has a teller of its own, and gives it one deposit at a time.
type Teller struct {
	coins int // of the open deposit; 0: there is none
}

// The customer's computer starts, perhaps after a crash. Then all fields have their first values again.
func (t *Teller) start() {}

// The customer hands over coins. The next deposit comes only after onMessage has returned true.
func (t *Teller) deposit(coins int) {
	t.coins = coins
	send("bank", Body{Type: "deposit", Coins: coins})
}

// A receipt arrives. Returns true if the open deposit is done now.
func (t *Teller) onMessage(body Body) bool {
	t.coins = 0
	return true
}

func (t *Teller) onTimer(name string) {}

type Bank struct {
	Balance int // the coins of all customers together
}

// The bank's computer starts, perhaps after a crash.
func (b *Bank) start() {}

func (b *Bank) onMessage(from string, body Body) {
	b.Balance += body.Coins
	send(from, Body{Type: "receipt"})
}

// You need not change anything below this line.
var (
	teller Teller
	bank   Bank
	setup  struct {
		MsgID  int    `json:"msg_id"`
		NodeID string `json:"node_id"`
		Saved  json.RawMessage
	}
)

func save(value any) { write("disk", map[string]any{"type": "save", "value": value}) }

func saved(value any) { json.Unmarshal(setup.Saved, value) }

func handle(from string, raw json.RawMessage) {
	var body Body
	var pay struct{ Coins int }
	json.Unmarshal(raw, &body)
	switch {
	case me == "":
		json.Unmarshal(raw, &setup)
		if me = setup.NodeID; me == "bank" {
			bank.start()
		} else {
			teller.start()
		}
		defer write(from, map[string]any{"type": "init_ok", "in_reply_to": setup.MsgID})
	case me == "bank":
		bank.onMessage(from, body)
	case from == "customer":
		json.Unmarshal(raw, &pay)
		teller.deposit(pay.Coins)
	case teller.onMessage(body):
		write("customer", map[string]any{"type": "done"})
	}
	if me == "bank" {
		write("board", map[string]any{"type": "write", "balance": bank.Balance})
	}
}

var (
	me     string
	events = make(chan func())
	timers = map[string]*time.Timer{}
)

func write(to string, body any) {
	json.NewEncoder(os.Stdout).Encode(map[string]any{"src": me, "dest": to, "body": body})
}

func send(to string, body Body) { write(to, body) }

func setTimer(name string, after time.Duration) {
	var timer *time.Timer
	timer = time.AfterFunc(after, func() {
		events <- func() {
			if timers[name] == timer { // it was not set again
				teller.onTimer(name)
			}
		}
	})
	timers[name] = timer
}

// One goroutine handles all messages and timers, so your code needs no lock.
func main() {
	go func() {
		for in := json.NewDecoder(os.Stdin); ; {
			var m struct {
				Src  string
				Body json.RawMessage
			}
			if in.Decode(&m) != nil {
				os.Exit(0)
			}
			events <- func() { handle(m.Src, m.Body) }
		}
	}()
	for event := range events {
		event()
	}
}
