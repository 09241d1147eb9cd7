// An adapter for dque, which fsyncs each change by default.
package main

import (
	"errors"

	"github.com/joncrlsn/dque"

	"protocol"
)

// Segments are small, so that a short workload empties one.
const itemsPerSegment = 3

type item struct {
	Value []byte
}

var queue *dque.DQue

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"queue", "durable"}, nil
	case "open":
		queue, err = dque.NewOrOpen("queue", args[0], itemsPerSegment, func() any { return &item{} })
		return nil, err
	case "close":
		return nil, queue.Close()
	case "push":
		return nil, queue.Enqueue(&item{Value: []byte(args[0])})
	case "pop":
		oldest, err := queue.Dequeue()
		if errors.Is(err, dque.ErrEmpty) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		return []string{protocol.Word(oldest.(*item).Value)}, nil
	}
	return nil, protocol.ErrUnsupported
}

func main() {
	protocol.Serve(handle)
}
