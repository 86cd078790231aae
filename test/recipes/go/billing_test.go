// Go with franz-go: a service that starts once, and stays connected through all subtests.
package orders

import (
	"context"
	"testing"

	"conclave.test/conclavetest"
	"github.com/twmb/franz-go/pkg/kgo"
)

// serve stands for the code under test. It bills every order but water.
func serve(ctx context.Context, client *kgo.Client) {
	for ctx.Err() == nil {
		for _, order := range client.PollFetches(ctx).Records() {
			bill := &kgo.Record{Topic: "bills", Value: append([]byte("bill for "), order.Value...)}
			if string(order.Value) != "water" && client.ProduceSync(ctx, bill).FirstErr() != nil {
				return
			}
			if client.CommitRecords(ctx, order) != nil {
				return
			}
		}
	}
}

func TestBilling(t *testing.T) {
	cluster := conclavetest.Start(t, conclavetest.ClusterOptions{
		Topics:         []string{"orders", "bills"},
		BetweenTests:   "clear",
		WaitForCommits: []string{"billing"},
	})
	client, err := kgo.NewClient(
		kgo.SeedBrokers(cluster.BootstrapServers...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
	)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	go serve(t.Context(), client)
	if err := cluster.WaitForConsumers("billing"); err != nil {
		t.Fatal(err)
	}

	for _, order := range []string{"tea", "milk"} {
		t.Run(order+" is billed", func(t *testing.T) {
			cluster.BeginTest(t)
			if _, err := cluster.Topic("orders").Send(order); err != nil {
				t.Fatal(err)
			}
			bills, err := cluster.Topic("bills").Messages(conclavetest.MessagesOptions{AtLeast: 1})
			if err != nil || len(bills) != 1 || bills[0].Value != "bill for "+order {
				t.Fatal(bills, err)
			}
		})
	}

	t.Run("water is free", func(t *testing.T) {
		cluster.BeginTest(t)
		if _, err := cluster.Topic("orders").Send("water"); err != nil {
			t.Fatal(err)
		}
		// No message will come that the test could wait for.
		if err := cluster.WaitForIdle(); err != nil {
			t.Fatal(err)
		}
		bills, err := cluster.Topic("bills").Messages()
		if err != nil || len(bills) != 0 {
			t.Fatal(bills, err)
		}
	})
}
