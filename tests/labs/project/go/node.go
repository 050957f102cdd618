// A node: it gives requests to Raft, and applies what Raft has committed.
package main

// from part 2
// A Command is a request with its client.
type Command struct {
	Type   string `json:"type"`
	Client string `json:"client,omitempty"`
	MsgID  int    `json:"msg_id,omitempty"`
	Value  any    `json:"value,omitempty"`

	// from part 3
	Key  int `json:"key,omitempty"`
	From any `json:"from,omitempty"`
	To   any `json:"to,omitempty"`

	// from part 5
	Shard  int      `json:"shard,omitempty"`
	Number int      `json:"number,omitempty"`
	Owners []string `json:"owners,omitempty"`
	Store  *Store   `json:"store,omitempty"`
	// from part 2
}

func (c *Command) repeats(other Command) bool {
	same := c.Type == other.Type && c.Client == other.Client && c.MsgID == other.MsgID
	// from part 5
	same = same && c.Shard == other.Shard && c.Number == other.Number
	// from part 2
	return same
}

// An Answer goes to a client.
type Answer struct {
	InReplyTo int    `json:"in_reply_to"`
	Code      int    `json:"code,omitempty"`
	Leader    string `json:"leader,omitempty"`
	Index     int    `json:"index,omitempty"`
	Value     any    `json:"value,omitempty"`
}

// from part 1
type Node struct {
	init Init
	raft *Raft

	// from part 2
	applied int

	// from part 3
	state State
	// from part 1
}

func newNode(init Init) *Node {
	n := &Node{init: init, raft: newRaft(init)}
	// from part 3
	n.state = State{Store: newStore()}
	// from part 5
	if init.Groups != nil {
		n.state = State{Shards: newShards(init.Group, init.Owners)}
		setTimer("poll", heartbeatInterval)
	}
	// from part 4
	n.applyCommitted()
	// from part 1
	return n
}

func (n *Node) onMessage(message Message) {
	for _, peer := range n.raft.peers {
		if message.From == peer {
			n.raft.onMessage(message)
			// from part 2
			n.applyCommitted()
			// from part 1
			return
		}
	}
	// from part 2
	var command Command
	decode(message.Body, &command)
	// from part 5
	if command.isMove() {
		n.onMove(message.From, command)
		return
	}
	// from part 2
	if !n.raft.leads() {
		send(message.From, "error", Answer{InReplyTo: command.MsgID, Code: 11, Leader: n.raft.leader})
		return
	}
	command.Client = message.From
	n.raft.propose(command)
	// from part 1
}

func (n *Node) onTimer(name string) {
	// from part 5
	if name == "poll" {
		n.poll()
		return
	}
	// from part 1
	n.raft.onTimer(name)
}

func (n *Node) status(from int) Status {
	status := Status{Term: n.raft.Term, Leader: n.raft.leader}
	// from part 2
	for index := from; from > 0 && index <= n.raft.commit; index++ {
		var value any
		if command := n.raft.behind(index - 1)[0].Command; command != nil {
			value = command.Value
		}
		status.Committed = append(status.Committed, value)
	}
	// from part 1
	return status
}

// from part 2

func (n *Node) applyCommitted() {
	// from part 4
	if n.applied < n.raft.Base.Index {
		n.state = State{} // or the maps would keep their old keys
		decode(n.raft.Snapshot, &n.state)
		n.applied = n.raft.Base.Index
	}
	// from part 2
	for n.applied < n.raft.commit {
		command := n.raft.behind(n.applied)[0].Command
		n.applied++
		if command == nil {
			continue
		}
		answer := n.apply(*command)
		if answer == nil || !n.raft.leads() {
			continue
		}
		kind := command.Type + "_ok"
		if answer.Code != 0 {
			kind = "error"
		}
		send(command.Client, kind, answer)
	}
	// from part 4
	// Some more entries that are not committed yet must still fit.
	const bytesOfEntry = 300
	if (n.applied-n.raft.Base.Index)*bytesOfEntry > n.init.MaxDiskBytes/2 && n.init.MaxDiskBytes != 0 {
		n.raft.compact(*n.raft.position(n.applied), encode(n.state))
	}
	// from part 2
}

// It returns the answer for the client, if there is one.
func (n *Node) apply(command Command) *Answer {
	// from part 5
	if n.state.Shards != nil {
		return n.state.Shards.apply(command)
	}
	// from part 3
	if command.Type != "propose" {
		return n.state.Store.applyOnce(command)
	}
	// from part 2
	return &Answer{InReplyTo: command.MsgID, Index: n.applied}
}
