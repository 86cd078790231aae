"""confluent-kafka for clients.ts: SERVERS create|produce|consume|remove|follow TOPIC [GROUP COUNT]."""

import sys

from confluent_kafka import Consumer, KafkaError, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

servers, verb, topic = sys.argv[1:4]
settings = {"bootstrap.servers": servers}


def administer(act):
    admin = AdminClient(settings)
    for future in act(admin).values():
        future.result()


def produce():
    producer = Producer({**settings, "enable.idempotence": True})

    def delivered(error, _message):
        if error is not None:
            sys.exit(f"not delivered: {error}")

    for line in sys.stdin:
        producer.produce(topic, line.rstrip("\n"), on_delivery=delivered)
        producer.flush()


def consume(group, count):
    consumer = Consumer({**settings, "group.id": group, "auto.offset.reset": "earliest"})
    consumer.subscribe([topic])
    read = 0
    while read < int(count):
        message = consumer.poll(1)
        if message is None:
            continue
        if message.error():
            print(message.error(), file=sys.stderr)
            continue
        print(message.value().decode(), flush=True)
        read += 1
    consumer.close()


def follow():
    """Begins at the end of the first partition, says when it is there, and prints messages up to "last"."""
    consumer = Consumer({**settings, "group.id": topic, "enable.partition.eof": True})
    consumer.assign([TopicPartition(topic, 0)])
    waits = False
    while True:
        message = consumer.poll()
        if message.error() is None:
            print(message.value().decode(), flush=True)
            if message.value() == b"last":
                return consumer.close()
        elif message.error().code() == KafkaError._PARTITION_EOF and not waits:
            waits = True
            print("waiting", flush=True)


if verb == "create":
    administer(lambda admin: admin.create_topics([NewTopic(topic, 3, 3)]))
elif verb == "remove":
    administer(lambda admin: admin.delete_topics([topic]))
elif verb == "produce":
    produce()
elif verb == "follow":
    follow()
else:
    consume(*sys.argv[4:])
