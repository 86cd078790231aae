// The examples in Go that the manual's guides quote.
package launchers

import (
	"net/http"
	"testing"

	"conclave.test/conclavetest"
)

const orderSchema = `{"type": "record", "name": "Order", "fields": [{"name": "total", "type": "long"}]}`

var shop = conclavetest.ClusterOptions{Topics: []string{"orders:1:3"}, SchemaRegistry: true}

func TestAMessageIsSentAndRead(t *testing.T) {
	cluster := conclavetest.Start(t, shop)
	orders := cluster.Topic("orders")
	if _, err := orders.Send(conclavetest.NewMessage{Key: "a", Value: map[string]int{"total": 5}}); err != nil {
		t.Fatal(err)
	}
	found, err := orders.Messages(conclavetest.MessagesOptions{AtLeast: 1})
	if err != nil || found[0].Value != `{"total":5}` {
		t.Fatal(found, err)
	}
	first, err := orders.Messages(conclavetest.MessagesOptions{Partition: conclavetest.Ptr(0), Limit: 1})
	if err != nil || first[0].Key != "a" {
		t.Fatal(first, err)
	}
}

func TestAValueHasASchema(t *testing.T) {
	cluster := conclavetest.Start(t, shop)
	orders := cluster.Topic("orders")
	if _, err := cluster.RegisterSchema("orders-value", orderSchema); err != nil {
		t.Fatal(err)
	}
	if _, err := orders.Send(`{"total":5}`, conclavetest.SendOptions{Subject: "orders-value"}); err != nil {
		t.Fatal(err)
	}
	found, err := orders.Messages(conclavetest.MessagesOptions{As: "schema"})
	if err != nil || found[0].Value != `{"total":5}` {
		t.Fatal(found, err)
	}
	if found[0].RawValue[0] != 0 {
		t.Fatal("the value lacks the header with the id of its schema")
	}
}

func TestTheRegistryFails(t *testing.T) {
	cluster := conclavetest.Start(t, shop)
	outage, err := cluster.DisturbRegistry(conclavetest.DisturbRegistryOptions{Path: "/schemas/ids/*", Status: 503})
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.Get(cluster.SchemaRegistryURL + "/schemas/ids/1")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if call, err := outage.Fired(); err != nil || call.Path != "/schemas/ids/1" || response.StatusCode != 503 {
		t.Fatal(call, err, response.Status)
	}
}
