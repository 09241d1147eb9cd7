// An adapter for pogreb, with an fsync after each write.
package main

import (
	"github.com/akrylysov/pogreb"

	"protocol"
)

const syncEachWrite = -1

var db *pogreb.DB

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"kv", "durable"}, nil
	case "open":
		db, err = pogreb.Open(args[0], &pogreb.Options{BackgroundSyncInterval: syncEachWrite})
		return nil, err
	case "close":
		return nil, db.Close()
	case "put":
		return nil, db.Put([]byte(args[0]), []byte(args[1]))
	case "get":
		value, err := db.Get([]byte(args[0]))
		if value == nil {
			return nil, err
		}
		return []string{protocol.Word(value)}, err
	case "delete":
		return nil, db.Delete([]byte(args[0]))
	case "maintain":
		_, err = db.Compact()
		return nil, err
	}
	return nil, protocol.ErrUnsupported
}

func main() {
	protocol.Serve(handle)
}
