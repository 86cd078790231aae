// Go with franz-go: conclave run --strict -- go test -count=1 ./...
package orders

import (
	"context"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// post calls the HTTP service of the cluster.
func post(t *testing.T, path, body string) {
	t.Helper()
	response, err := http.Post(os.Getenv("CONCLAVE_URL")+path, "application/json", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode >= 300 {
		reason, _ := io.ReadAll(response.Body)
		t.Fatalf("%s: %s", path, reason)
	}
}

func TestAnOrderIsReadAndCommitted(t *testing.T) {
	post(t, "/v1/reset", "")
	post(t, "/v1/topics/orders/messages", `{"messages": [{"value": "tea"}]}`)

	// This consumer stands for the code under test.
	servers := strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")
	client, err := kgo.NewClient(kgo.SeedBrokers(servers...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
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

	post(t, "/v1/groups/billing/wait", "") // until the group has committed every message
}
