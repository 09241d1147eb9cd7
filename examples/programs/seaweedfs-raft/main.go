// An adapter for a key-value store on one node of seaweedfs/raft. The node has no peers, and opens no port.
package main

import (
	"errors"
	"time"

	"github.com/seaweedfs/raft"

	"protocol"
)

const (
	nodeName        = "n1"
	electionTimeout = 10 * time.Millisecond
)

// put is the only command of the state machine, which is a map.
type put struct {
	Key, Value string
}

func (*put) CommandName() string { return "put" }

func (command *put) Apply(context raft.Context) (any, error) {
	values[command.Key] = command.Value
	return nil, nil
}

var (
	server raft.Server
	values map[string]string
)

func handle(request string, args []string) (words []string, err error) {
	switch request {
	case "describe":
		return []string{"kv", "durable"}, nil
	case "open":
		return nil, open(args[0])
	case "close":
		server.Stop()
		return nil, nil
	case "put":
		_, err = server.Do(&put{Key: args[0], Value: args[1]})
		return nil, err
	case "get":
		if value, found := values[args[0]]; found {
			return []string{value}, nil
		}
		return nil, nil
	}
	return nil, protocol.ErrUnsupported
}

func open(dir string) (err error) {
	values = map[string]string{}
	server, err = raft.NewServer(nodeName, dir, raft.NewHTTPTransporter("/raft", electionTimeout), nil, nil, "")
	if err != nil {
		return err
	}
	server.SetElectionTimeout(electionTimeout)
	if err := server.Start(); err != nil {
		return err
	}
	if server.IsLogEmpty() {
		if _, err := server.Do(&raft.DefaultJoinCommand{Name: nodeName}); err != nil {
			return err
		}
	}
	// Once the leader has committed an entry, it has applied its whole log.
	for {
		if _, err := server.Do(raft.NOPCommand{}); !errors.Is(err, raft.NotLeaderError) {
			return err
		}
		time.Sleep(electionTimeout)
	}
}

func main() {
	raft.RegisterCommand(&put{})
	protocol.Serve(handle)
}
