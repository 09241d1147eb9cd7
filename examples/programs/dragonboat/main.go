// An adapter for a key-value store on one replica of dragonboat, with the log store tan.
package main

import (
	"context"
	"errors"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"

	"protocol"
)

const (
	shardID   = 1
	replicaID = 1
	// Nothing listens at this address, because the replica has no peers.
	address        = "localhost:1"
	tickMs         = 2
	requestTimeout = 10 * time.Second
)

var host *dragonboat.NodeHost

func handle(request string, args []string) (words []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	switch request {
	case "describe":
		return []string{"kv", "durable"}, nil
	case "open":
		return nil, open(ctx, args[0])
	case "close":
		host.Close()
		return nil, nil
	case "put":
		_, err = host.SyncPropose(ctx, host.GetNoOPSession(shardID), []byte(args[0]+" "+args[1]))
		return nil, err
	case "get":
		value, err := host.SyncRead(ctx, shardID, args[0])
		if err != nil || value == "" {
			return nil, err
		}
		return []string{value.(string)}, nil
	}
	return nil, protocol.ErrUnsupported
}

func open(ctx context.Context, dir string) (err error) {
	expert := config.GetDefaultExpertConfig()
	expert.LogDBFactory = tanFactory{}
	expert.LogDB = config.GetTinyMemLogDBConfig()
	expert.Engine = config.EngineConfig{ExecShards: 1, CommitShards: 1, ApplyShards: 1, SnapshotShards: 1, CloseShards: 1}
	expert.TransportFactory = noTransport{}
	host, err = dragonboat.NewNodeHost(config.NodeHostConfig{
		NodeHostDir:    dir,
		RTTMillisecond: tickMs,
		RaftAddress:    address,
		Expert:         expert,
	})
	if err != nil {
		return err
	}
	replica := config.Config{ShardID: shardID, ReplicaID: replicaID, ElectionRTT: 5, HeartbeatRTT: 1}
	if err := host.StartReplica(map[uint64]string{replicaID: address}, false, newStore, replica); err != nil {
		return err
	}
	// A read succeeds once the replica has elected itself, and has applied its log.
	for {
		if _, err := host.SyncRead(ctx, shardID, ""); !errors.Is(err, dragonboat.ErrShardNotReady) {
			return err
		}
		time.Sleep(tickMs * time.Millisecond)
	}
}

func main() {
	protocol.Serve(handle)
}
