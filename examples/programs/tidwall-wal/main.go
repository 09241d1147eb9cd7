// An adapter for tidwall/wal, which fsyncs each write by default.
package main

import (
	"fmt"

	"github.com/tidwall/wal"

	"protocol"
)

var log *wal.Log

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"log", "durable"}, nil
	case "open":
		log, err = wal.Open(args[0], &wal.Options{SegmentSize: 64 << 10})
		return nil, err
	case "close":
		return nil, log.Close()
	case "append":
		var batch wal.Batch
		for i, value := range args[1:] {
			batch.Write(protocol.Number(args[0])+uint64(i), []byte(value))
		}
		return nil, log.WriteBatch(&batch)
	case "read":
		return read()
	}
	return nil, protocol.ErrUnsupported
}

// This adapter never removes an entry, so the log begins at index 1.
func read() ([]string, error) {
	last, err := log.LastIndex()
	if err != nil || last == 0 {
		return nil, err
	}
	words := []string{"1"}
	for index := uint64(1); index <= last; index++ {
		value, err := log.Read(index)
		if err != nil {
			return nil, fmt.Errorf("entry %d: %w", index, err)
		}
		words = append(words, protocol.Word(value))
	}
	return words, nil
}

func main() {
	protocol.Serve(handle)
}
