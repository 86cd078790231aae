// Package conclavetest gives a Go test a Kafka cluster, without Docker or a JVM. It runs the command conclave from PATH.
package conclavetest

import (
	"slices"
	"sync"
	"testing"
)

// idle holds the clusters whose tests have ended. They end with the process.
var idle struct {
	sync.Mutex
	clusters []*Cluster
}

// Start returns an empty cluster that belongs to this test until it ends. Tests with the same options use one cluster
// in turn, and those that run at the same time get one each.
func Start(t testing.TB, options ...ClusterOptions) *Cluster {
	t.Helper()
	wanted, err := jsonOf(options)
	if err != nil {
		t.Fatal(err)
	}
	cluster := takeIdle(wanted)
	if cluster == nil {
		cluster, err = StartCluster(options...)
	} else if err = cluster.Reset(); err != nil {
		// An earlier test may have stopped it.
		cluster.Stop()
		cluster, err = StartCluster(options...)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		idle.Lock()
		defer idle.Unlock()
		idle.clusters = append(idle.clusters, cluster)
	})
	return cluster
}

// takeIdle returns nil if no cluster fits. It then returns those of conclave run or drill, which can be borrowed again.
func takeIdle(wanted string) *Cluster {
	idle.Lock()
	defer idle.Unlock()
	for at, cluster := range idle.clusters {
		if cluster.wanted == wanted {
			idle.clusters = slices.Delete(idle.clusters, at, at+1)
			return cluster
		}
	}
	idle.clusters = slices.DeleteFunc(idle.clusters, func(cluster *Cluster) bool {
		if cluster.IsGiven {
			cluster.Stop()
		}
		return cluster.IsGiven
	})
	return nil
}
