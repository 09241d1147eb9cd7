// A single node of hashicorp/raft, which writes stores for the reader's tests, and shows the library's view of them.
//
//	node write DIR STORE COMMANDS   STORE is bolt-v1, bolt, bolt-new-time, two-files or wal
//	node view DIR                   prints JSON, and changes DIR as a start does
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	boltv1 "github.com/hashicorp/raft-boltdb"
	boltv2 "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
)

const address = "127.0.0.1:8300"

type store interface {
	raft.LogStore
	raft.StableStore
}

// The state is the last command.
type machine struct{ state []byte }

func (m *machine) Apply(log *raft.Log) any             { m.state = log.Data; return nil }
func (m *machine) Snapshot() (raft.FSMSnapshot, error) { return &machine{m.state}, nil }
func (m *machine) Restore(r io.ReadCloser) (err error) { m.state, err = io.ReadAll(r); return }
func (m *machine) Persist(sink raft.SnapshotSink) error {
	must(sink.Write(m.state))
	return sink.Close()
}
func (m *machine) Release() {}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func open(dir, kind string) (logs, stable store) {
	switch kind {
	case "wal":
		check(os.MkdirAll(filepath.Join(dir, "wal"), 0o755))
		logs = must(wal.Open(filepath.Join(dir, "wal"), wal.WithSegmentSize(6144), wal.WithLogger(hclog.NewNullLogger())))
	case "two-files":
		return must(boltv2.NewBoltStore(filepath.Join(dir, "logs.dat"))), must(boltv2.NewBoltStore(filepath.Join(dir, "stable.dat")))
	case "bolt-v1":
		logs = must(boltv1.NewBoltStore(filepath.Join(dir, "raft.db")))
	default:
		logs = must(boltv2.New(boltv2.Options{Path: filepath.Join(dir, "raft.db"), MsgpackUseNewTimeFormat: kind == "bolt-new-time"}))
	}
	return logs, logs
}

func start(dir string, logs, stable store, timeout time.Duration) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID, config.Logger, config.TrailingLogs = "n1", hclog.NewNullLogger(), 10
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	_, transport := raft.NewInmemTransport(address)
	snapshots := must(raft.NewFileSnapshotStoreWithLogger(dir, 2, config.Logger))
	return must(raft.NewRaft(config, &machine{}, logs, stable, snapshots, transport))
}

// It takes a snapshot after commands 20 and 40 of every hundred, and prints the index of each acknowledged command.
func write(dir, kind string, commands int) {
	logs, stable := open(dir, kind)
	config := raft.DefaultConfig()
	config.LocalID = "n1"
	servers := raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: address}}}
	check(raft.BootstrapCluster(config, logs, stable, raft.NewInmemSnapshotStore(), nil, servers))
	node := start(dir, logs, stable, 200*time.Millisecond)
	<-node.LeaderCh()
	for i := 1; i <= commands; i++ {
		future := node.Apply([]byte(fmt.Sprintf("command %d %s", i, strings.Repeat("\xff.", 50))), 0)
		check(future.Error())
		fmt.Println(future.Index())
		if i%100 == 20 || i%100 == 40 {
			check(node.Snapshot().Error())
		}
	}
	check(node.Barrier(0).Error())
	check(node.AddNonvoter("n2", "127.0.0.1:8301", 0, 0).Error())
	check(node.Shutdown().Error())

	// What a follower does when a new leader replaces its last two entries.
	next := must(logs.LastIndex()) + 1
	term := must(stable.GetUint64([]byte("CurrentTerm")))
	check(logs.StoreLogs([]*raft.Log{{Index: next, Term: term, Data: []byte("old")}, {Index: next + 1, Term: term}}))
	check(stable.SetUint64([]byte("CurrentTerm"), term+1))
	check(logs.DeleteRange(next, next+1))
	for i := next; i < next+3; i++ {
		check(logs.StoreLog(&raft.Log{Index: i, Term: term + 1, Data: []byte(strings.Repeat("new ", 300)), AppendedAt: time.Now()}))
	}
}

func view(dir string) {
	result := map[string]any{}
	defer func() {
		if failure := recover(); failure != nil {
			result["error"] = fmt.Sprint(failure)
		}
		check(json.NewEncoder(os.Stdout).Encode(result))
	}()
	debug.SetPanicOnFault(true)
	kind := "bolt"
	for file, other := range map[string]string{"wal": "wal", "logs.dat": "two-files"} {
		if _, err := os.Stat(filepath.Join(dir, file)); err == nil {
			kind = other
		}
	}
	logs, stable := open(dir, kind)
	start(dir, logs, stable, time.Hour)
	result["term"], _ = stable.GetUint64([]byte("CurrentTerm"))
	if term, _ := stable.GetUint64([]byte("LastVoteTerm")); term == result["term"] {
		vote, _ := stable.Get([]byte("LastVoteCand"))
		result["vote"] = string(vote)
	}
	entries := []string{}
	for i, last := must(logs.FirstIndex()), must(logs.LastIndex()); i > 0 && i <= last; i++ {
		func() {
			// A damaged entry below the snapshot does not stop the node.
			defer func() { _ = recover() }()
			var log raft.Log
			check(logs.GetLog(i, &log))
			if log.Type != raft.LogCommand {
				log.Data = nil
			}
			entries = append(entries, fmt.Sprintf("%d %d %x", log.Index, log.Term, log.Data))
		}()
	}
	result["entries"] = entries
}

func main() {
	dir := filepath.Join(os.Args[2], "raft")
	check(os.MkdirAll(dir, 0o755))
	if os.Args[1] == "view" {
		view(dir)
	} else {
		write(dir, os.Args[3], must(strconv.Atoi(os.Args[4])))
	}
}
