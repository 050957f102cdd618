// Two things that the phones at a party share. This is the only file that you change.
//
// Each phone has a GuestCount and a ShoppingList of its own. Now and then it sends them to the other phones, whole, with all
// fields. So you write no messages: you decide what a phone remembers, and how it merges what another phone knows.
//
// The fields are kept as JSON. So their names begin with a capital, and the keys of maps are texts. `phone` is the name of this phone.
package main

import (
	"encoding/json"
	"os"
)

// How many guests are there? Three people count at three doors.
type GuestCount struct {
	Guests int
}

func newGuestCount() *GuestCount { return &GuestCount{} }

func (c *GuestCount) come(phone string)  { c.Guests++ }
func (c *GuestCount) leave(phone string) { c.Guests-- }

// What the phone shows: all guests that it has heard of.
func (c *GuestCount) total() int { return c.Guests }

// The count of another phone arrives. It may be old, and it may arrive twice.
func (c *GuestCount) merge(other *GuestCount) {}

// What must we buy? All phones can change the list.
type ShoppingList struct {
	Items map[string]bool
}

func newShoppingList() *ShoppingList { return &ShoppingList{Items: map[string]bool{}} }

// Somebody adds an item that this phone does not show, or removes an item that it shows.
func (l *ShoppingList) add(phone, item string)    { l.Items[item] = true }
func (l *ShoppingList) remove(phone, item string) { delete(l.Items, item) }

// What the phone shows.
func (l *ShoppingList) shown() (items []string) {
	for item := range l.Items {
		items = append(items, item)
	}
	return items
}

// The list of another phone arrives. It may be old, and it may arrive twice.
func (l *ShoppingList) merge(other *ShoppingList) {}

// You need not change anything below this line.
type request struct {
	Type, Item   string
	MsgID        int `json:"msg_id"`
	State, Other json.RawMessage
}

func answer(phone string, r request) (state, shows any) {
	if r.Type == "come" || r.Type == "leave" || r.Type == "merge_count" {
		mine, theirs := newGuestCount(), newGuestCount()
		json.Unmarshal(r.State, mine)
		json.Unmarshal(r.Other, theirs)
		switch r.Type {
		case "come":
			mine.come(phone)
		case "leave":
			mine.leave(phone)
		default:
			mine.merge(theirs)
		}
		return mine, mine.total()
	}
	mine, theirs := newShoppingList(), newShoppingList()
	json.Unmarshal(r.State, mine)
	json.Unmarshal(r.Other, theirs)
	switch r.Type {
	case "add":
		mine.add(phone, r.Item)
	case "remove":
		mine.remove(phone, r.Item)
	case "merge_list":
		mine.merge(theirs)
	}
	return mine, mine.shown()
}

func main() {
	for in := json.NewDecoder(os.Stdin); ; {
		var m struct {
			Src, Dest string
			Body      request
		}
		if in.Decode(&m) != nil {
			return
		}
		body := map[string]any{"type": m.Body.Type + "_ok", "in_reply_to": m.Body.MsgID}
		body["state"], body["shows"] = answer(m.Dest, m.Body)
		if err := json.NewEncoder(os.Stdout).Encode(map[string]any{"src": m.Dest, "dest": m.Src, "body": body}); err != nil {
			panic(err)
		}
	}
}
