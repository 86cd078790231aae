// Go with franz-go: a first test, with a producer whose write is refused once.
package orders

import (
	"testing"

	"conclave.test/conclavetest"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestAnOrderIsPlacedAlthoughAWriteIsRefused(t *testing.T) {
	cluster := conclavetest.Start(t, conclavetest.ClusterOptions{Topics: []string{"orders"}})
	fault, err := cluster.DisturbRequests(conclavetest.DisturbRequestsOptions{API: "Produce", Error: "NOT_ENOUGH_REPLICAS"})
	if err != nil {
		t.Fatal(err)
	}

	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.BootstrapServers...))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte("tea")}).FirstErr(); err != nil {
		t.Fatal(err)
	}

	if _, err := fault.Fired(); err != nil {
		t.Fatal(err)
	}
	orders, err := cluster.Topic("orders").Messages()
	if err != nil || len(orders) != 1 || orders[0].Value != "tea" {
		t.Fatal(orders, err)
	}
}
