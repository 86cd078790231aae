"""A service in confluent-kafka that stores deliveries in bulk, and its test. It uses the consumer protocol of Kafka 4.

The argument names a bug.
"""

import os
import sys
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic

BUG = sys.argv[1] if len(sys.argv) > 1 else None
KAFKA = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
COORDINATOR_ERRORS = {KafkaError.NOT_COORDINATOR, KafkaError.COORDINATOR_LOAD_IN_PROGRESS, KafkaError._WAIT_COORD}
database = {}


def serve(is_done):
    consumer = Consumer(
        {
            **KAFKA,
            "client.id": "stock",
            "group.id": "stock",
            "group.protocol": "consumer",
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "fetch.wait.max.ms": 50,
        }
    )
    pending = []
    last_message_at = time.time()

    def commit():
        for _ in range(10):
            try:
                consumer.commit(asynchronous=False)
                return
            except KafkaException as error:
                if BUG == "dies-at-commit":
                    raise
                if error.args[0].code() not in COORDINATOR_ERRORS:
                    return  # The partitions are gone, and their messages come again.
                time.sleep(0.2)

    def store():
        if pending:
            database.update((message.key(), int(message.value())) for message in pending)
            pending.clear()
            commit()

    def on_revoke(*_):
        if BUG == "drops-pending" and pending:
            pending.clear()
            commit()
        store()

    consumer.subscribe(["deliveries"], on_revoke=on_revoke, on_lost=lambda *_: pending.clear())
    while not is_done():
        message = consumer.poll(0.1)
        if message is not None and message.error() is None:
            pending.append(message)
            last_message_at = time.time()
        if len(pending) >= 12 or time.time() - last_message_at > 3:
            store()
    consumer.close()


def is_all_committed():
    assert time.time() < deadline, "waited in vain for 30 seconds"
    try:
        return sum(max(0, each.offset) for each in observer.committed(PARTITIONS)) == 12
    except KafkaException:
        return False  # The coordinator is moving.


admin = AdminClient({**KAFKA, "client.id": "test"})
admin.create_topics([NewTopic("deliveries", 3, 3)])["deliveries"].result()
producer = Producer({**KAFKA, "client.id": "test", "enable.idempotence": True})
for number in range(12):
    producer.produce("deliveries", key=f"delivery-{number}", value="5")
producer.flush()
observer = Consumer({**KAFKA, "client.id": "test", "group.id": "stock"})
PARTITIONS = [TopicPartition("deliveries", partition) for partition in range(3)]
deadline = time.time() + 30
serve(is_all_committed)
observer.close()
assert sum(database.values()) == 60, database
