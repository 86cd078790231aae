package main

import (
	"context"
	"encoding/binary"
	"io"
	"log"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const (
	// The library hands all I/O to its user, so each entry starts with the number of the call that waits for it.
	callNumberBytes = 8
	keptEntries     = 100_000
)

type etcdRaftNode struct {
	raft.Node
	storage *raft.MemoryStorage
	inbox   chan *raftpb.Message
	table   leaderTable
	// The calls that this node has proposed: a channel for each call number.
	pending sync.Map
}

// startEtcdRaft starts nodes with logs in memory, which pass their messages through channels.
func startEtcdRaft() func(entry []byte) error {
	nodes := make([]*etcdRaftNode, nodeCount)
	for position := range nodes {
		nodes[position] = newEtcdRaftNode(uint64(position + 1))
	}
	for _, node := range nodes {
		go node.receive()
		go node.handleReady(nodes)
	}
	leader := nodes[0]
	must(leader.Campaign(context.Background()))
	for leader.Status().RaftState != raft.StateLeader {
		time.Sleep(time.Millisecond)
	}
	var lastCall atomic.Uint64
	return func(entry []byte) error {
		call, applied := lastCall.Add(1), make(chan struct{})
		leader.pending.Store(call, applied)
		numbered := binary.LittleEndian.AppendUint64(make([]byte, 0, callNumberBytes+len(entry)), call)
		if err := leader.Propose(context.Background(), append(numbered, entry...)); err != nil {
			return err
		}
		<-applied
		return nil
	}
}

func newEtcdRaftNode(id uint64) *etcdRaftNode {
	storage := raft.NewMemoryStorage()
	members := &raftpb.SnapshotMetadata{Index: new(uint64(1)), Term: new(uint64(1)), ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}}}
	must(storage.ApplySnapshot(&raftpb.Snapshot{Metadata: members}))
	node := raft.RestartNode(&raft.Config{
		ID:              id,
		HeartbeatTick:   1,
		ElectionTick:    100,
		Storage:         storage,
		MaxSizePerMsg:   1 << 20,
		MaxInflightMsgs: 512,
		Logger:          &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	})
	return &etcdRaftNode{Node: node, storage: storage, inbox: make(chan *raftpb.Message, 1<<14), table: leaderTable{}}
}

func (node *etcdRaftNode) receive() {
	for message := range node.inbox {
		must(node.Step(context.Background(), message))
	}
}

func (node *etcdRaftNode) handleReady(nodes []*etcdRaftNode) {
	ticker := time.NewTicker(100 * time.Millisecond)
	for {
		select {
		case <-ticker.C:
			node.Tick()
		case ready := <-node.Ready():
			must(node.storage.Append(ready.Entries))
			for _, message := range ready.Messages {
				nodes[message.GetTo()-1].inbox <- message
			}
			for _, entry := range ready.CommittedEntries {
				node.apply(entry)
			}
			node.Advance()
		}
	}
}

func (node *etcdRaftNode) apply(entry *raftpb.Entry) {
	if index := entry.GetIndex(); index%keptEntries == 0 && index > keptEntries {
		must(node.storage.Compact(index - keptEntries))
	}
	// A new leader commits an empty entry.
	if len(entry.Data) == 0 {
		return
	}
	node.table.apply(entry.Data[callNumberBytes:])
	if applied, isPending := node.pending.LoadAndDelete(binary.LittleEndian.Uint64(entry.Data)); isPending {
		close(applied.(chan struct{}))
	}
}
