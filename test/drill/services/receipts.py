"""The test of mailer.py and cashier.py. It has their client id. With the argument `once` it accepts no duplicates."""

import os
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition

KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
PARTITIONS, ORDERS = range(2), range(3)

producer = Producer({**KAFKA, "linger.ms": 1000})
producer.list_topics("orders")
for partition in PARTITIONS:
    for number in ORDERS:
        producer.produce("orders", f"order-{partition}-{number}", partition=partition)
producer.flush()

settings = {"group.id": "receipts", "enable.auto.commit": False, "enable.partition.eof": True, "fetch.wait.max.ms": 50}
consumer = Consumer({**KAFKA, **settings})
orders = [TopicPartition("orders", partition) for partition in PARTITIONS]
deadline = time.monotonic() + 20
while any(each.offset < len(ORDERS) for each in consumer.committed(orders)):
    assert time.monotonic() < deadline, "the service has not committed all orders"
    time.sleep(0.1)

consumer.assign([TopicPartition("receipts", 0, 0)])
# A transaction that is still open may hold further receipts.
watcher = Consumer({**KAFKA, **settings, "isolation.level": "read_uncommitted"})
found = []
while True:
    message = consumer.poll(20)
    if message.error() is None:
        found.append(message.value().decode())
    elif message.offset() == watcher.get_watermark_offsets(TopicPartition("receipts", 0))[1]:
        break
expected = [f"order-{partition}-{number}={number}" for partition in PARTITIONS for number in ORDERS]
assert sorted(found if sys.argv[1:] == ["once"] else set(found)) == expected, found
