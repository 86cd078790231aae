// A service of `copiers.ts`, with franz-go.
package main

import (
	"context"
	"fmt"
	"log"
	"math"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	longestMs, err := strconv.ParseFloat(os.Args[2], 64)
	if err != nil {
		log.Fatal(err)
	}
	for _, route := range os.Args[3:] {
		go serve(context.Background(), strings.Split(route, ":"), longestMs)
	}
	select {}
}

func serve(ctx context.Context, route []string, longestMs float64) {
	start := kgo.NewOffset().AtStart()
	if route[4] == "latest" {
		start = kgo.NewOffset().AtEnd()
	}
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumerGroup(route[0]),
		kgo.ConsumeTopics(route[1]),
		kgo.ClientID(route[3]),
		kgo.ConsumeResetOffset(start),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) {
			fmt.Println("noticed a rebalance")
		}),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		polling, cancel := context.WithTimeout(ctx, time.Second)
		messages := client.PollFetches(polling).Records()
		cancel()
		for _, message := range messages {
			fmt.Println("received", string(message.Value))
			time.Sleep(time.Duration(math.Pow(rand.Float64(), 4)*longestMs) * time.Millisecond)
			value := append([]byte("copy of "), message.Value...)
			for client.ProduceSync(ctx, &kgo.Record{Topic: route[2], Value: value}).FirstErr() != nil {
				fmt.Println("noticed a failed write")
			}
			fmt.Println("copied", string(message.Value))
		}
		// This also repeats a commit that has failed: franz-go keeps its positions when it joins again.
		if err := client.CommitUncommittedOffsets(ctx); err != nil {
			fmt.Println("noticed", err)
		}
		client.AllowRebalance()
	}
}
