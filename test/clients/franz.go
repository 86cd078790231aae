// franz-go for clients.ts: SERVERS create|produce|consume|remove TOPIC [GROUP COUNT].
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	ctx, verb, topic := context.Background(), os.Args[2], os.Args[3]
	options := []kgo.Opt{kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), kgo.DefaultProduceTopic(topic)}
	// A broker may be killed just after it has accepted a connection.
	options = append(options, kgo.AlwaysRetryEOF())
	if verb == "consume" {
		options = append(options, kgo.ConsumeTopics(topic), kgo.ConsumerGroup(os.Args[4]))
	}
	client := must(kgo.NewClient(options...))
	defer client.Close()
	switch verb {
	case "create":
		request := kmsg.NewPtrCreateTopicsRequest()
		request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: 3, ReplicationFactor: 3}}
		check(kerr.ErrorForCode(must(request.RequestWith(ctx, client)).Topics[0].ErrorCode))
	case "remove":
		request := kmsg.NewPtrDeleteTopicsRequest()
		request.Topics = []kmsg.DeleteTopicsRequestTopic{{Topic: &topic}}
		check(kerr.ErrorForCode(must(request.RequestWith(ctx, client)).Topics[0].ErrorCode))
	case "produce":
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			check(client.ProduceSync(ctx, kgo.StringRecord(lines.Text())).FirstErr())
		}
	case "consume":
		for left := must(strconv.Atoi(os.Args[5])); left > 0; {
			fetches := client.PollRecords(ctx, left)
			check(fetches.Err())
			fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
			left -= fetches.NumRecords()
		}
		check(client.CommitUncommittedOffsets(ctx))
	}
}
