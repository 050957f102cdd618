// Raft, after figure 2 of "In Search of an Understandable Consensus Algorithm" (Ongaro and Ousterhout, 2014).
//
// Where the paper leaves a choice, this is the other one than in the Python solution: a new leader appends an empty entry, a message
// has a limited number of entries, and a leader does not wait for an answer before it sends the next ones.

package main

import (
	// from part 4
	"encoding/json"
	// from part 1
	"math/rand"
	// from part 2
	"sort"
	// from part 1
	"time"
)

const (
	heartbeatInterval = 100 * time.Millisecond
	electionTimeout   = 300 * time.Millisecond // and up to twice as long
)

// from part 2
const mostEntries = 16

// An Entry without a command is that of a new leader.
type Entry struct {
	Term    int
	Command *Command `json:",omitempty"`
}

// A Position names an entry.
type Position struct {
	Term  int
	Index int
}

// from part 1
// Durable is what survives a crash.
type Durable struct {
	Term     int
	VotedFor string

	// from part 2
	Base Position // of the entry before Log
	Log  []Entry

	// from part 4
	Snapshot json.RawMessage `json:",omitempty"`
	// from part 1
}

// Wire has the members of all messages between peers.
type Wire struct {
	Term int
	OK   bool `json:",omitempty"`

	// from part 2
	At      *Position `json:",omitempty"`
	Entries []Entry   `json:",omitempty"`
	Index   int       `json:",omitempty"` // the leader's commit index; in an answer, how far the logs may match

	// from part 4
	Snapshot json.RawMessage `json:",omitempty"`
	// from part 1
}

type Raft struct {
	Durable
	name   string
	peers  []string
	leader string
	votes  map[string]bool // nil: it is no candidate

	// from part 2
	commit int
	next   map[string]int
	match  map[string]int
	// from part 1
}

func newRaft(init Init) *Raft {
	r := &Raft{name: init.NodeID}
	for _, name := range init.NodeIDs {
		if name != r.name {
			r.peers = append(r.peers, name)
		}
	}
	if init.Saved != nil {
		decode(init.Saved, &r.Durable)
	}
	// from part 2
	r.commit = r.Base.Index
	// from part 1
	r.waitForLeader()
	return r
}

func (r *Raft) leads() bool   { return r.leader == r.name }
func (r *Raft) majority() int { return (len(r.peers)+1)/2 + 1 }

func (r *Raft) onMessage(message Message) {
	var body Wire
	decode(message.Body, &body)
	if body.Term > r.Term {
		r.Term, r.VotedFor, r.leader, r.votes = body.Term, "", "", nil
		save(r.Durable)
	}
	if body.Term < r.Term {
		if message.Type != "newer_term" {
			send(message.From, "newer_term", Wire{Term: r.Term})
		}
		return
	}
	switch message.Type {
	case "ask_vote":
		r.onAskVote(message.From, body)
	case "vote":
		r.onVote(message.From, body)
	case "entries":
		r.follow(message.From)
		// from part 2
		r.onEntries(message.From, body)
	case "stored":
		r.onStored(message.From, body)
	// from part 4
	case "snapshot":
		r.follow(message.From)
		r.onSnapshot(message.From, body)
		// from part 1
	}
}

func (r *Raft) onTimer(name string) {
	if name == "election" {
		r.waitForLeader()
		if !r.leads() {
			r.startElection()
		}
	} else if r.leads() {
		r.heartbeat()
	}
}

// Elections (section 5.2)

func (r *Raft) waitForLeader() {
	setTimer("election", electionTimeout+time.Duration(rand.Int63n(int64(electionTimeout))))
}

func (r *Raft) follow(leader string) {
	r.leader, r.votes = leader, nil
	r.waitForLeader()
}

func (r *Raft) startElection() {
	r.Term++
	r.VotedFor, r.leader, r.votes = r.name, "", map[string]bool{r.name: true}
	save(r.Durable)
	request := Wire{Term: r.Term}
	// from part 2
	request.At = r.position(r.last())
	// from part 1
	for _, peer := range r.peers {
		send(peer, "ask_vote", request)
	}
}

func (r *Raft) onAskVote(from string, body Wire) {
	granted := r.VotedFor == "" || r.VotedFor == from
	// from part 2
	own := r.position(r.last()) // section 5.4.1
	granted = granted && (body.At.Term > own.Term || body.At.Term == own.Term && body.At.Index >= own.Index)
	// from part 1
	if granted {
		r.VotedFor = from
		save(r.Durable)
		r.waitForLeader()
	}
	send(from, "vote", Wire{Term: r.Term, OK: granted})
}

func (r *Raft) onVote(from string, body Wire) {
	if r.votes == nil || !body.OK {
		return
	}
	r.votes[from] = true
	if len(r.votes) < r.majority() {
		return
	}
	r.leader, r.votes = r.name, nil
	// from part 2
	r.next, r.match = map[string]int{}, map[string]int{}
	for _, peer := range r.peers {
		r.next[peer] = r.last() + 1
	}
	r.Log = append(r.Log, Entry{Term: r.Term}) // it commits what earlier leaders have left (section 8)
	save(r.Durable)
	// from part 1
	r.heartbeat()
}

func (r *Raft) heartbeat() {
	setTimer("heartbeat", heartbeatInterval)
	for _, peer := range r.peers {
		// from part 1 to 1
		send(peer, "entries", Wire{Term: r.Term})
		// from part 2
		r.replicate(peer)
		// from part 1
	}
}

// from part 2

// The log (section 5.3). Its first index is 1.

func (r *Raft) last() int                { return r.Base.Index + len(r.Log) }
func (r *Raft) behind(index int) []Entry { return r.Log[index-r.Base.Index:] }

func (r *Raft) position(index int) *Position {
	if index == r.Base.Index {
		return &Position{r.Base.Term, index}
	}
	return &Position{r.behind(index - 1)[0].Term, index}
}

func (r *Raft) has(at Position) bool {
	return at.Index < r.Base.Index || at.Index <= r.last() && *r.position(at.Index) == at
}

// A leader without a majority gets the same request again and again, so its log has each only once.
func (r *Raft) propose(command Command) {
	for _, entry := range r.behind(r.commit) {
		if entry.Command != nil && entry.Command.repeats(command) {
			return
		}
	}
	r.Log = append(r.Log, Entry{r.Term, &command})
	save(r.Durable)
	r.heartbeat()
}

func (r *Raft) replicate(peer string) {
	before := r.next[peer] - 1
	// from part 4
	if before < r.Base.Index {
		send(peer, "snapshot", Wire{Term: r.Term, At: &r.Base, Snapshot: r.Snapshot})
		r.next[peer] = r.Base.Index + 1
		return
	}
	// from part 2
	entries := r.behind(before)
	if len(entries) > mostEntries {
		entries = entries[:mostEntries]
	}
	send(peer, "entries", Wire{Term: r.Term, At: r.position(before), Entries: entries, Index: r.commit})
	r.next[peer] += len(entries)
}

func (r *Raft) onEntries(from string, body Wire) {
	if !r.has(*body.At) {
		send(from, "stored", Wire{Term: r.Term, Index: r.commit})
		return
	}
	for i, entry := range body.Entries {
		index := body.At.Index + 1 + i
		if !r.has(Position{entry.Term, index}) { // a late message must not cut off what came after it
			r.Log = append(r.Log[:index-1-r.Base.Index], body.Entries[i:]...)
			save(r.Durable)
			break
		}
	}
	end := body.At.Index + len(body.Entries)
	if body.Index > end {
		body.Index = end
	}
	if body.Index > r.commit {
		r.commit = body.Index
	}
	send(from, "stored", Wire{Term: r.Term, OK: true, Index: end})
}

func (r *Raft) onStored(from string, body Wire) {
	if !r.leads() {
		return
	}
	news := body.Index > r.match[from]
	if news {
		r.match[from] = body.Index // what a follower has committed matches too
	}
	if !body.OK || r.next[from] <= r.match[from] {
		r.next[from] = r.match[from] + 1
	}
	if news && r.next[from] <= r.last() { // otherwise the next heartbeat does it, so no doubled answer doubles the traffic
		r.replicate(from)
	}
	stored := []int{r.last()}
	for _, peer := range r.peers {
		stored = append(stored, r.match[peer])
	}
	sort.Ints(stored)
	onMajority := stored[len(stored)-r.majority()]
	if onMajority > r.commit && r.position(onMajority).Term == r.Term { // section 5.4.2
		r.commit = onMajority
	}
}

// from part 4

// Snapshots (section 7)

// The entries behind the snapshot stay if they follow that very entry.
func (r *Raft) compact(at Position, state json.RawMessage) {
	var kept []Entry
	if r.has(at) {
		kept = append(kept, r.behind(at.Index)...)
	}
	r.Base, r.Log, r.Snapshot = at, kept, state
	save(r.Durable)
}

func (r *Raft) onSnapshot(from string, body Wire) {
	if body.At.Index > r.commit {
		r.compact(*body.At, body.Snapshot)
		r.commit = body.At.Index
	}
	send(from, "stored", Wire{Term: r.Term, OK: true, Index: body.At.Index})
}
