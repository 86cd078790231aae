"""A service of `services.ts`, with aiokafka."""

import asyncio
import sys

from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, ConsumerRebalanceListener
from aiokafka.errors import KafkaError


class Listener(ConsumerRebalanceListener):
    def on_partitions_assigned(self, assigned):
        print("assigned", flush=True)

    def on_partitions_revoked(self, revoked):
        pass


async def serve(servers):
    producer = AIOKafkaProducer(bootstrap_servers=servers)
    consumer = AIOKafkaConsumer(bootstrap_servers=servers, group_id="billing")
    consumer.subscribe(["orders"], listener=Listener())
    async with producer, consumer:
        while True:
            try:
                order = await consumer.getone()
                await producer.send_and_wait("bills", order.value, order.key)
            except KafkaError as error:
                print("error", repr(error), flush=True)


asyncio.run(serve(sys.argv[1]))
