"""Prints what Confluent's deserializers make of the first message of three topics, for form.test.ts: SERVERS URL."""

import sys

from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

servers, url = sys.argv[1:3]
file = descriptor_pb2.FileDescriptorProto(name="moment.proto", package="shop", syntax="proto3")
fields = file.message_type.add(name="Moment").field
fields.add(name="seconds", number=1, type="TYPE_INT64")
fields.add(name="nanos", number=2, type="TYPE_INT32")
pool = descriptor_pool.DescriptorPool()
pool.Add(file)
Moment = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Moment"))
registry = SchemaRegistryClient({"url": url})
deserializers = {
    "AVRO": AvroDeserializer(registry),
    "JSON": JSONDeserializer(None, None, registry),
    "PROTOBUF": ProtobufDeserializer(Moment, {}, registry),
}
consumer = Consumer({"bootstrap.servers": servers, "group.id": "unused", "fetch.wait.max.ms": 20})
for topic, deserialize in deserializers.items():
    consumer.assign([TopicPartition(topic, 0, 0)])
    value = deserialize(consumer.poll(60).value(), SerializationContext(topic, MessageField.VALUE))
    print((value.seconds, value.nanos) if topic == "PROTOBUF" else value, flush=True)
consumer.close()

# A member with the consumer protocol stays until its input ends.
settings = {"group.id": "modern", "group.protocol": "consumer", "auto.offset.reset": "earliest"}
member = Consumer({"bootstrap.servers": servers, "client.id": "reader-1", **settings})
member.subscribe(["AVRO"])
member.commit(member.poll(60), asynchronous=False)
print("committed", flush=True)
sys.stdin.read()
member.close()
