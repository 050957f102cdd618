// A village in which neighbours pass on rumours. This is the only file that you change. Each house runs it by itself.
//
//	send(to, Body{Type: "news"})              sends a message. `to` is the name of a house, such as `from`
//	setTimer("late", 200*time.Millisecond)    calls onTimer("late") after 200 ms. If this timer is set already, it moves
//	println(...)                              writes a line that the viewer shows. Do not print to stdout
package main

import (
	"encoding/json"
	"os"
	"time"
)

// A visitor sends the type "rumour" with a text. You may add other types and fields for messages between neighbours.
type Body struct {
	Type string `json:"type"`
	Text string `json:"text,omitempty"`
}

type Villager struct {
	board      map[string]bool // a notice board at the door: all rumours that this villager knows
	neighbours []string
}

// `houses` are all 25, row by row. Messages reach only the `neighbours`: above, below, left and right.
func newVillager(name string, houses, neighbours []string) *Villager {
	return &Villager{board: map[string]bool{}, neighbours: neighbours}
}

func (v *Villager) onMessage(from string, body Body) {
	if body.Type == "rumour" {
		v.board[body.Text] = true
	}
}

func (v *Villager) onTimer(name string) {}

// You need not change anything below this line.
var (
	villager *Villager
	houses   []string
	written  = map[string]bool{}
)

func handle(from string, raw json.RawMessage) {
	var setup struct {
		Type     string
		MsgID    int      `json:"msg_id"`
		NodeID   string   `json:"node_id"`
		NodeIDs  []string `json:"node_ids"`
		Topology map[string][]string
	}
	if villager != nil {
		var body Body
		json.Unmarshal(raw, &body)
		villager.onMessage(from, body)
		writeBoard()
		return
	}
	if json.Unmarshal(raw, &setup); setup.Type == "init" {
		me, houses = setup.NodeID, setup.NodeIDs
	} else {
		villager = newVillager(me, houses, setup.Topology[me])
	}
	write(from, map[string]any{"type": setup.Type + "_ok", "in_reply_to": setup.MsgID})
}

func writeBoard() {
	for text := range villager.board {
		if !written[text] {
			written[text] = true
			write("board", map[string]any{"type": "write", "text": text})
		}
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
				villager.onTimer(name)
				writeBoard()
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
