// Uses a cluster whose options a command line would distort or reveal. With "stay", it then waits to be killed.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"

	"conclave.test/conclavetest"
)

func main() {
	// httpmock and gock replace these. Any use of them now panics.
	http.DefaultTransport, http.DefaultClient = nil, nil
	options := conclavetest.ClusterOptions{Brokers: 1, Schemas: "schémas 日本", Arguments: []string{"--token=sesame"}}
	cluster, err := conclavetest.StartCluster(options)
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Stop()
	if _, err := cluster.Topic("orders").Send(conclavetest.NewMessage{Value: "tea"}); err != nil {
		log.Fatal(err)
	}
	messages, err := cluster.Topic("orders").Messages()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("read", messages[0].Value, "at", cluster.URL)
	if len(os.Args) > 1 {
		_, _ = io.ReadAll(os.Stdin)
	}
}
