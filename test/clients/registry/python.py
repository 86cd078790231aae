"""The registry client of confluent-kafka, for registry.test.ts: SCHEMAS SERVERS URL."""

import json
import sys
from types import SimpleNamespace

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

schemas_file, servers, url = sys.argv[1:4]
with open(schemas_file, encoding="utf-8") as file:
    schemas = json.load(file)
pool = descriptor_pool.DescriptorPool()
for described in json_format.ParseDict(schemas["PROTOBUF"]["descriptors"], descriptor_pb2.FileDescriptorSet()).file:
    pool.Add(described)
Order = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))
producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True})


def encode(registry, kind, value, context):
    if kind == "PROTOBUF":
        return ProtobufSerializer(Order, registry)(json_format.ParseDict(value, Order()), context)
    own = SimpleNamespace(**schemas[kind])
    money = registry.register_schema_full_response(own.reference, Schema(json.dumps(own.money), kind))
    order = Schema(json.dumps(own.order), kind, [SchemaReference(own.reference, own.reference, money.version)])
    return (AvroSerializer(registry, order) if kind == "AVRO" else JSONSerializer(order, registry))(value, context)


def decode(registry, kind, data, context):
    if kind == "PROTOBUF":
        return json_format.MessageToDict(ProtobufDeserializer(Order, {}, registry)(data, context))
    return (AvroDeserializer(registry) if kind == "AVRO" else JSONDeserializer(None, None, registry))(data, context)


def write(registry, kind, context, item):
    producer.produce(context.topic, encode(registry, kind, {"item": item, "price": {"cents": 5}}, context))
    return "written" if producer.flush(60) == 0 else "not written"


def read(registry, kind, context, count):
    consumer = Consumer({"bootstrap.servers": servers, "group.id": "unused", "fetch.wait.max.ms": 20})
    consumer.assign([TopicPartition(context.topic, 0, 0)])
    orders = [decode(registry, kind, message.value(), context) for message in consumer.consume(int(count), 60)]
    consumer.close()
    return ",".join(f"{order['item']}:{order['price']['cents']}" for order in orders)


for line in sys.stdin:
    verb, kind, topic, word = line.split()
    act = write if verb == "write" else read
    print(
        act(SchemaRegistryClient({"url": url}), kind, SerializationContext(topic, MessageField.VALUE), word), flush=True
    )
