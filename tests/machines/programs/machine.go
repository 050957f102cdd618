// Prints what depends on Go's random numbers, its addresses and the order of its goroutines.
package main

import (
	"fmt"
	"io"
	"net"
	"runtime"
	"sync"
	"time"
)

func main() {
	names := map[string]bool{"a": true, "b": true, "c": true, "d": true, "e": true, "f": true, "g": true, "h": true, "i": true}
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	var senders sync.WaitGroup
	for name := range names {
		senders.Add(1)
		go func(name string) {
			defer senders.Done()
			connection, _ := net.Dial("tcp", listener.Addr().String())
			fmt.Fprintf(connection, "%s %p", name, &make([]byte, 1<<20)[0])
			connection.Close()
		}(name)
	}
	for range names {
		connection, _ := listener.Accept()
		text, _ := io.ReadAll(connection)
		fmt.Println(string(text), time.Now().UnixNano())
	}
	senders.Wait()
	runtime.GC()
}
