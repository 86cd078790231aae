// The two verbs of the table, on one cluster for the whole package.
package scenarios

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave.test/conclavetest"
	"github.com/twmb/franz-go/pkg/kgo"
)

var cluster *conclavetest.Cluster

func TestMain(m *testing.M) {
	cluster = must(conclavetest.StartCluster(conclavetest.ClusterOptions{Brokers: 1, Topics: []string{"orders:1"}, BetweenTests: "clear"}))
	defer cluster.Stop()
	defer scenario("clean-up-of-set-up").look("clean-up")
	m.Run()
	scenario("last-hook").look("teardown")
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type scenario string

func (s scenario) leave(word string) {
	must(cluster.Topic("orders").Send(word))
	// It may exist.
	_, _ = cluster.CreateTopic(string(s) + "." + word)
}

func (s scenario) look(step string) {
	var seen []string
	for _, topic := range must(cluster.ListTopics()) {
		if word, isOwn := strings.CutPrefix(topic.Name, string(s)+"."); isOwn {
			seen = append(seen, word)
		}
	}
	slices.Sort(seen)
	seen = append(seen, "|")
	for _, message := range must(cluster.Topic("orders").Messages()) {
		seen = append(seen, message.Value)
	}
	journal := must(os.OpenFile(os.Getenv("SCENARIO_JOURNAL"), os.O_APPEND|os.O_WRONLY, 0))
	defer journal.Close()
	must(fmt.Fprintf(journal, "%s\t%s\t%s\n", s, step, strings.Join(seen, " ")))
}

// writeAndStay returns the function that disconnects the client.
func (s scenario) writeAndStay() func() {
	client := must(kgo.NewClient(kgo.SeedBrokers(cluster.BootstrapServers...), kgo.AllowAutoTopicCreation()))
	must(client.ProduceSync(context.Background(), &kgo.Record{Topic: string(s) + ".left"}).First())
	return func() {
		client.Close()
		for slices.ContainsFunc(must(cluster.Clients()), func(each conclavetest.ClientInfo) bool { return len(each.Connections) > 0 }) {
			time.Sleep(10 * time.Millisecond)
		}
	}
}

// run runs a subtest that begins with BeginTest. If it has subtests of its own, it is a group.
func run(t *testing.T, name string, body func(t *testing.T)) {
	t.Run(name, func(t *testing.T) {
		cluster.BeginTest(t)
		body(t)
	})
}

// looks runs a subtest for each step.
func (s scenario) looks(t *testing.T, steps ...string) {
	for _, step := range steps {
		run(t, step, func(*testing.T) { s.look(step) })
	}
}
