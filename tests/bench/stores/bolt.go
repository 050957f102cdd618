// bolt large|small: as commits.py, with bbolt. That always maps its file, so the commits go to the large store or to a small one.
package main

import (
	"bytes"
	"os"
	"strconv"

	"go.etcd.io/bbolt"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func put(store *bbolt.DB, from, to int, value []byte) {
	must(store.Update(func(tx *bbolt.Tx) error {
		bucket, err := tx.CreateBucketIfNotExists([]byte("values"))
		must(err)
		for key := from; key < to; key++ {
			must(bucket.Put([]byte(strconv.Itoa(key)), value))
		}
		return nil
	}))
}

func open(path string) *bbolt.DB {
	store, err := bbolt.Open(path, 0o600, nil)
	must(err)
	return store
}

func main() {
	store := open("large")
	put(store, 0, 8192, bytes.Repeat([]byte("x"), 4000))
	if os.Args[1] == "small" {
		must(store.Close())
		store = open("small")
	}
	for key := 0; key < 200; key++ {
		put(store, key, key+1, []byte("y"))
	}
}
