package main

import (
	"encoding/json"
	"strconv"
)

const (
	nodeCount      = 3
	entryBytes     = 128
	topicCount     = 100
	partitionsEach = 100
)

type partitionID struct {
	Topic     string
	Partition uint64
}

type leaderChange struct {
	partitionID
	Leader, LeaderEpoch uint64
}

// A leaderTable is the state machine of both libraries. Unlike Conclave's, it is changed in place and checks nothing.
type leaderTable map[partitionID]leaderChange

// apply ignores opaque entries, which consist of zeros.
func (table leaderTable) apply(entry []byte) {
	if entry[0] == 0 {
		return
	}
	var change leaderChange
	must(json.Unmarshal(entry, &change))
	table[change.partitionID] = change
}

// proposals returns the operations of a library. Its propose returns when the leader has applied the entry.
func proposals(propose func(entry []byte) error) map[string]operation {
	return map[string]operation{
		"write": func(uint64) error { return propose(make([]byte, entryBytes)) },
		"updateLeader": func(sequence uint64) error {
			topic := "topic-" + strconv.FormatUint(sequence/partitionsEach%topicCount, 10)
			id := partitionID{topic, sequence % partitionsEach}
			entry, err := json.Marshal(leaderChange{id, 1 + sequence%nodeCount, sequence})
			must(err)
			return propose(entry)
		},
	}
}
