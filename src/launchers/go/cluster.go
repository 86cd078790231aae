package conclavetest

import (
	"cmp"
	"encoding/json"
	"strings"
	"sync"
)

// Cluster is a running cluster. Several goroutines may use it.
type Cluster struct {
	// The addresses for a Kafka client.
	BootstrapServers []string `json:"-"`
	// Empty without the option SchemaRegistry.
	SchemaRegistryURL string
	CACertificate     string
	// The address of the HTTP service and the console.
	URL string
	// The environment variables that point a program at this cluster, such as KAFKA_BOOTSTRAP_SERVERS.
	Variables map[string]string
	// Whether the cluster is borrowed from conclave run or drill.
	IsGiven bool

	client       *client
	wanted       string
	betweenTests string
	traces       string
	keptTopics   []string
	stop         func()

	// Guards the fields below, and makes parallel tests begin one after the other.
	mutex sync.Mutex
	// The tests that have begun and not ended, with the parents of subtests.
	tests []*begunTest
	// Adds to the baseline what the last test to begin has prepared for its subtests. Nil once a test has ended.
	keepSetUp func() error
}

// Ptr returns a pointer to the value, for the options in which 0 or false has a meaning.
func Ptr[T any](value T) *T { return &value }

// StartCluster starts a cluster, or borrows that of conclave run or drill. It ends with Stop, or with this process.
func StartCluster(options ...ClusterOptions) (*Cluster, error) {
	wanted, err := jsonOf(options)
	if err != nil {
		return nil, err
	}
	// Idle clusters of conclave run or drill are returned, so that they can be borrowed again.
	stopIdle(func(cluster *Cluster) bool { return cluster.IsGiven })
	cluster, err := launch(wanted)
	// An idle cluster may hold a port that this one needs.
	if err != nil && stopIdle(func(*Cluster) bool { return true }) {
		cluster, err = launch(wanted)
	}
	if err != nil {
		return nil, err
	}
	cluster.betweenTests = "reset"
	for _, each := range options {
		cluster.betweenTests = cmp.Or(each.BetweenTests, cluster.betweenTests)
		cluster.traces = cmp.Or(each.Traces, cluster.traces)
		cluster.keptTopics = append(cluster.keptTopics, each.KeptTopics...)
	}
	return cluster, nil
}

func launch(wanted string) (*Cluster, error) {
	answer, stop, err := runLaunch(wanted)
	if err != nil {
		return nil, err
	}
	cluster := &Cluster{wanted: wanted, stop: stop}
	launched := struct {
		*Cluster
		Token, BootstrapServers, Version string
	}{Cluster: cluster}
	if err := json.Unmarshal(answer, &launched); err != nil {
		stop()
		return nil, err
	}
	if !strings.HasPrefix(launched.Version, majorVersion+".") {
		stop()
		problem := "The command conclave on PATH does not have the major version " + majorVersion + " of this module."
		return nil, &Error{"DependencyMissing", problem + " Install the same release of both."}
	}
	cluster.BootstrapServers = strings.Split(launched.BootstrapServers, ",")
	cluster.client = &client{cluster.URL, launched.Token}
	// A new cluster keeps its whole state. The set-up is announced too, so that its faults get their note.
	endSetUp := cluster.beginSetUp()
	cluster.keepSetUp = func() error {
		if err := endSetUp(); err != nil {
			return err
		}
		return cluster.SetBaseline()
	}
	return cluster, nil
}

// Stop ends the cluster, or returns it to conclave run or drill.
func (h *Cluster) Stop() { h.stop() }

// Call calls any route of the HTTP service, such as "GET /v1/status", and returns its JSON.
func (h *Cluster) Call(route string, body map[string]any) (json.RawMessage, error) {
	return call[json.RawMessage](h.client, request{route, nil, body, nil})
}

func jsonOf(options []ClusterOptions) (string, error) {
	given, err := merge(options, nil)
	if err != nil {
		return "", err
	}
	text, err := json.Marshal(given)
	return string(text), err
}
