// Package conclavetest gives a Go test a Kafka cluster, without Docker or a JVM. It runs the command conclave from PATH.
package conclavetest

import (
	"cmp"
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
	} else if err = cluster.reuse(); err != nil {
		// An earlier test may have stopped it.
		cluster.Stop()
		cluster, err = startForTest(options)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { putIdle(cluster) })
	cluster.mutex.Lock()
	defer cluster.mutex.Unlock()
	cluster.follow(t, nil)
	return cluster
}

func startForTest(options []ClusterOptions) (*Cluster, error) {
	cluster, err := StartCluster(options...)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(cluster.checkKeptTopics(), cluster.begin("keep")); err != nil {
		cluster.Stop()
		return nil, err
	}
	return cluster, nil
}

// reuse also empties the kept topics, whose messages belong to the test that has had the cluster before.
func (h *Cluster) reuse() error {
	if len(h.keptTopics) > 0 {
		if _, err := h.Call("POST /v1/clear", members{"keptTopics": []string{}}); err != nil {
			return err
		}
	}
	return h.begin(h.betweenTests)
}

func (h *Cluster) checkKeptTopics() error {
	if len(h.keptTopics) == 0 || h.betweenTests == "clear" {
		return nil
	}
	const advice = `Set BetweenTests: "clear", or pass them to WaitForIdle.`
	return &Error{"InvalidArgument", "The reset before each test also empties KeptTopics. " + advice}
}

// BeginTest empties a cluster that several tests use in turn: the subtests of the test that has called Start, or all
// tests if TestMain has called StartCluster. The topics, schemas, users and ACLs that were prepared before the first of
// these tests stay for all of them. A subtest with a set-up of its own calls BeginTest before that.
//
// The cluster is not emptied for a parallel test while another one is using it. Such tests see each other's messages,
// and their reports say so. With Start, each gets a cluster of its own.
func (h *Cluster) BeginTest(t testing.TB) {
	t.Helper()
	h.mutex.Lock()
	defer h.mutex.Unlock()
	if err := h.checkKeptTopics(); err != nil {
		t.Fatal(err)
	}
	others := h.testsBeside(t)
	if h.keepSetUp != nil && len(others) == 0 {
		keep := h.keepSetUp
		h.keepSetUp = nil
		if err := keep(); err != nil {
			t.Fatal(err)
		}
	}
	// While an ordinary test runs, the others wait in t.Parallel.
	if len(others) == 0 || !isParallel(t) {
		if err := h.begin(h.betweenTests); err != nil {
			t.Fatal(err)
		}
	}
	h.follow(t, others)
}

// follow tracks a test until it ends. The caller holds the mutex.
func (h *Cluster) follow(t testing.TB, others []*begunTest) {
	t.Helper()
	h.openScope(t)
	h.keepSetUp = nil
	if len(others) == 0 {
		h.keepSetUp = h.beginSetUp()
	}
	test := h.addTest(t, others)
	h.mark(t)
	h.reportFailure(t, test)
}

// beginSetUp returns the call that adds the changes since now to the baseline, or that reports why it cannot.
func (h *Cluster) beginSetUp() func() error {
	setUp, err := call[struct{ ID int }](h.client, request{"POST /v1/set-ups", nil, nil, nil})
	if err != nil {
		return func() error { return err }
	}
	return func() error {
		_, err := call[any](h.client, request{"POST /v1/set-ups/{}/end", []any{setUp.ID}, nil, nil})
		return err
	}
}

func (h *Cluster) begin(betweenTests string) error {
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

// mark tells conclave run or drill when the test begins and ends.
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
	t.Cleanup(func() {
		// The test may have stopped the cluster.
		_, _ = call[any](h.client, request{"DELETE /v1/scopes/{}", []any{scope.ID}, nil, nil})
	})
}
