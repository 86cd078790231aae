package main

import (
	"context"
	"fmt"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const keyCount = 1000

// connectToEtcd returns the same puts and linearizable reads as etcd.ts makes through the Node client.
func connectToEtcd(endpoint string) map[string]operation {
	client, err := clientv3.NewFromURL(endpoint)
	must(err)
	value := strings.Repeat("x", entryBytes)
	key := func(sequence uint64) string { return fmt.Sprintf("key-%04d", sequence%keyCount) }
	return map[string]operation{
		"write": func(sequence uint64) error {
			_, err := client.Put(context.Background(), key(sequence), value)
			return err
		},
		"read": func(sequence uint64) error {
			_, err := client.Get(context.Background(), key(sequence))
			return err
		},
	}
}
