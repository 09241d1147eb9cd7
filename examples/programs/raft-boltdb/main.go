// An adapter for hashicorp/raft-boltdb, with the release of bbolt that it requires.
package main

import (
	"path/filepath"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"raftstore"
)

func main() {
	raftstore.Serve(func(dir string) (raftstore.Store, error) {
		return raftboltdb.NewBoltStore(filepath.Join(dir, "raft.db"))
	})
}
