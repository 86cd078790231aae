"""A service of `copiers.ts`, with confluent-kafka."""

import random
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

servers, longest_ms, *routes = sys.argv[1:]


def report(line):
    sys.stdout.write(f"{line}\n")
    sys.stdout.flush()


def write(producer, topic, value):
    results = []
    while None not in results:
        try:
            producer.produce(topic, value, partition=0, on_delivery=lambda error, _: results.append(error))
        except KafkaException:
            time.sleep(0.1)
        producer.flush()


def serve(group, source, target, client_id, starts_at):
    settings = {"bootstrap.servers": servers, "client.id": client_id, "topic.metadata.refresh.interval.ms": 500}
    producer = Producer(settings)
    consumer = Consumer({**settings, "group.id": group, "auto.offset.reset": starts_at, "enable.auto.commit": False})
    consumer.subscribe([source], on_assign=lambda *_: report("noticed a rebalance"))
    while True:
        message = consumer.poll(0.1)
        if message is None or message.error() is not None:
            continue
        value = message.value().decode()
        report(f"received {value}")
        time.sleep(random.random() ** 4 * int(longest_ms) / 1000)
        write(producer, target, f"copy of {value}")
        report(f"copied {value}")
        try:
            consumer.commit(message, asynchronous=False)
        except KafkaException as error:
            report(f"noticed {error.args[0].name()}")


threads = [threading.Thread(target=serve, args=route.split(":")) for route in routes]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
