// An adapter for Pebble. Its limits are low, so that a short workload flushes and compacts.
package main

import (
	"errors"

	"github.com/cockroachdb/pebble"

	"protocol"
)

var db *pebble.DB

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"kv", "durable", "concurrent"}, nil
	case "open":
		db, err = pebble.Open(args[0], &pebble.Options{MemTableSize: 32 << 10, MaxManifestFileSize: 32 << 10})
		return nil, err
	case "close":
		return nil, db.Close()
	case "put", "batch":
		batch := db.NewBatch()
		for i := 0; i < len(args); i += 2 {
			batch.Set([]byte(args[i]), []byte(args[i+1]), nil)
		}
		return nil, batch.Commit(pebble.Sync)
	case "get":
		value, closer, err := db.Get([]byte(args[0]))
		if errors.Is(err, pebble.ErrNotFound) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		words = []string{string(value)}
		return words, closer.Close()
	case "delete":
		return nil, db.Delete([]byte(args[0]), pebble.Sync)
	case "keys":
		iterator := db.NewIter(nil)
		for iterator.First(); iterator.Valid(); iterator.Next() {
			words = append(words, string(iterator.Key()))
		}
		return words, iterator.Close()
	case "maintain":
		return nil, db.Compact([]byte{0}, []byte{255}, false)
	}
	return nil, protocol.ErrUnsupported
}

func main() {
	protocol.Serve(handle, "put", "batch", "delete", "maintain")
}
