"""A service for --service that writes a numbered receipt for each order, exactly once. The argument names a bug."""

import os
import sys

from confluent_kafka import Consumer, Producer, TopicPartition

BUG = sys.argv[1] if len(sys.argv) > 1 else None
KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
GROUP = {"group.id": "receipts", "auto.offset.reset": "earliest", "enable.auto.commit": False}

consumer = Consumer({**KAFKA, **GROUP, "heartbeat.interval.ms": 200, "fetch.wait.max.ms": 100})
producer = Producer({**KAFKA, "transactional.id": f"cashier-{os.environ['CONCLAVE_INSTANCE']}", "retry.backoff.ms": 10})
producer.list_topics("receipts")
producer.init_transactions()
# It has no generation yet, so it lets any member commit.
before_joining = consumer.consumer_group_metadata()
consumer.subscribe(["orders"])

# Any error ends the process, whose successor goes on from the committed offsets.
while True:
    orders = [each for each in consumer.consume(100, 0.1) if each.error() is None]
    if not orders:
        continue
    member = before_joining if BUG == "unfenced" else consumer.consumer_group_metadata()
    ends = {order.partition(): order.offset() + 1 for order in orders}
    offsets = [TopicPartition("orders", partition, end) for partition, end in ends.items()]
    producer.begin_transaction()
    for order in orders:
        producer.produce("receipts", f"{order.value().decode()}={order.offset()}", partition=0)
    producer.flush()
    if BUG != "commits-outside":
        producer.send_offsets_to_transaction(offsets, member)
    producer.commit_transaction()
    if BUG == "commits-outside":
        consumer.commit(offsets=offsets, asynchronous=False)
