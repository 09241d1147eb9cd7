package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"sync"
)

// Store is a stand-in for your library. It keeps its state in memory, and in one JSON file that each write replaces
// atomically.
type Store struct {
	dir     string
	writing sync.Mutex
	state   state
}

type state struct {
	// only kv
	Pairs map[string]string
	// only log
	Term, Node, Compacted uint64
	// only log queue
	Values []string
	// end only
}

func Open(dir string) (*Store, error) {
	db := &Store{dir: dir}
	// The last process may have died between a rename and its sync.
	err := db.syncDir()
	if err == nil {
		db.state, err = db.load()
	}
	return db, err
}

// Close does nothing, because no file stays open between calls.
func (db *Store) Close() error { return nil }

func (db *Store) Rewrite() error { return db.update(func(*state) {}) }

// only kv

func (db *Store) Get(key string) (value string, found bool, err error) {
	value, found = db.state.Pairs[key]
	return value, found, nil
}

func (db *Store) Keys() (keys []string, err error) {
	for key := range db.state.Pairs {
		keys = append(keys, key)
	}
	return keys, nil
}

func (db *Store) Put(keysAndValues ...string) error {
	return db.update(func(s *state) {
		for i := 0; i < len(keysAndValues); i += 2 {
			s.Pairs[keysAndValues[i]] = keysAndValues[i+1]
		}
	})
}

func (db *Store) Delete(key string) error {
	return db.update(func(s *state) { delete(s.Pairs, key) })
}

// only log

func (db *Store) Read() (first uint64, values []string, err error) {
	return db.state.Compacted + 1, db.state.Values, nil
}

func (db *Store) Append(index uint64, added ...string) error {
	db.writing.Lock()
	next := db.state.Compacted + 1 + uint64(len(db.state.Values))
	db.writing.Unlock()
	if index != next {
		return errors.New("the index does not follow the last entry")
	}
	return db.update(func(s *state) { s.Values = append(s.Values, added...) })
}

func (db *Store) Truncate(index uint64) error {
	return db.update(func(s *state) { s.Values = s.Values[:index-1-s.Compacted] })
}

func (db *Store) Compact(index uint64) error {
	return db.update(func(s *state) {
		if index-1 > s.Compacted {
			s.Compacted, s.Values = index-1, s.Values[index-1-s.Compacted:]
		}
	})
}

func (db *Store) InstallSnapshot(index uint64) error {
	return db.update(func(s *state) { s.Compacted, s.Values = index, nil })
}

func (db *Store) Vote() (term, node uint64, err error) {
	return db.state.Term, db.state.Node, nil
}

func (db *Store) SetVote(term, node uint64) error {
	return db.update(func(s *state) { s.Term, s.Node = term, node })
}

// only queue

func (db *Store) Push(value string) error {
	return db.update(func(s *state) { s.Values = append(s.Values, value) })
}

func (db *Store) Pop() (value string, found bool, err error) {
	err = db.update(func(s *state) {
		if found = len(s.Values) > 0; found {
			value, s.Values = s.Values[0], s.Values[1:]
		}
	})
	return value, found, err
}

// end only

func (db *Store) load() (s state, err error) {
	data, err := os.ReadFile(filepath.Join(db.dir, "data"))
	if errors.Is(err, os.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &s)
	}
	return s, err
}

func (db *Store) update(change func(*state)) error {
	db.writing.Lock()
	defer db.writing.Unlock()
	// The change is made on a copy, which takes effect once it is saved.
	s := db.state
	// only kv
	s.Pairs = map[string]string{}
	for key, value := range db.state.Pairs {
		s.Pairs[key] = value
	}
	// only log queue
	s.Values = append([]string(nil), s.Values...)
	// end only
	change(&s)
	file, err := os.Create(filepath.Join(db.dir, "data.tmp"))
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(file).Encode(s), file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), filepath.Join(db.dir, "data")); err != nil {
		return err
	}
	db.state = s
	return db.syncDir()
}

func (db *Store) syncDir() error {
	dir, err := os.Open(db.dir)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
