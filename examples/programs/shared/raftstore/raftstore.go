// Package raftstore is the adapter for any log store of hashicorp/raft.
package raftstore

import (
	"fmt"
	"io"

	"github.com/hashicorp/raft"

	"protocol"
)

// A Store is a log that can be closed.
type Store interface {
	raft.LogStore
	io.Closer
}

// Serve answers chronik's requests with the stores that open returns.
func Serve(open func(dir string) (Store, error)) {
	var store Store
	protocol.Serve(func(request string, args []string) (words []string, err error) {
		switch request {
		case "describe":
			return []string{"log", "durable"}, nil
		case "open":
			store, err = open(args[0])
			return nil, err
		case "close":
			return nil, store.Close()
		case "append":
			return nil, appendAt(store, protocol.Number(args[0]), args[1:])
		case "truncate":
			return nil, replaceFrom(store, protocol.Number(args[0]), args[1:])
		case "compact":
			return nil, deleteBefore(store, protocol.Number(args[0]))
		case "read":
			return read(store)
		}
		return nil, protocol.ErrUnsupported
	})
}

func appendAt(store Store, index uint64, values []string) error {
	entries := make([]*raft.Log, len(values))
	for i, value := range values {
		entries[i] = &raft.Log{Index: index + uint64(i), Term: 1, Data: []byte(value)}
	}
	return store.StoreLogs(entries)
}

func replaceFrom(store Store, index uint64, values []string) error {
	last, err := store.LastIndex()
	if err != nil {
		return err
	}
	if err := store.DeleteRange(index, last); err != nil {
		return err
	}
	return appendAt(store, index, values)
}

func deleteBefore(store Store, index uint64) error {
	first, err := store.FirstIndex()
	if err != nil || first >= index {
		return err
	}
	return store.DeleteRange(first, index-1)
}

func read(store Store) ([]string, error) {
	first, err := store.FirstIndex()
	if err != nil {
		return nil, err
	}
	last, err := store.LastIndex()
	if err != nil || last == 0 {
		return nil, err
	}
	words := []string{fmt.Sprint(first)}
	for index := first; index <= last; index++ {
		var entry raft.Log
		if err := store.GetLog(index, &entry); err != nil {
			return nil, fmt.Errorf("entry %d: %w", index, err)
		}
		words = append(words, protocol.Word(entry.Data))
	}
	return words, nil
}
