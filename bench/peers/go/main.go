// Command peers runs closed loops against a peer that is written in Go. Each line on stdin asks for one loop, and a
// line on stdout has its result. The program ends when stdin is closed.
//
//	peers etcd-io/raft
//	peers hashicorp/raft
//	peers etcd ENDPOINT
package main

import (
	"encoding/json"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// An operation makes one call and returns when it is acknowledged. No two calls get the same sequence number.
type operation func(sequence uint64) error

type request struct {
	Operation  string  `json:"operation"`
	Clients    int     `json:"clients"`
	DurationMs float64 `json:"durationMs"`
}

type response struct {
	TookMs      float64   `json:"tookMs"`
	CPUMs       float64   `json:"cpuMs"`
	LatenciesMs []float64 `json:"latenciesMs"`
}

var lastSequence atomic.Uint64

func main() {
	operations := start(os.Args[1], os.Args[2:])
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for input.More() {
		var asked request
		must(input.Decode(&asked))
		must(output.Encode(runClosedLoop(asked, operations[asked.Operation])))
	}
}

func start(peer string, arguments []string) map[string]operation {
	switch peer {
	case "etcd":
		return connectToEtcd(arguments[0])
	case "etcd-io/raft":
		return proposals(startEtcdRaft())
	case "hashicorp/raft":
		return proposals(startHashicorpRaft())
	}
	log.Fatalf("There is no peer %q.", peer)
	return nil
}

func runClosedLoop(asked request, call operation) response {
	byClient := make([][]float64, asked.Clients)
	startedAt, cpuBeforeMs := time.Now(), cpuMs()
	var clients sync.WaitGroup
	for client := range byClient {
		clients.Go(func() {
			for millisecondsSince(startedAt) < asked.DurationMs {
				issuedAt := time.Now()
				must(call(lastSequence.Add(1)))
				byClient[client] = append(byClient[client], millisecondsSince(issuedAt))
			}
		})
	}
	clients.Wait()
	result := response{TookMs: millisecondsSince(startedAt), CPUMs: cpuMs() - cpuBeforeMs}
	for _, latencies := range byClient {
		result.LatenciesMs = append(result.LatenciesMs, latencies...)
	}
	return result
}

func millisecondsSince(moment time.Time) float64 {
	return float64(time.Since(moment)) / float64(time.Millisecond)
}

func cpuMs() float64 {
	var usage syscall.Rusage
	must(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / float64(time.Millisecond)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
