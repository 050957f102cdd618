// Your node. Each server runs this program by itself. You may add files, and use Go's standard library.
//
//	send(to, "hello", Hello{Term: 3})         sends a message. Only fields that begin with a capital letter are sent
//	decode(message.Body, &hello)              reads one
//	setTimer("late", 200*time.Millisecond)    calls onTimer("late") then. If this timer is set already, it moves
//	cancelTimer("late")
//	save(Durable{Term: 3})                    replaces what is on the disk. After a crash, init.Saved has it
//	rand.Intn(300)                            follows the seed, as do all clocks
//	fmt.Println(...)                          writes a line that the viewer shows
//
// Any goroutine may call these. If you start one, guard your Node with a sync.Mutex, also in status.
// Clients want small letters: give such fields a tag, as in `json:"in_reply_to"`.
package main

type Node struct {
	name   string
	peers  []string
	term   int
	leader string // of this term, if this node knows it
}

// newNode is called at each start, also after a crash.
func newNode(init Init) *Node {
	node := &Node{name: init.NodeID}
	for _, name := range init.NodeIDs {
		if name != node.name {
			node.peers = append(node.peers, name)
		}
	}
	return node
}

func (n *Node) onMessage(message Message) {
}

func (n *Node) onTimer(name string) {
}

// The monitor asks this after each message of a peer, and now and then.
// In part 2, from is the first index that it wants to see. Otherwise it is 0.
func (n *Node) status(from int) Status {
	return Status{Term: n.term, Leader: n.leader}
}
