package conclavetest

import (
	"slices"
	"sync"
)

// Go does not say which tests are still to come, so only this many clusters wait for one.
const maxIdle = 2

// idle holds the clusters whose tests have ended, the oldest first.
var idle struct {
	sync.Mutex
	clusters []*Cluster
}

func putIdle(cluster *Cluster) {
	idle.Lock()
	defer idle.Unlock()
	idle.clusters = append(idle.clusters, cluster)
	if len(idle.clusters) > maxIdle {
		idle.clusters[0].Stop()
		idle.clusters = idle.clusters[1:]
	}
}

// takeIdle returns nil if no cluster fits.
func takeIdle(wanted string) *Cluster {
	idle.Lock()
	defer idle.Unlock()
	for at, cluster := range idle.clusters {
		if cluster.wanted == wanted {
			idle.clusters = slices.Delete(idle.clusters, at, at+1)
			return cluster
		}
	}
	return nil
}

// stopIdle stops the idle clusters that match, and reports whether there were any.
func stopIdle(matches func(*Cluster) bool) bool {
	idle.Lock()
	defer idle.Unlock()
	count := len(idle.clusters)
	idle.clusters = slices.DeleteFunc(idle.clusters, func(cluster *Cluster) bool {
		isMatch := matches(cluster)
		if isMatch {
			cluster.Stop()
		}
		return isMatch
	})
	return len(idle.clusters) < count
}
