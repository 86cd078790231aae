// Package conclavetest gives a Go test a Kafka cluster, without Docker or a JVM. It runs the command conclave from PATH.
package conclavetest

import (
	"fmt"
	"os"
	"testing"
)

// Start returns an empty cluster that belongs to this test until it ends. Tests with the same options use one cluster
// in turn, and those that run at the same time get one each. A baseline that the test sets ends with it. If the test
// fails, its log says what the brokers saw.
func Start(t testing.TB, options ...ClusterOptions) *Cluster {
	t.Helper()
	wanted, err := jsonOf(options)
	if err != nil {
		t.Fatal(err)
	}
	cluster := takeIdle(wanted)
	if cluster == nil {
		cluster, err = startForTest(options)
	} else if err = cluster.begin(cluster.betweenTests); err != nil {
		// An earlier test may have stopped it.
		cluster.Stop()
		cluster, err = startForTest(options)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { putIdle(cluster) })
	cluster.openScope(t)
	cluster.mark(t)
	cluster.reportFailure(t)
	return cluster
}

func startForTest(options []ClusterOptions) (*Cluster, error) {
	cluster, err := StartCluster(options...)
	if err != nil {
		return nil, err
	}
	if err := cluster.begin("keep"); err != nil {
		cluster.Stop()
		return nil, err
	}
	return cluster, nil
}

// BeginTest empties a cluster that several tests use in turn: the subtests of the test that has called Start, or all
// tests if TestMain has called StartCluster. The topics, schemas, users and ACLs that were prepared before the first of
// these tests stay for all of them.
func (h *Cluster) BeginTest(t testing.TB) {
	t.Helper()
	if !h.hasLeftovers.Load() {
		if err := h.SetBaseline(); err != nil {
			t.Fatal(err)
		}
	}
	if err := h.begin(h.betweenTests); err != nil {
		t.Fatal(err)
	}
	h.openScope(t)
	h.mark(t)
	h.reportFailure(t)
}

func (h *Cluster) begin(betweenTests string) error {
	h.tests.Add(1)
	body := members{
		"betweenTests": betweenTests,
		"clearOption":  `BetweenTests: "clear" in ClusterOptions`,
		"keepsTrace":   h.traceFolder() != "",
	}
	begun, err := call[struct{ Notes []string }](h.client, request{"POST /v1/tests", nil, body, nil})
	for _, note := range begun.Notes {
		fmt.Fprintln(os.Stderr, note)
	}
	return err
}

// mark tells conclave run or drill when the test begins and ends. An older command lacks the route.
func (h *Cluster) mark(t testing.TB) {
	if !h.IsGiven {
		return
	}
	tell := func(hasEnded bool) {
		_, _ = h.Call("POST /v1/tests/marks", members{"name": t.Name(), "hasEnded": hasEnded})
	}
	tell(false)
	t.Cleanup(func() { tell(true) })
}

// openScope brings the present baseline back when the test ends.
func (h *Cluster) openScope(t testing.TB) {
	t.Helper()
	scope, err := call[struct{ ID int }](h.client, request{"POST /v1/scopes", nil, nil, nil})
	if err != nil {
		t.Fatal(err)
	}
	h.hasLeftovers.Store(false)
	t.Cleanup(func() {
		h.hasLeftovers.Store(true)
		// The test may have stopped the cluster.
		_, _ = call[any](h.client, request{"DELETE /v1/scopes/{}", []any{scope.ID}, nil, nil})
	})
}
