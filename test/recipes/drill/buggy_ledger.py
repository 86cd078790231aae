"""ledger.py with a bug: it commits the offset before it stores the row, so a crash between the two loses a payment."""

import json
import os
import sqlite3

from confluent_kafka import Consumer, KafkaException

database = sqlite3.connect(f"ledger-{os.environ.get('CONCLAVE_JOB', '1')}.db")
database.execute("CREATE TABLE IF NOT EXISTS payments (id TEXT PRIMARY KEY, cents INTEGER)")
consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        "client.id": "ledger",
        "group.id": "ledger",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)


def store(message):
    try:
        payment = json.loads(message.value())
        row = (payment["id"], payment["cents"])
    except ValueError, KeyError, TypeError:
        print("skipped an unreadable message at offset", message.offset())
        return
    with database:  # The primary key makes a second delivery harmless.
        database.execute("INSERT OR IGNORE INTO payments VALUES (?, ?)", row)


def commit(message):
    for _ in range(3):
        try:
            consumer.commit(message, asynchronous=False)
            return
        except KafkaException as error:  # After a rebalance, the message is delivered again.
            print("the commit failed:", error)


consumer.subscribe(["payments"])
while True:
    message = consumer.poll(0.1)
    if message is not None and message.error() is None:
        commit(message)  # The bug: Kafka will not deliver this payment again.
        store(message)
