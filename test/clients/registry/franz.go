// The registry client of franz-go, for registry.test.ts: SCHEMAS SERVERS URL.
package main

import (
	"bufio"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"

	"github.com/hamba/avro/v2"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

type order struct {
	Item  string `json:"item" avro:"item"`
	Price struct {
		Cents int `json:"cents" avro:"cents"`
	} `json:"price" avro:"price"`
}

var (
	ctx      = context.Background()
	registry *sr.Client
	header   sr.ConfluentHeader
	schemas  map[string]struct {
		Reference    string
		Money, Order json.RawMessage
	}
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

func textOf(schema json.RawMessage) (text string) {
	if json.Unmarshal(schema, &text) != nil {
		return string(schema)
	}
	return text
}

// The texts of the referred schemas, and then that of the schema itself, as the registry serves them.
func textsOf(ctx context.Context, id int) (texts []string) {
	schema := must(registry.SchemaByID(ctx, id))
	for _, reference := range schema.References {
		texts = append(texts, must(registry.SchemaByVersion(ctx, reference.Subject, reference.Version)).Schema.Schema)
	}
	return append(texts, schema.Schema)
}

func avroSchema(id int) (schema avro.Schema) {
	var names avro.SchemaCache
	for _, text := range textsOf(ctx, id) {
		schema = must(avro.ParseWithCache(text, "", &names))
	}
	return schema
}

func protobufMessage(id int) proto.Message {
	var set descriptorpb.FileDescriptorSet
	for place, text := range textsOf(sr.WithParams(ctx, sr.Format("serialized")), id) {
		var file descriptorpb.FileDescriptorProto
		check(proto.Unmarshal(must(base64.StdEncoding.DecodeString(text)), &file))
		file.Name = &[]string{"money.proto", "order.proto"}[place]
		set.File = append(set.File, &file)
	}
	return dynamicpb.NewMessage(must(must(protodesc.NewFiles(&set)).FindFileByPath("order.proto")).Messages().Get(0))
}

func encode(format, topic string, value order) []byte {
	var kind sr.SchemaType
	check(kind.UnmarshalText([]byte(format)))
	own := schemas[format]
	money := must(registry.CreateSchema(ctx, own.Reference, sr.Schema{Type: kind, Schema: textOf(own.Money)}))
	references := []sr.SchemaReference{{Name: own.Reference, Subject: own.Reference, Version: money.Version}}
	id := must(registry.CreateSchema(ctx, topic+"-value", sr.Schema{Type: kind, Schema: textOf(own.Order), References: references})).ID
	data := must(json.Marshal(value))
	var index []int
	switch format {
	case "AVRO":
		data = must(avro.Marshal(avroSchema(id), value))
	case "PROTOBUF":
		message := protobufMessage(id)
		check(protojson.Unmarshal(data, message))
		data, index = must(proto.Marshal(message)), []int{0}
	}
	return append(must(header.AppendEncode(nil, id, index)), data...)
}

func decode(format string, bytes []byte) (value order) {
	id, data, err := header.DecodeID(bytes)
	check(err)
	switch format {
	case "AVRO":
		check(avro.Unmarshal(avroSchema(id), data, &value))
		return value
	case "PROTOBUF":
		_, data, err = header.DecodeIndex(data, 1)
		check(err)
		message := protobufMessage(id)
		check(proto.Unmarshal(data, message))
		data = must(protojson.Marshal(message))
	}
	check(json.Unmarshal(data, &value))
	return value
}

func main() {
	check(json.Unmarshal(must(os.ReadFile(os.Args[1])), &schemas))
	registry = must(sr.NewClient(sr.URLs(os.Args[3])))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		format, topic := words[1], words[2]
		client := must(kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Args[2], ",")...), kgo.AllowAutoTopicCreation()))
		if words[0] == "write" {
			value := order{Item: words[3]}
			value.Price.Cents = 5
			check(client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: encode(format, topic, value)}).FirstErr())
			fmt.Println("written")
		} else {
			client.AddConsumeTopics(topic)
			var read []string
			for len(read) < must(strconv.Atoi(words[3])) {
				for _, record := range client.PollFetches(ctx).Records() {
					value := decode(format, record.Value)
					read = append(read, fmt.Sprintf("%s:%d", value.Item, value.Price.Cents))
				}
			}
			fmt.Println(strings.Join(read, ","))
		}
		client.Close()
	}
}
