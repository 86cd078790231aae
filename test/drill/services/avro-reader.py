"""An Avro consumer in confluent-kafka, and its test. The argument names a bug."""

import json
import os
import sys
import time

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError

bug = sys.argv[1] if len(sys.argv) > 1 else None
servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
registry = {"url": os.environ["SCHEMA_REGISTRY_URL"]}
context = SerializationContext("orders", MessageField.VALUE)
decode = AvroDeserializer(SchemaRegistryClient(registry))
end = time.monotonic() + 25
items = set()


def handle(message):
    while time.monotonic() < end:
        try:
            items.add(decode(message.value(), context)["item"])
            return
        except (SchemaRegistryError, SerializationError) as error:
            may_pass = isinstance(error, SchemaRegistryError) and error.http_status_code >= 500
            if bug == "skips-all" or (not may_pass and bug != "retries-all"):
                return
            time.sleep(0.2)


schema = {"type": "record", "name": "Order", "fields": [{"name": "item", "type": "string"}]}
encode = AvroSerializer(SchemaRegistryClient(registry), json.dumps(schema))
producer = Producer({**servers, "client.id": "test"})
for item in ["tea", "milk", "sugar"]:
    producer.produce("orders", encode({"item": item}, context), item)
producer.flush()

consumer = Consumer({**servers, "client.id": "avro-reader", "group.id": "readers", "auto.offset.reset": "earliest"})
consumer.subscribe(["orders"])
while len(items) < 3 and time.monotonic() < end:
    if received := consumer.poll(0.1):
        handle(received)
consumer.close()
sys.exit(0 if len(items) == 3 else 1)
