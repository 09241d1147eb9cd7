// Stores the log of a Raft node with the packages wal and snap of etcd, as its raftexample does.
//
//	other-program write DIR COMMANDS [METADATA]   prints the index of each committed command
//	other-program view DIR                        prints what the packages recover, as JSON
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

const id = 10

var logger = zap.NewNop()

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func entry(index, term uint64) *raftpb.Entry {
	data := fmt.Sprintf("command %d of term %d %s", index, term, strings.Repeat("\xff.", 300))
	return &raftpb.Entry{Index: &index, Term: &term, Data: []byte(data)}
}

// It takes a snapshot at every 20th index. Before every 9th, it stores three entries that the next term replaces.
func write(walDir, snapDir string, commands uint64, metadata string) {
	check(os.MkdirAll(snapDir, 0o750))
	log := must(wal.Create(logger, walDir, []byte(metadata)))
	term := uint64(1)
	save := func(commit uint64, entries ...*raftpb.Entry) {
		check(log.Save(&raftpb.HardState{Term: new(term), Vote: new(uint64(id)), Commit: &commit}, entries))
	}
	for index := uint64(1); index <= commands; index++ {
		if index%9 == 0 {
			save(index-1, entry(index, term), entry(index+1, term), entry(index+2, term))
			term++
		}
		save(index, entry(index, term))
		fmt.Println(index)
		if index%20 == 0 {
			voters := &raftpb.ConfState{Voters: []uint64{id}}
			described := &raftpb.SnapshotMetadata{Index: new(index), Term: new(term), ConfState: voters}
			check(snap.New(logger, snapDir).SaveSnap(&raftpb.Snapshot{Metadata: described, Data: []byte("state")}))
			check(log.SaveSnapshot(&walpb.Snapshot{Index: new(index), Term: new(term), ConfState: voters}))
		}
	}
	check(log.Close())
}

func view(walDir, snapDir string) map[string]any {
	snapshot, err := snap.New(logger, snapDir).LoadNewestAvailable(must(wal.ValidSnapshotEntries(logger, walDir)))
	if !errors.Is(err, snap.ErrNoSnapshot) {
		check(err)
	}
	start := &walpb.Snapshot{Index: new(snapshot.GetMetadata().GetIndex()), Term: new(snapshot.GetMetadata().GetTerm())}
	log := must(wal.Open(logger, walDir, start))
	_, state, entries, err := log.ReadAll()
	log.Close()
	if errors.Is(err, io.ErrUnexpectedEOF) && wal.Repair(logger, walDir) {
		return view(walDir, snapDir)
	}
	check(err)
	texts := []string{}
	for _, one := range entries {
		texts = append(texts, fmt.Sprintf("%d %d %x", one.GetIndex(), one.GetTerm(), one.GetData()))
	}
	hardState := map[string]any{"term": state.GetTerm(), "vote": fmt.Sprint(state.GetVote()), "commit": state.GetCommit()}
	return map[string]any{"snapshot": start.GetIndex(), "hardState": hardState, "entries": texts}
}

func main() {
	wal.SegmentSizeBytes = 5 << 10
	walDir := filepath.Join(os.Args[2], "raftexample-10")
	if os.Args[1] == "view" {
		check(json.NewEncoder(os.Stdout).Encode(view(walDir, walDir+"-snap")))
	} else {
		write(walDir, walDir+"-snap", must(strconv.ParseUint(os.Args[3], 10, 64)), strings.Join(os.Args[4:], ""))
	}
}
