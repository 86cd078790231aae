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
			if string(order.Value) != "water" {
				client.Produce(ctx, &kgo.Record{Topic: "bills", Value: append([]byte("bill for "), order.Value...)}, nil)
			}
		}
	}
}

func TestBilling(t *testing.T) {
	cluster := conclavetest.Start(t, conclavetest.ClusterOptions{Topics: []string{"orders", "bills"}, BetweenTests: "clear"})
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.BootstrapServers...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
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
		// The bill for tea shows that the service runs.
		if _, err := cluster.Topic("orders").Send([]string{"tea", "water"}); err != nil {
			t.Fatal(err)
		}
		// For water, no message will come that the test could wait for.
		if err := cluster.WaitForIdle(); err != nil {
			t.Fatal(err)
		}
		bills, err := cluster.Topic("bills").Messages(conclavetest.MessagesOptions{AtLeast: 1})
		if err != nil || len(bills) != 1 || bills[0].Value != "bill for tea" {
			t.Fatal(bills, err)
		}
	})
}
