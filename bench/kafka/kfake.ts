/**
 * Builds a program that does with franz-go's kfake what `fresh-process.ts` does with Conclave. kfake keeps one copy of
 * each message in memory and has no Raft nodes, however many brokers it shows.
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

const BUILD_MS = 600_000;

const MODULE = `module program

go 1.27

require (
	github.com/twmb/franz-go v1.22.6
	github.com/twmb/franz-go/pkg/kfake v0.0.0-20260918054303-01f206a7e32c
)
`;

const SOURCE = `package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	brokers, _ := strconv.Atoi(os.Args[1])
	startedAt := time.Now()
	cluster := kfake.MustCluster(kfake.NumBrokers(brokers), kfake.SeedTopics(1, "first"))
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.ProducerLinger(0))
	if err == nil {
		err = client.ProduceSync(context.Background(), &kgo.Record{Topic: "first", Value: []byte("first")}).FirstErr()
	}
	if err != nil {
		panic(err)
	}
	totalMs := time.Since(startedAt).Seconds() * 1000
	var pages, resident int
	statm, _ := os.ReadFile("/proc/self/statm")
	fmt.Sscan(string(statm), &pages, &resident)
	fmt.Printf(\`{"totalMs":%f,"residentBytes":%d}\`, totalMs, resident*os.Getpagesize())
}
`;

/** Returns the program, which takes the number of brokers. Go fetches the modules once, into its own cache. */
export async function buildKfake(go: string, folder: string): Promise<string> {
  writeFileSync(join(folder, 'go.mod'), MODULE);
  writeFileSync(join(folder, 'main.go'), SOURCE);
  await promisify(execFile)(go, ['build', '-mod=mod', '-o', 'kfake', '.'], { cwd: folder, timeout: BUILD_MS });
  return join(folder, 'kfake');
}
