"""A service in confluent-kafka that reports the steps of a parcel, and its test. The argument names a bug."""

import os
import sys

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

BUG = sys.argv[1] if len(sys.argv) > 1 else None
KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}


def report(parcel, steps):
    settings = {**KAFKA, "client.id": "shipping", "batch.num.messages": 1, "enable.idempotence": BUG != "overtakes"}
    if BUG == "ignores-reports":
        settings["message.timeout.ms"] = 2000
    producer = Producer(settings)
    errors = []
    for step in steps:
        producer.produce("parcels", key=parcel, value=step, on_delivery=lambda error, _: errors.append(error))
        # Kafka checks a producer's sequence numbers only once the partition has one of its batches.
        if BUG is None and step == steps[0]:
            producer.flush()
    producer.flush()
    if any(errors) and BUG != "ignores-reports":
        raise RuntimeError(errors)


def read(topic):
    consumer = Consumer(
        {
            **KAFKA,
            "client.id": "test",
            "group.id": "test",
            "enable.partition.eof": True,
            "enable.auto.commit": False,
            "fetch.wait.max.ms": 50,
        }
    )
    consumer.assign([TopicPartition(topic, partition, 0) for partition in range(3)])
    values, ended = [], set()
    while len(ended) < 3:
        message = consumer.poll(30)
        if message.error() is None:
            values.append(message.value().decode())
        elif message.error().code() == KafkaError._PARTITION_EOF:
            ended.add(message.partition())
    consumer.close()
    return values


admin = AdminClient({**KAFKA, "client.id": "test"})
admin.create_topics([NewTopic("parcels", 3, 3)])["parcels"].result()
STEPS = ["packed", "loaded", "on the road", "delivered"]
report("parcel-1", STEPS)
found = read("parcels")
assert found == STEPS, found
