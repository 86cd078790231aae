// A service of `services.ts`, with kafka-go.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/segmentio/kafka-go"
)

func main() {
	servers := strings.Split(os.Args[1], ",")
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: servers, GroupID: "billing", Topic: "orders"})
	// By default each write waits a second for 99 more messages, and is lost unnoticed if its leader has changed.
	writer := &kafka.Writer{Addr: kafka.TCP(servers...), Topic: "bills", BatchSize: 1, RequiredAcks: kafka.RequireAll}
	// It looks for a new leader only on a timer of up to 6 seconds, and the first look fails if it asks the dead broker.
	// The default of 10 attempts ends after 7.4 seconds.
	writer.MaxAttempts = 20
	for {
		order, err := reader.ReadMessage(context.Background())
		// The reader has no callback for assignments. Each call of Stats begins a new count.
		if reader.Stats().Rebalances > 0 {
			fmt.Println("assigned")
		}
		if err == nil {
			err = writer.WriteMessages(context.Background(), kafka.Message{Key: order.Key, Value: order.Value})
		}
		if err != nil {
			fmt.Println("error", err)
		}
	}
}
