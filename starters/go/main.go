// An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
// Replace Store and the calls of db with your library, then delete store.go. Log to standard error only.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
)

var db *Store

var errUnsupported = errors.New("unsupported")

// handle returns the words that follow "ok".
func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		// If writes are durable only after a sync, answer "buffered" and add the request "sync".
		// If only one goroutine may use the library, remove "concurrent".
		return []string{"kv", "durable", "concurrent"}, nil
	case "open":
		// Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
		db, err = Open(args[0])
		return nil, err
	case "close":
		return nil, db.Close()
	// only kv
	case "put":
		return nil, db.Put(args[0], args[1])
	case "get":
		value, found, err := db.Get(args[0])
		if !found {
			return nil, err
		}
		return []string{value}, err
	// only log
	case "append": // INDEX VALUE...
		return nil, db.Append(number(args[0]), args[1:]...)
	case "read":
		first, values, err := db.Read()
		if len(values) == 0 {
			return nil, err
		}
		return append([]string{fmt.Sprint(first)}, values...), err
	// only queue
	case "push":
		return nil, db.Push(args[0])
	case "pop":
		value, found, err := db.Pop()
		if !found {
			return nil, err
		}
		return []string{value}, err
	// end only

	// The rest is optional: remove what your library lacks.
	// only kv
	case "delete": // An absent key is not an error.
		return nil, db.Delete(args[0])
	case "batch": // KEY VALUE KEY VALUE... Must be atomic.
		return nil, db.Put(args...)
	case "keys":
		return db.Keys()
	// only log
	case "truncate": // Removes the entries from the index on, then appends.
		if err := db.Truncate(number(args[0])); err != nil {
			return nil, err
		}
		return nil, db.Append(number(args[0]), args[1])
	case "compact": // The entries before the index may go.
		return nil, db.Compact(number(args[0]))
	case "snapshot": // Discards all entries. The next one follows the index.
		return nil, db.InstallSnapshot(number(args[0]))
	case "vote": // Must be atomic.
		return nil, db.SetVote(number(args[0]), number(args[1]))
	case "voted":
		term, node, err := db.Vote()
		return []string{fmt.Sprint(term), fmt.Sprint(node)}, err
	// end only
	case "maintain": // Compaction, a checkpoint or a flush.
		return nil, db.Rewrite()
	}
	return nil, errUnsupported
}

// only log

func number(word string) (n uint64) {
	fmt.Sscan(word, &n)
	return n
}

// end only

func respond(request []string) string {
	switch words, err := handle(request[0], request[1:]); err {
	case nil:
		return strings.Join(append([]string{"ok"}, words...), " ")
	case errUnsupported:
		return "unsupported"
	default:
		return "error " + strings.ReplaceAll(err.Error(), "\n", " ")
	}
}

// Writes overlap, so each gets a goroutine. The responses keep the order of the requests.
func main() {
	printed := make(chan bool)
	close(printed)
	// only log
	appended := printed
	// end only
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		request := strings.Split(lines.Text(), " ")
		earlier, done := printed, make(chan bool)
		printed = done
		serve := func() {
			response := respond(request)
			<-earlier
			fmt.Println(response)
			close(done)
		}
		switch request[0] {
		// only log
		case "append": // Appends must reach the library in their order.
			lastAppend := appended
			appended = done
			go func() { <-lastAppend; serve() }()
		// end only
		case "open", "close", "get", "keys", "read", "voted":
			serve()
		default:
			go serve()
		}
	}
	<-printed
}
