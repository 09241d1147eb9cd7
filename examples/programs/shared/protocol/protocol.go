// Package protocol reads chronik's requests and prints the responses, for the adapters in Go.
package protocol

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// ErrUnsupported is the answer of a Handler to an optional request that its library lacks.
var ErrUnsupported = errors.New("unsupported")

// A Handler carries out one request, and returns the words that follow "ok".
type Handler func(request string, args []string) (words []string, err error)

// Serve answers each line of standard input. Each request that is named in concurrent gets a goroutine.
// The responses keep the order of the requests.
func Serve(handle Handler, concurrent ...string) {
	// Some libraries log to standard output, which must have only the responses.
	responses := os.Stdout
	os.Stdout = os.Stderr
	printed := make(chan bool)
	close(printed)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		request := strings.Split(lines.Text(), " ")
		earlier, done := printed, make(chan bool)
		printed = done
		serve := func() {
			response := respond(handle, request)
			<-earlier
			fmt.Fprintln(responses, response)
			close(done)
		}
		if slices.Contains(concurrent, request[0]) {
			go serve()
		} else {
			serve()
		}
	}
	<-printed
}

func respond(handle Handler, request []string) string {
	switch words, err := handle(request[0], request[1:]); err {
	case nil:
		return strings.Join(append([]string{"ok"}, words...), " ")
	case ErrUnsupported:
		return "unsupported"
	default:
		return "error " + strings.ReplaceAll(err.Error(), "\n", " ")
	}
}

// Word turns a stored value into one word of a response, even if a crash has left it empty or unprintable.
func Word(value []byte) string {
	if len(value) == 0 {
		return "(empty)"
	}
	return strings.Map(func(r rune) rune {
		if r <= ' ' || r > '~' {
			return '?'
		}
		return r
	}, string(value))
}

// Number parses an index, a term or a node id of a request.
func Number(word string) uint64 {
	number, err := strconv.ParseUint(word, 10, 64)
	if err != nil {
		panic(err)
	}
	return number
}
