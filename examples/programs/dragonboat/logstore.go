package main

import (
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/plugin/tan"
	"github.com/lni/dragonboat/v4/raftio"
)

// tanFactory puts tan directly into the replica's directory. Its default path has the machine's name, so a lab could
// not name its files.
type tanFactory struct{}

func (tanFactory) Name() string {
	return tan.Factory.Name()
}

func (tanFactory) Create(host config.NodeHostConfig, callback config.LogDBCallback, _, _ []string) (raftio.ILogDB, error) {
	dirs := []string{host.NodeHostDir}
	return tan.Factory.Create(host, callback, dirs, dirs)
}
