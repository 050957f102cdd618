// A key-value store over HTTP, with a file for each key: go build server.go
//
// A put writes a new file, syncs it, and renames it. Only with -sync-folder is the new name durable before the answer.
package main

import (
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"path"
	"sync"
)

var syncFolder = flag.Bool("sync-folder", false, "sync the folder after each rename")
var mutex sync.Mutex

func syncPath(name string) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return file.Sync()
}

func put(name string, value io.Reader) error {
	bytes, err := io.ReadAll(value)
	if err == nil {
		err = os.WriteFile("new", bytes, 0o600)
	}
	if err == nil {
		err = syncPath("new")
	}
	if err == nil {
		err = os.Rename("new", name)
	}
	if err == nil && *syncFolder {
		err = syncPath(".")
	}
	return err
}

func serve(answer http.ResponseWriter, request *http.Request) {
	mutex.Lock()
	defer mutex.Unlock()
	name := "key-" + path.Base(request.URL.Path)
	var value []byte
	var err error
	if request.Method == http.MethodPut {
		err = put(name, request.Body)
	} else if value, err = os.ReadFile(name); errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	if err != nil {
		http.Error(answer, err.Error(), http.StatusInternalServerError)
		return
	}
	answer.Write(value)
}

func main() {
	flag.Parse()
	// After a kill, the last rename may be visible and not yet durable.
	if err := syncPath("."); err != nil {
		log.Fatal(err)
	}
	log.Print("listening on port 8080")
	log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(serve)))
}
