"""pytest with confluent-kafka. The wheel brings the fixture kafka_cluster, which is empty before each test."""

import os

from confluent_kafka import Producer


def place_order(order):
    """Stands for the code under test. The fixture has set the variable."""
    producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "enable.idempotence": True})
    producer.produce("orders", order)
    assert producer.flush(30) == 0


def test_an_order_is_placed_while_a_broker_is_down(kafka_cluster):
    kafka_cluster.create_topic("orders", replication_factor=3)
    leader = kafka_cluster.list_partitions(topic="orders")[0].leader
    kafka_cluster.broker(leader).kill()
    place_order("tea")
    assert [message.value for message in kafka_cluster.topic("orders").messages()] == ["tea"]
    assert kafka_cluster.list_partitions(topic="orders")[0].leader != leader


def test_an_order_is_written_once_although_its_response_is_lost(kafka_cluster):
    fault = kafka_cluster.disturb_requests(api="Produce", after_effect=True, disconnect=True)
    place_order("coffee")
    fault.fired()
    assert [message.value for message in kafka_cluster.topic("orders").messages()] == ["coffee"]
