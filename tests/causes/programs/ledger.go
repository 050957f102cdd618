// Bugs of a Go program. The first argument chooses one, and the second is a value that varies.
package main

import (
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strconv"
	"time"
)

type ledger struct{ entries []int }

func (l *ledger) entry(i int) int { return l.entries[i] }
func (l *ledger) undo(i int) int  { return l.entries[i-1] }
func visit(depth int) int         { return descend(depth+1) + 1 }
func descend(depth int) int       { return visit(depth+1) + 1 }

func serve(bug string, value int) {
	book := &ledger{entries: make([]int, value%7)}
	switch bug {
	case "entry":
		book.entry(value)
	case "undo":
		book.undo(value)
	case "nil":
		book = nil
		book.entry(value)
	case "lease":
		panic(fmt.Errorf("lease %x expired %v ago, at %s", time.Now().UnixNano(), time.Duration(value*value*value), time.Now().Format(time.UnixDate)))
	case "fatal":
		_, err := os.Open(fmt.Sprintf("%s/segment-%d.wal", os.Getenv("PWD"), value))
		log.Fatal("cannot replay: ", err)
	case "recursion":
		debug.SetMaxStack(1 << 16)
		if value%2 == 0 {
			visit(0)
		}
		descend(0)
	}
}

func main() {
	value, _ := strconv.Atoi(os.Args[2])
	if value%2 == 1 {
		log.Printf("error: dial tcp 10.0.0.%d:5432: connect: connection refused", value%250)
	}
	for i := 0; i < value%5; i++ {
		go time.Sleep(time.Hour)
	}
	go serve(os.Args[1], value)
	time.Sleep(time.Hour)
}
