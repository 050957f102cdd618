// This file connects your Node to the simulator. It belongs to the lab. You need only its types, and the functions before main.
//
// It calls one method of your Node at a time, so you need no goroutines and no locks.

package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"math/rand"
	"os"
	"syscall"
	"time"
)

// Init is what a node is told at each start.
type Init struct {
	NodeID       string              `json:"node_id"`
	NodeIDs      []string            `json:"node_ids"` // all nodes of its group, also itself
	Saved        json.RawMessage     `json:"saved"`    // nil: nothing is on the disk
	MaxDiskBytes int                 `json:"max_disk_bytes"`
	Group        string              `json:"group"` // these three come only in part 5
	Groups       map[string][]string `json:"groups"`
	Owners       []string            `json:"owners"`
}

// Status is the answer to the monitor.
type Status struct {
	Term      int    `json:"term"`
	Leader    string `json:"leader"`    // "": it knows none in this term
	Committed []any  `json:"committed"` // only in part 2
}

// Message has arrived. decode(message.Body, &value) reads its other members.
type Message struct {
	From string
	Type string
	Body json.RawMessage
}

var runtimeState struct {
	name     string
	timers   map[string]time.Time
	saved    []byte
	messages []byte
}

// send sends a message, which may be lost, late or doubled. The body is a map, or a struct whose fields begin with capital letters.
func send(to string, kind string, body any) {
	runtimeState.messages = append(runtimeState.messages, messageLine(to, kind, body)...)
}

// save replaces what is on the disk. No message leaves before it is safe there. It returns a little more than its size in bytes.
func save(value any) int {
	runtimeState.saved = messageLine("disk", "save", struct {
		Value any `json:"value"`
	}{value})
	return len(runtimeState.saved)
}

// setTimer calls onTimer(name) once, after that time. If this timer is set already, it moves.
func setTimer(name string, after time.Duration) {
	runtimeState.timers[name] = time.Now().Add(after)
}

func cancelTimer(name string) {
	delete(runtimeState.timers, name)
}

// encode turns a value into JSON, and decode does the opposite. Both end the program if the value does not fit.
func encode(value any) json.RawMessage {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return text
}

func decode(text json.RawMessage, into any) {
	if err := json.Unmarshal(text, into); err != nil {
		panic(err)
	}
}

func main() {
	rand.Seed(time.Now().UnixNano()) // before Go 1.20, all nodes would draw the same numbers
	runtimeState.timers = map[string]time.Time{}
	if err := syscall.SetNonblock(0, true); err != nil { // only then can a read have a deadline
		panic(err)
	}
	stdin := os.NewFile(0, "stdin")
	stdout := os.Stdout
	os.Stdout = os.Stderr // so fmt.Println writes to the log, and cannot spoil a message
	lines := bufio.NewReaderSize(stdin, 1<<16)
	var node *Node
	var line []byte
	for {
		if lines.Buffered() == 0 {
			flushMessages(stdout)
		}
		timer, due := firstTimer()
		if !due.IsZero() && !time.Now().Before(due) {
			cancelTimer(timer)
			node.onTimer(timer)
			continue
		}
		if err := stdin.SetReadDeadline(due); err != nil {
			panic(err)
		}
		part, err := lines.ReadBytes('\n')
		line = append(line, part...)
		if err == nil {
			node = handleLine(node, line)
			line = nil
		} else if err == io.EOF {
			return
		} else if !errors.Is(err, os.ErrDeadlineExceeded) {
			panic(err)
		}
	}
}

func handleLine(node *Node, line []byte) *Node {
	var envelope struct {
		Src  string
		Body json.RawMessage
	}
	var head struct {
		Type  string          `json:"type"`
		MsgID json.RawMessage `json:"msg_id"`
	}
	decode(line, &envelope)
	decode(envelope.Body, &head)
	type answer struct {
		InReplyTo json.RawMessage `json:"in_reply_to"`
		*Status
	}
	switch {
	case node == nil:
		var init Init
		decode(envelope.Body, &init)
		runtimeState.name = init.NodeID
		send(envelope.Src, "init_ok", answer{head.MsgID, nil})
		return newNode(init)
	case envelope.Src == "monitor":
		var request struct{ From int }
		decode(envelope.Body, &request)
		status := node.status(request.From)
		send("monitor", "status_ok", answer{head.MsgID, &status})
	default:
		node.onMessage(Message{envelope.Src, head.Type, envelope.Body})
	}
	return node
}

// The time is zero if no timer is set.
func firstTimer() (first string, due time.Time) {
	for name, at := range runtimeState.timers {
		if due.IsZero() || at.Before(due) {
			first, due = name, at
		}
	}
	return first, due
}

func messageLine(to string, kind string, body any) []byte {
	members := "}"
	if text := string(encode(body)); text != "null" && text != "{}" {
		members = "," + text[1:]
	}
	head := `{"src":` + string(encode(runtimeState.name)) + `,"dest":` + string(encode(to))
	return []byte(head + `,"body":{"type":` + string(encode(kind)) + members + "}\n")
}

func flushMessages(stdout *os.File) {
	text := append(runtimeState.saved, runtimeState.messages...)
	runtimeState.saved, runtimeState.messages = nil, nil
	if len(text) == 0 {
		return
	}
	if _, err := stdout.Write(text); err != nil {
		panic(err)
	}
}
