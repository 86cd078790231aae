"""pytest with confluent-kafka: conclave run --strict -- pytest"""

import json
import os
from urllib.request import Request, urlopen

import pytest
from confluent_kafka import Producer


def conclave(method, path, body=None):
    """Calls the HTTP service of the cluster, and raises an error if it refuses."""
    data = None if body is None else json.dumps(body).encode()
    headers = {"Content-Type": "application/json"}
    with urlopen(Request(os.environ["CONCLAVE_URL"] + path, data, headers, method=method)) as response:
        return json.loads(response.read() or "null")


@pytest.fixture(autouse=True)
def empty_cluster():
    conclave("POST", "/v1/reset")  # also restarts the brokers that a test has killed
    conclave("POST", "/v1/topics", {"name": "orders", "partitions": 1, "replicationFactor": 3})


def place_order(order):
    """Stands for the code under test."""
    producer = Producer({"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]})
    producer.produce("orders", order)
    assert producer.flush(30) == 0


def orders():
    return [message["value"] for message in conclave("GET", "/v1/topics/orders/messages")]


def test_an_order_is_placed_while_a_broker_is_down():
    conclave("POST", "/v1/brokers/1/kill")
    place_order("tea")
    assert orders() == ["tea"]


def test_the_next_test_starts_empty():
    place_order("coffee")
    assert orders() == ["coffee"]
