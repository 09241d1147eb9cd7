// An adapter for hashicorp/raft-wal.
package main

import (
	"log"

	wal "github.com/hashicorp/raft-wal"

	"raftstore"
)

func main() {
	raftstore.Serve(func(dir string) (raftstore.Store, error) {
		store, err := wal.Open(dir, wal.WithSegmentSize(128<<10))
		if err != nil {
			// A failed Open keeps its lock on wal-meta.db, so another one in this process would never return.
			log.Fatal(err)
		}
		return store, nil
	})
}
