// What the Go launcher keeps between tests, and which clusters it ends.
package launchers

import (
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave.test/conclavetest"
)

func expectTopics(t *testing.T, cluster *conclavetest.Cluster, expected ...string) {
	t.Helper()
	var names []string
	for _, topic := range must(cluster.ListTopics()) {
		names = append(names, topic.Name)
	}
	if !slices.Equal(names, expected) {
		t.Fatalf("the topics are %v, not %v", names, expected)
	}
}

func TestFaultBeforeTheFirstTestEndsWithOneNote(t *testing.T) {
	cluster := must(conclavetest.StartCluster(options))
	defer cluster.Stop()
	must(cluster.Call("POST /v1/brokers/1/kill", nil))
	notes := must(os.CreateTemp(t.TempDir(), "notes"))
	defer notes.Close()
	defer func(stderr *os.File) { os.Stderr = stderr }(os.Stderr)
	os.Stderr = notes
	for range 2 {
		t.Run("test", func(t *testing.T) { cluster.BeginTest(t) })
	}
	printed := string(must(os.ReadFile(notes.Name())))
	if strings.Count(printed, "broker 1 was killed. Inject them in each test, after BeginTest") != 1 {
		t.Fatalf("the notes are %q", printed)
	}
}

func TestSetUpLastsForTheSubtestsAndNoLonger(t *testing.T) {
	t.Run("parent", func(t *testing.T) {
		cluster := conclavetest.Start(t, options)
		must(cluster.CreateTopic("parent"))
		for range 2 {
			t.Run("subtest", func(t *testing.T) {
				cluster.BeginTest(t)
				expectTopics(t, cluster, "kept", "parent")
				must(cluster.CreateTopic("own"))
				if err := cluster.SetBaseline(); err != nil {
					t.Fatal(err)
				}
			})
		}
	})
	expectTopics(t, conclavetest.Start(t, options), "kept")
}

func TestKeptTopicsLastUntilTheNextStart(t *testing.T) {
	kept := conclavetest.ClusterOptions{Brokers: 1, BetweenTests: "clear", KeptTopics: []string{"pri*"}, QuietMs: conclavetest.Ptr(300)}
	for range 2 {
		t.Run("parent", func(t *testing.T) {
			cluster := conclavetest.Start(t, kept)
			must(cluster.Topic("prices").Send("tea"))
			t.Run("subtest", func(t *testing.T) {
				cluster.BeginTest(t)
				start := time.Now()
				if err := cluster.WaitForIdle(); err != nil || time.Since(start) < 300*time.Millisecond {
					t.Fatal(err, time.Since(start))
				}
				if found := must(cluster.Topic("prices").Messages()); len(found) != 1 {
					t.Fatal(found)
				}
			})
		})
	}
}

func TestAnIdleClusterGivesUpItsPort(t *testing.T) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	port := fmt.Sprint("--port=", listener.Addr().(*net.TCPAddr).Port)
	listener.Close()
	for _, topic := range []string{"a", "b"} {
		t.Run(topic, func(t *testing.T) {
			fixed := conclavetest.ClusterOptions{Brokers: 1, Topics: []string{topic}, Arguments: []string{port}}
			expectTopics(t, conclavetest.Start(t, fixed), topic)
		})
	}
}

func TestIdleClustersDoNotPileUp(t *testing.T) {
	var clusters []*conclavetest.Cluster
	for _, topic := range []string{"c", "d", "e"} {
		t.Run(topic, func(t *testing.T) {
			clusters = append(clusters, conclavetest.Start(t, conclavetest.ClusterOptions{Brokers: 1, Topics: []string{topic}}))
		})
	}
	if _, err := clusters[0].ListTopics(); err == nil {
		t.Fatal("the oldest idle cluster still runs")
	}
	expectTopics(t, clusters[2], "e")
}
