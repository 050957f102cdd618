// The solution of any part, with a goroutine for each message, each timer and each send. solution.sh renames its Node to Core.
//
// So a message leaves some time after its save, and the monitor is often answered before the message that it followed is handled.

package main

import "sync"

type Node struct {
	mu   sync.Mutex
	core *Core
}

func newNode(init Init) *Node { return &Node{core: newCore(init)} }

func (n *Node) locked(work func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	work()
}

func (n *Node) onMessage(message Message) { go n.locked(func() { n.core.onMessage(message) }) }
func (n *Node) onTimer(name string)       { go n.locked(func() { n.core.onTimer(name) }) }

func (n *Node) status(from int) (status Status) {
	n.locked(func() { status = n.core.status(from) })
	return status
}

// The body is encoded under the caller's lock, because it shares memory with the log.
func sendLater(to string, kind string, body any) { go send(to, kind, encode(body)) }
