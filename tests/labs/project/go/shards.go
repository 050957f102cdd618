// from part 5
// The state of a group that owns some shards. It changes only through the log.
//
// A group takes the configurations one by one. A shard that it loses is frozen at once, and offered to its new owner. The group takes
// the next configuration only when all its moves of this one are complete. So at most one group serves a shard at any time.

package main

const wrongGroup = 1001

type Shards struct {
	Group  string
	Number int
	Owners []string
	Stores map[int]*Store // those that it serves, and those that it still has to hand over
}

func newShards(group string, owners []string) *Shards {
	s := &Shards{Group: group, Owners: owners, Stores: map[int]*Store{}}
	for shard := range owners {
		if s.owns(shard) {
			s.Stores[shard] = newStore()
		}
	}
	return s
}

func (s *Shards) owns(shard int) bool   { return s.Owners[shard] == s.Group }
func (s *Shards) awaits(shard int) bool { return s.owns(shard) && s.Stores[shard] == nil }
func (s *Shards) offers(shard int) bool { return !s.owns(shard) && s.Stores[shard] != nil }

func (s *Shards) settled() bool {
	for shard := range s.Owners {
		if s.awaits(shard) || s.offers(shard) {
			return false
		}
	}
	return true
}

func (c *Command) isMove() bool {
	return c.Type == "config_ok" || c.Type == "install" || c.Type == "installed"
}

// needs says whether a move would change anything.
func (s *Shards) needs(move Command) bool {
	switch move.Type {
	case "config_ok":
		return move.Number == s.Number+1 && s.settled()
	case "install":
		return move.Number == s.Number && s.awaits(move.Shard)
	default:
		return move.Number == s.Number && s.offers(move.Shard)
	}
}

func (s *Shards) apply(command Command) *Answer {
	if !command.isMove() {
		if !s.owns(command.Shard) || s.awaits(command.Shard) {
			return &Answer{InReplyTo: command.MsgID, Code: wrongGroup}
		}
		return s.Stores[command.Shard].applyOnce(command)
	}
	if !s.needs(command) {
		return nil
	}
	switch command.Type {
	case "config_ok":
		s.Number, s.Owners = command.Number, command.Owners
	case "install":
		s.Stores[command.Shard] = newStore()
		decode(encode(command.Store), s.Stores[command.Shard]) // a copy, because the log keeps the command as it was
	default:
		delete(s.Stores, command.Shard)
	}
	return nil
}

func (n *Node) poll() {
	setTimer("poll", heartbeatInterval/2)
	if !n.raft.leads() {
		return
	}
	s := n.state.Shards
	if s.settled() {
		send("controller", "config", map[string]int{"number": s.Number + 1})
	}
	for shard, owner := range s.Owners {
		if s.offers(shard) {
			for _, node := range n.init.Groups[owner] {
				send(node, "install", map[string]any{"number": s.Number, "shard": shard, "store": s.Stores[shard]})
			}
		}
	}
}

func (n *Node) onMove(from string, move Command) {
	if !n.raft.leads() {
		return
	}
	if n.state.Shards.needs(move) {
		n.raft.propose(move)
	} else if move.Type == "install" && move.Number <= n.state.Shards.Number {
		send(from, "installed", map[string]int{"number": move.Number, "shard": move.Shard})
	}
}
