// An adapter for Badger, with synchronous writes and small files.
package main

import (
	"errors"

	"github.com/dgraph-io/badger/v4"

	"protocol"
)

var db *badger.DB

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"kv", "durable"}, nil
	case "open":
		db, err = badger.Open(badger.DefaultOptions(args[0]).
			WithSyncWrites(true).
			WithMemTableSize(64 << 10).
			WithValueThreshold(1 << 10).
			WithValueLogFileSize(1 << 20).
			WithBlockCacheSize(1 << 20).
			WithLoggingLevel(badger.WARNING))
		return nil, err
	case "close":
		return nil, db.Close()
	case "put":
		return nil, db.Update(func(txn *badger.Txn) error { return txn.Set([]byte(args[0]), []byte(args[1])) })
	case "get":
		return get(args[0])
	case "delete":
		return nil, db.Update(func(txn *badger.Txn) error { return txn.Delete([]byte(args[0])) })
	}
	return nil, protocol.ErrUnsupported
}

func get(key string) ([]string, error) {
	txn := db.NewTransaction(false)
	defer txn.Discard()
	item, err := txn.Get([]byte(key))
	if errors.Is(err, badger.ErrKeyNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	value, err := item.ValueCopy(nil)
	return []string{protocol.Word(value)}, err
}

func main() {
	protocol.Serve(handle)
}
