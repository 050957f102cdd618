// A broadcast node that sends its neighbours, five times a second, what they have not confirmed. Each message has its own goroutine.
//
//	go build -o node broadcast.go
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
	"sync"
	"time"
)

type Message struct {
	Src  string
	Body struct {
		Type     string
		MsgID    int    `json:"msg_id"`
		NodeID   string `json:"node_id"`
		Topology map[string][]string
		Message  int
		Messages []int
	}
}

var (
	lock        sync.Mutex
	me          string
	known       = map[int]bool{}
	unconfirmed = map[string]map[int]bool{} // by neighbour
	out         = json.NewEncoder(os.Stdout)
)

func send(dest string, body map[string]any) {
	out.Encode(map[string]any{"src": me, "dest": dest, "body": body})
}

func list(set map[int]bool) []int {
	all := []int{}
	for number := range set {
		all = append(all, number)
	}
	return all
}

func learn(number int, source string) {
	for neighbour, waiting := range unconfirmed {
		if !known[number] && neighbour != source {
			waiting[number] = true
		}
	}
	known[number] = true
}

func handle(m Message) {
	lock.Lock()
	defer lock.Unlock()
	reply := map[string]any{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.MsgID}
	switch m.Body.Type {
	case "init":
		me = m.Body.NodeID
	case "topology":
		for _, neighbour := range m.Body.Topology[me] {
			unconfirmed[neighbour] = map[int]bool{}
		}
	case "broadcast":
		learn(m.Body.Message, m.Src)
	case "read":
		reply["messages"] = list(known)
	case "gossip":
		for _, number := range m.Body.Messages {
			learn(number, m.Src)
		}
		reply = map[string]any{"type": "confirm", "messages": m.Body.Messages}
	case "confirm":
		for _, number := range m.Body.Messages {
			delete(unconfirmed[m.Src], number)
		}
		return
	}
	send(m.Src, reply)
}

func main() {
	go func() {
		for range time.Tick(200 * time.Millisecond) {
			lock.Lock()
			for neighbour, waiting := range unconfirmed {
				if len(waiting) > 0 {
					send(neighbour, map[string]any{"type": "gossip", "messages": list(waiting)})
				}
			}
			lock.Unlock()
		}
	}()
	for in := json.NewDecoder(bufio.NewReader(os.Stdin)); ; {
		var m Message
		if err := in.Decode(&m); err != nil {
			log.Fatal(err)
		}
		go handle(m)
	}
}
