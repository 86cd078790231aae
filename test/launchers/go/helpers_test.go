// The Go launcher, with the command on PATH.
package launchers

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"conclave.test/conclavetest"
)

var options = conclavetest.ClusterOptions{Topics: []string{"kept:2"}}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func same(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("got %.500v, want %.500v", got, want)
	}
}

func TestBytesAndLongNumbersArriveWhole(t *testing.T) {
	topic := conclavetest.Start(t, options).Topic("a")
	headers := map[string]any{"many": []any{[]byte{0xff}, nil, "last"}}
	must(topic.Send([]conclavetest.NewMessage{
		{Key: "\xfe\x00", Value: []byte{0, 0xff}, Headers: headers, Timestamp: 1 << 40},
		{Value: ""},
		{Key: "k"},
		{Key: "n", Value: map[string]uint64{"id": 1<<64 - 1}},
	}))
	all := must(topic.Messages())
	same(t, []any{all[0].RawKey, all[0].RawValue, all[0].Timestamp}, []any{[]byte{0xfe, 0}, []byte{0, 0xff}, int64(1 << 40)})
	same(t, all[0].RawHeaders["many"], [][]byte{{0xff}, nil, []byte("last")})
	same(t, [][]byte{all[1].RawKey, all[1].RawValue, all[2].RawValue}, [][]byte{nil, {}, nil})
	same(t, must(topic.Messages(conclavetest.MessagesOptions{Key: []byte("n")}))[0].Value, `{"id":18446744073709551615}`)
}

func TestLongListsArriveWhole(t *testing.T) {
	topic := conclavetest.Start(t, options).Topic("a")
	var sent, read []string
	for number := range 2500 {
		sent = append(sent, strings.Repeat(fmt.Sprintf("%4d", number), 800))
	}
	same(t, must(topic.Send(sent))[2499].Offset, int64(2499))
	for _, message := range must(topic.Messages(conclavetest.MessagesOptions{AtLeast: 2500})) {
		read = append(read, message.Value)
	}
	same(t, read, sent)
}

func TestErrorsHaveTheMessageOfConclave(t *testing.T) {
	_, err := conclavetest.Start(t, options).Topic("kept").Messages(conclavetest.MessagesOptions{AtLeast: 2, TimeoutMs: 50})
	var refusal *conclavetest.Error
	same(t, errors.As(err, &refusal) && refusal.Code == "Timeout" && strings.Contains(err.Error(), "2 messages"), true)
	_, err = conclavetest.StartCluster(conclavetest.ClusterOptions{Topics: []string{"a b"}})
	same(t, strings.Contains(err.Error(), "NAME[:PARTITIONS"), true)
}

func TestAFaultFires(t *testing.T) {
	cluster := conclavetest.Start(t, options)
	record := must(cluster.RecordRequests())
	fault := must(cluster.DisturbRequests(conclavetest.DisturbRequestsOptions{API: "ApiVersions", Disconnect: true, Count: 2}))
	client := must(net.Dial("tcp", must(cluster.Broker(2).Address())))
	defer client.Close()
	must(io.WriteString(client, "\x00\x00\x00\x0a\x00\x12\x00\x00\x00\x00\x00\x01\xff\xff"))
	same(t, []any{must(fault.Fired()).Broker, must(fault.Answered()).API, must(fault.Hits())}, []any{2, "ApiVersions", 1})
	same(t, *must(record.Requests(conclavetest.RequestsOptions{API: "ApiVersions"}))[0].Fault, fault.ID)
	same(t, must(cluster.Disturbances()), []conclavetest.DisturbedRequests{fault})
}

func TestEachTestBeginsWithTheBaselineOnOneCluster(t *testing.T) {
	urls := map[string]bool{}
	for range 2 {
		t.Run("turn", func(t *testing.T) {
			cluster := conclavetest.Start(t, options)
			urls[cluster.URL] = true
			same(t, len(must(cluster.ListPartitions())), 2)
			same(t, len(must(cluster.Topic("kept").Messages())), 0)
			must(cluster.Topic("kept").Send("left over"))
			must(cluster.CreateTopic("other"))
			same(t, cluster.Broker(1).Kill(), nil)
		})
	}
	same(t, len(urls), 1)
}

func TestTestsAtTheSameTimeHaveTheirOwnClusters(t *testing.T) {
	topic := conclavetest.Start(t, options).Topic("a")
	must(topic.Send("mine"))
	same(t, len(must(conclavetest.Start(t, options).Topic("kept").Messages())), 0)
	same(t, len(must(topic.Messages())), 1)
}

func TestTheClusterEndsWithAKilledParent(t *testing.T) {
	if os.Getenv("IS_PARENT") != "" {
		// A program may keep only the address.
		address := must(conclavetest.StartCluster(conclavetest.ClusterOptions{Brokers: 1})).BootstrapServers[0]
		runtime.GC()
		time.Sleep(time.Second)
		fmt.Println(address)
		time.Sleep(time.Hour)
	}
	parent := exec.Command(os.Args[0], "-test.run", t.Name())
	parent.Env = append(os.Environ(), "IS_PARENT=true")
	output := bufio.NewReader(must(parent.StdoutPipe()))
	same(t, parent.Start(), nil)
	client := must(net.Dial("tcp", strings.TrimSpace(must(output.ReadString('\n')))))
	same(t, parent.Process.Kill(), nil)
	_, err := client.Read(make([]byte, 1))
	same(t, err != nil, true)
}
