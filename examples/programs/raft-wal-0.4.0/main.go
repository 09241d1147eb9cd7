// An adapter for the last release of hashicorp/raft-wal that has the bug in its truncation.
package main

import (
	"errors"

	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"raftstore"
)

// This release does not close its metadata, whose lock would then block the next Open of the same process.
type store struct {
	*wal.WAL
	metadata *metadb.BoltMetaDB
}

func (s store) Close() error {
	return errors.Join(s.WAL.Close(), s.metadata.Close())
}

func main() {
	raftstore.Serve(func(dir string) (raftstore.Store, error) {
		metadata := &metadb.BoltMetaDB{}
		log, err := wal.Open(dir, wal.WithSegmentSize(64<<10), wal.WithMetaStore(metadata))
		return store{log, metadata}, err
	})
}
