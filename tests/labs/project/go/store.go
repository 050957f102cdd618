// from part 3
// The key-value store. Each node applies the same commands in the same order, so all have the same state.

package main

// State is all that the log decides.
type State struct {
	Store *Store `json:",omitempty"`

	// from part 5
	Shards *Shards `json:",omitempty"`
	// from part 3
}

type Store struct {
	Values   map[int]any
	Sessions map[string]Answer // by client. It has one request open, so only its last answer can be needed again
}

func newStore() *Store {
	return &Store{map[int]any{}, map[string]Answer{}}
}

func (s *Store) applyOnce(command Command) *Answer {
	last := s.Sessions[command.Client]
	if command.MsgID < last.InReplyTo {
		return nil
	}
	if command.MsgID > last.InReplyTo {
		last = s.execute(command)
		last.InReplyTo = command.MsgID
		s.Sessions[command.Client] = last
	}
	return &last
}

func (s *Store) execute(command Command) Answer {
	value, exists := s.Values[command.Key]
	switch {
	case command.Type == "write" || command.Type == "append" && !exists:
		s.Values[command.Key] = command.Value
	case !exists:
		return Answer{Code: 20}
	case command.Type == "read":
		return Answer{Value: value}
	case command.Type == "append":
		s.Values[command.Key] = value.(string) + command.Value.(string)
	case value != command.From:
		return Answer{Code: 22}
	default:
		s.Values[command.Key] = command.To
	}
	return Answer{}
}
