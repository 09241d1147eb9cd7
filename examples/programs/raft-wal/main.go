// An adapter for hashicorp/raft-wal.
package main

import (
	wal "github.com/hashicorp/raft-wal"

	"raftstore"
)

func main() {
	raftstore.Serve(func(dir string) (raftstore.Store, error) {
		return wal.Open(dir, wal.WithSegmentSize(128<<10))
	})
}
