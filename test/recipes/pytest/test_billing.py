"""A service in confluent-kafka that starts once, and stays connected through all tests of the module."""

import threading

import pytest
from confluent_kafka import Consumer, KafkaException, Producer


def serve(brokers, stop):
    """Stands for the code under test. It bills every order but water."""
    consumer = Consumer({"bootstrap.servers": brokers, "group.id": "billing", "enable.auto.commit": False})
    producer = Producer({"bootstrap.servers": brokers})
    consumer.subscribe(["orders"])
    while not stop.is_set():
        order = consumer.poll(0.1)
        if order is None:
            continue
        if order.error():
            raise KafkaException(order.error())
        if order.value() != b"water":
            producer.produce("bills", b"bill for " + order.value())
        producer.flush()
        consumer.commit(order, asynchronous=False)
    consumer.close()


@pytest.fixture(scope="module", autouse=True)
def billing(kafka_session_cluster):
    """Its topics last for the tests of this module."""
    for topic in ["orders", "bills"]:
        kafka_session_cluster.create_topic(topic)
    stop = threading.Event()
    service = threading.Thread(target=serve, args=[kafka_session_cluster.bootstrap_servers, stop], daemon=True)
    service.start()
    kafka_session_cluster.wait_for_consumers("billing")
    yield
    stop.set()
    service.join()


@pytest.mark.parametrize("order", ["tea", "milk"])
def test_an_order_is_billed(kafka_cluster, order):
    kafka_cluster.topic("orders").send(order)
    assert [bill.value for bill in kafka_cluster.topic("bills").messages(at_least=1)] == [f"bill for {order}"]


def test_water_is_free(kafka_cluster):
    kafka_cluster.topic("orders").send("water")
    kafka_cluster.wait_for_idle()  # No message will come that the test could wait for.
    assert kafka_cluster.topic("bills").messages() == []
