"""A service of `services.ts`, with confluent-kafka."""

import sys

from confluent_kafka import Consumer, Producer


def report(error, *_):
    if error is not None:
        print("error", error, flush=True)


settings = {"bootstrap.servers": sys.argv[1], "error_cb": report}
producer = Producer(settings)
consumer = Consumer({**settings, "group.id": "billing"})
consumer.subscribe(["orders"], on_assign=lambda *_: print("assigned", flush=True))
while True:
    producer.poll(0)
    order = consumer.poll(0.1)
    if order is None:
        continue
    if order.error() is None:
        producer.produce("bills", order.value(), order.key(), on_delivery=report)
    else:
        report(order.error())
