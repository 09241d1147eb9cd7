// An adapter for the wal package of etcd. Like etcd's server, it repairs a torn tail, and exits if a write fails.
// With -return-errors it continues instead, as the server's other goroutines do until its panic has ended the process.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"path/filepath"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"

	"protocol"
)

var returnsErrors = flag.Bool("return-errors", false, "continue after a failed write")

var (
	logger = zap.NewNop()
	file   *wal.WAL
	// The WAL can be read only when it is opened, so its contents are kept here.
	state   *raftpb.HardState
	entries []*raftpb.Entry
)

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"log", "durable"}, nil
	case "open":
		return nil, open(filepath.Join(args[0], "wal"))
	case "close":
		return nil, file.Close()
	case "append":
		first := protocol.Number(args[0])
		var added []*raftpb.Entry
		for i, value := range args[1:] {
			added = append(added, &raftpb.Entry{Term: new(uint64(1)), Index: new(first + uint64(i)), Data: []byte(value)})
		}
		if err := save(&raftpb.HardState{}, added); err != nil {
			return nil, err
		}
		entries = append(entries[:first-1], added...)
		return nil, nil
	case "read":
		if len(entries) == 0 {
			return nil, nil
		}
		words = []string{fmt.Sprint(entries[0].GetIndex())}
		for _, entry := range entries {
			words = append(words, protocol.Word(entry.GetData()))
		}
		return words, nil
	case "vote":
		voted := &raftpb.HardState{Term: new(protocol.Number(args[0])), Vote: new(protocol.Number(args[1]))}
		if err := save(voted, nil); err != nil {
			return nil, err
		}
		state = voted
		return nil, nil
	case "voted":
		if state.GetTerm() == 0 {
			return nil, nil
		}
		return []string{fmt.Sprint(state.GetTerm()), fmt.Sprint(state.GetVote())}, nil
	}
	return nil, protocol.ErrUnsupported
}

func open(dir string) (err error) {
	if !wal.Exist(dir) {
		state, entries = nil, nil
		file, err = wal.Create(logger, dir, nil)
		return err
	}
	err = replay(dir)
	if errors.Is(err, io.ErrUnexpectedEOF) && wal.Repair(logger, dir) {
		return replay(dir)
	}
	return err
}

func replay(dir string) (err error) {
	file, err = wal.Open(logger, dir, &walpb.Snapshot{Index: new(uint64(0)), Term: new(uint64(0))})
	if err != nil {
		return err
	}
	_, state, entries, err = file.ReadAll()
	if err != nil {
		file.Close()
	}
	return err
}

func save(state *raftpb.HardState, entries []*raftpb.Entry) error {
	err := file.Save(state, entries)
	if err != nil && !*returnsErrors {
		log.Fatal(err)
	}
	return err
}

func main() {
	flag.Parse()
	wal.SegmentSizeBytes = 16 << 10
	protocol.Serve(handle)
}
