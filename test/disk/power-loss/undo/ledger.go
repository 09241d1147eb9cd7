// Appends records from several goroutines, and prints each one after its fsync.
package main

import (
	"fmt"
	"os"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	const flags = os.O_WRONLY | os.O_CREATE | os.O_APPEND
	synced := must(os.OpenFile("synced", flags, 0o600))
	unsynced := must(os.OpenFile("unsynced", flags, 0o600))
	for writer := 0; writer < 8; writer++ {
		go func(writer int) {
			for n := 0; ; n++ {
				record := fmt.Sprintln(os.Getpid(), writer, n)
				must(unsynced.WriteString(record))
				must(synced.WriteString(record))
				must(0, synced.Sync())
				fmt.Print(record)
			}
		}(writer)
	}
	select {}
}
