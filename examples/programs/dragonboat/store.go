package main

import (
	"encoding/json"
	"io"
	"strings"

	"github.com/lni/dragonboat/v4/statemachine"
)

// store is the state machine. Each of its commands is a key and a value, with a space between them.
type store map[string]string

func newStore(shardID, replicaID uint64) statemachine.IStateMachine {
	return store{}
}

func (s store) Update(entry statemachine.Entry) (statemachine.Result, error) {
	key, value, _ := strings.Cut(string(entry.Cmd), " ")
	s[key] = value
	return statemachine.Result{}, nil
}

func (s store) Lookup(key any) (any, error) {
	return s[key.(string)], nil
}

func (s store) SaveSnapshot(w io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	return json.NewEncoder(w).Encode(s)
}

func (s store) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	clear(s)
	return json.NewDecoder(r).Decode(&s)
}

func (s store) Close() error {
	return nil
}
