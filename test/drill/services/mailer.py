"""A service for --service that mails a numbered receipt for each order, at least once. The argument names a bug."""

import os
import signal
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

BUG = sys.argv[1] if len(sys.argv) > 1 else None
KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
GROUP = {"group.id": "receipts", "auto.offset.reset": "earliest", "enable.auto.commit": False}

consumer = Consumer({**KAFKA, **GROUP, "heartbeat.interval.ms": 200, "fetch.wait.max.ms": 100})
producer = Producer({**KAFKA, "enable.idempotence": True, "linger.ms": 5000})
# By partition: the offset from which its state is valid, and how many orders this instance has seen.
boundaries, counts = {}, {}
signals = []


def recover(_, partitions):
    for each in consumer.committed(partitions):
        # The mistake of quix-streams 1114: the committed offset is the boundary, even if retention has passed it.
        oldest = 0 if BUG == "trusts-committed" else consumer.get_watermark_offsets(each)[0]
        boundaries[each.partition] = max(each.offset, oldest)


def commit(order):
    try:
        consumer.commit(offsets=[TopicPartition("orders", order.partition(), order.offset() + 1)], asynchronous=False)
    except KafkaException as error:
        print("a commit failed:", error, flush=True)


def handle(order):
    partition = order.partition()
    if order.offset() > boundaries.get(partition, order.offset()):
        return  # The partition waits for its recovery to reach the boundary.
    boundaries.pop(partition, None)
    number = counts.get(partition, 0) if BUG == "counts-in-memory" else order.offset()
    counts[partition] = number + 1
    if BUG == "commits-first":
        commit(order)
    producer.produce("receipts", f"{order.value().decode()}={number}", partition=0)
    if BUG != "commits-unflushed":
        producer.flush()
    commit(order)
    producer.flush()


signal.signal(signal.SIGTERM, lambda *_: signals.append(True))
consumer.subscribe(["orders"], on_assign=recover)
print("the mailer runs", flush=True)
while not signals:
    for message in consumer.consume(100, 0.1):
        if message.error() is None and not signals:
            handle(message)
if BUG == "commits-at-close":
    # The mistake of FastStream 1190: stopping commits all that was fetched, although automatic commits are off.
    consumer.commit(asynchronous=False)
consumer.close()
