// Go with franz-go. Start gives each test an empty cluster.
package orders

import (
	"context"
	"testing"
	"time"

	"conclave.test/conclavetest"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestAnOrderIsReadAndCommitted(t *testing.T) {
	cluster := conclavetest.Start(t)
	if _, err := cluster.Topic("orders").Send("tea"); err != nil {
		t.Fatal(err)
	}

	// This consumer stands for the code under test.
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.BootstrapServers...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	fetches := client.PollFetches(ctx)
	if records := fetches.Records(); len(records) != 1 || string(records[0].Value) != "tea" {
		t.Fatalf("read %v, with the error %v", records, fetches.Err())
	}
	if err := client.CommitUncommittedOffsets(ctx); err != nil {
		t.Fatal(err)
	}

	// Until the group has committed every message.
	if err := cluster.WaitForGroup("billing"); err != nil {
		t.Fatal(err)
	}
}
