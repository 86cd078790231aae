package main

import (
	"errors"
	"io"
	"math"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

var errNoSnapshots = errors.New("the benchmark takes no snapshots")

type hashicorpStateMachine struct{ table leaderTable }

func (machine hashicorpStateMachine) Apply(entry *raft.Log) any {
	machine.table.apply(entry.Data)
	return nil
}

func (hashicorpStateMachine) Snapshot() (raft.FSMSnapshot, error) { return nil, errNoSnapshots }

func (hashicorpStateMachine) Restore(io.ReadCloser) error { return errNoSnapshots }

// startHashicorpRaft starts nodes with the library's own in-memory log and transport, and with its largest batches.
func startHashicorpRaft() func(entry []byte) error {
	transports := make([]*raft.InmemTransport, nodeCount)
	servers := make([]raft.Server, nodeCount)
	for position := range servers {
		id := strconv.Itoa(position + 1)
		servers[position] = raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)}
		_, transports[position] = raft.NewInmemTransportWithTimeout(raft.ServerAddress(id), time.Minute)
	}
	nodes := make([]*raft.Raft, nodeCount)
	for position, transport := range transports {
		for other, server := range servers {
			transport.Connect(server.Address, transports[other])
		}
		nodes[position] = newHashicorpNode(servers[position].ID, transport)
	}
	// Only the first node knows the members, so it wins the first election.
	leader := nodes[0]
	must(leader.BootstrapCluster(raft.Configuration{Servers: servers}).Error())
	<-leader.LeaderCh()
	return func(entry []byte) error { return leader.Apply(entry, 0).Error() }
}

func newHashicorpNode(id raft.ServerID, transport raft.Transport) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = id
	config.LogOutput = io.Discard
	config.MaxAppendEntries = 1024
	config.BatchApplyCh = true
	config.SnapshotThreshold = math.MaxUint64
	config.LeaderLeaseTimeout = config.HeartbeatTimeout
	store := raft.NewInmemStore()
	node, err := raft.NewRaft(config, hashicorpStateMachine{leaderTable{}}, store, store, raft.NewDiscardSnapshotStore(), transport)
	must(err)
	return node
}
