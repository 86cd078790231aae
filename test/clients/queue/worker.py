"""A worker of `queue.test.ts`, with librdkafka."""

import sys

from confluent_kafka import AcknowledgeType, ShareConsumer

consumer = ShareConsumer(
    {"bootstrap.servers": sys.argv[1], "group.id": "workers", "share.acknowledgement.mode": "explicit"}
)
consumer.subscribe(["jobs"])
while True:
    accepted = []
    for message in consumer.poll(0.2):
        if message.error() is not None:
            continue
        print("got", message.value().decode(), flush=True)
        releases = message.offset() % 7 == 0 and message.delivery_count() == 1
        consumer.acknowledge(message, AcknowledgeType.RELEASE if releases else AcknowledgeType.ACCEPT)
        if not releases:
            accepted.append(message)
    confirmed = {place.partition for place, error in consumer.commit_sync().items() if error is None}
    for message in accepted:
        if message.partition() in confirmed:
            print("confirmed", message.value().decode(), flush=True)
