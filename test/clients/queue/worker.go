// A worker of `queue.test.ts`, with franz-go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	// By partition: whether an acknowledgement has failed since the last poll.
	var failed sync.Map
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ShareGroup("workers"),
		kgo.ConsumeTopics("jobs"),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			for _, result := range results {
				if result.Err != nil {
					failed.Store(result.Partition, true)
				}
			}
		}),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		failed.Clear()
		var accepted []*kgo.Record
		for _, message := range client.PollFetches(context.Background()).Records() {
			fmt.Println("got", string(message.Value))
			if message.Offset%7 == 0 && message.DeliveryCount() == 1 {
				message.Ack(kgo.AckRelease)
			} else {
				message.Ack(kgo.AckAccept)
				accepted = append(accepted, message)
			}
		}
		if err := client.FlushAcks(context.Background()); err != nil {
			log.Fatal(err)
		}
		for _, message := range accepted {
			if _, hasFailed := failed.Load(message.Partition); !hasFailed {
				fmt.Println("confirmed", string(message.Value))
			}
		}
	}
}
