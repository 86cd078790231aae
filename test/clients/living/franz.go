// A service of `services.ts`, with franz-go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { fmt.Println("assigned") }),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, _ int32, err error) { fmt.Println("error", err) })
		for _, order := range fetches.Records() {
			bill := &kgo.Record{Topic: "bills", Key: order.Key, Value: order.Value}
			client.Produce(context.Background(), bill, func(_ *kgo.Record, err error) {
				if err != nil {
					fmt.Println("error", err)
				}
			})
		}
	}
}
