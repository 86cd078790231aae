// A service of `services.ts`, with Sarama.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/IBM/sarama"
)

type billing struct{ producer sarama.SyncProducer }

func (billing) Setup(sarama.ConsumerGroupSession) error {
	fmt.Println("assigned")
	return nil
}

func (billing) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (b billing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for order := range claim.Messages() {
		key, value := sarama.ByteEncoder(order.Key), sarama.ByteEncoder(order.Value)
		if _, _, err := b.producer.SendMessage(&sarama.ProducerMessage{Topic: "bills", Key: key, Value: value}); err != nil {
			return err
		}
		session.MarkMessage(order, "")
	}
	return nil
}

func main() {
	servers := strings.Split(os.Args[1], ",")
	producer, err := sarama.NewSyncProducer(servers, nil)
	if err != nil {
		log.Fatal(err)
	}
	config := sarama.NewConfig()
	config.Consumer.Return.Errors = true // Otherwise it only logs them.
	group, err := sarama.NewConsumerGroup(servers, "billing", config)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		for err := range group.Errors() {
			fmt.Println("error", err)
		}
	}()
	for {
		if err := group.Consume(context.Background(), []string{"orders"}, billing{producer}); err != nil {
			fmt.Println("error", err)
		}
	}
}
