package main

import (
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/hashicorp/raft"
)

// Snapshots trim the log. Without them, Go's garbage collector would scan every entry of the run.
const snapshotInterval = 300 * time.Millisecond

type hashicorpStateMachine struct{ table leaderTable }

func (machine hashicorpStateMachine) Apply(entry *raft.Log) any {
	machine.table.apply(entry.Data)
	return nil
}

func (machine hashicorpStateMachine) Snapshot() (raft.FSMSnapshot, error) {
	return hashicorpSnapshot(slices.Collect(maps.Values(machine.table))), nil
}

func (machine hashicorpStateMachine) Restore(source io.ReadCloser) error {
	var changes hashicorpSnapshot
	if err := json.NewDecoder(source).Decode(&changes); err != nil {
		return err
	}
	clear(machine.table)
	for _, change := range changes {
		machine.table[change.partitionID] = change
	}
	return nil
}

// A hashicorpSnapshot is a copy of the table, which the library encodes beside later entries.
type hashicorpSnapshot []leaderChange

func (changes hashicorpSnapshot) Persist(sink raft.SnapshotSink) error {
	return json.NewEncoder(sink).Encode(changes)
}

func (hashicorpSnapshot) Release() {}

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
	config.SnapshotInterval = snapshotInterval
	config.LeaderLeaseTimeout = config.HeartbeatTimeout
	store := raft.NewInmemStore()
	node, err := raft.NewRaft(config, hashicorpStateMachine{leaderTable{}}, store, store, raft.NewInmemSnapshotStore(), transport)
	must(err)
	return node
}
