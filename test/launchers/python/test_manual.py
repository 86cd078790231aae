"""The examples in Python that the manual's guides quote."""

import asyncio
from urllib.error import HTTPError
from urllib.request import urlopen

import pytest
from confluent_kafka import Producer

from conclave import start_cluster

ORDER_SCHEMA = '{"type": "record", "name": "Order", "fields": [{"name": "total", "type": "long"}]}'


@pytest.fixture(scope="session")
def kafka_options():
    return {"topics": ["orders:1:3"], "schema_registry": True}


def test_a_message_is_sent_and_read(kafka_cluster):
    orders = kafka_cluster.topic("orders")
    orders.send({"key": "a", "value": {"total": 5}, "headers": {"trace": "1"}})
    [order] = orders.messages(at_least=1, as_="json")
    assert (order.key, order.value) == ("a", {"total": 5})


def test_a_coroutine_sends_and_reads(kafka_cluster):
    async def scenario(orders):
        await orders.send_async("tea")
        [order] = await orders.messages_async(at_least=1)
        return order.value

    assert asyncio.run(scenario(kafka_cluster.topic("orders"))) == "tea"


def test_a_cluster_needs_no_fixture():
    with start_cluster(brokers=1) as cluster:
        cluster.begin_test()
        cluster.topic("orders").send("tea")
        report = cluster.report_test()
    assert "orders: 1 message" in str(report)


def test_a_baseline_outlasts_a_reset(kafka_cluster):
    kafka_cluster.create_topic("bills", partitions=2)
    kafka_cluster.set_baseline()
    kafka_cluster.topic("bills").send("left over")
    kafka_cluster.reset()
    assert kafka_cluster.count_messages(["bills"]) == [0]


def test_a_message_outlasts_its_leader(kafka_cluster):
    kafka_cluster.topic("orders").send("tea")
    leader = kafka_cluster.move_leader("orders", 0)
    kafka_cluster.broker(leader).kill()
    assert [message.value for message in kafka_cluster.topic("orders").messages()] == ["tea"]
    [partition] = kafka_cluster.list_partitions(topic="orders")
    assert partition.leader != leader


def test_a_value_has_a_schema(kafka_cluster):
    kafka_cluster.register_schema("orders-value", ORDER_SCHEMA)
    kafka_cluster.topic("orders").send({"value": {"total": 5}}, subject="orders-value")
    [order] = kafka_cluster.topic("orders").messages(as_="schema")
    assert order.value == {"total": 5}


def test_the_registry_fails(kafka_cluster):
    outage = kafka_cluster.disturb_registry(path="/schemas/ids/*", status=503, count=4)
    with pytest.raises(HTTPError, match="503"):
        urlopen(f"{kafka_cluster.schema_registry_url}/schemas/ids/1")
    assert (outage.fired().path, outage.hits, outage.left) == ("/schemas/ids/1", 1, 3)


def test_a_client_logs_in(tmp_path):
    users = tmp_path / "users.txt"
    users.write_text("alice:secret\n")
    with start_cluster(arguments=[f"--sasl-users={users}"]) as cluster:
        login = {"sasl.mechanism": "PLAIN", "sasl.username": "alice", "sasl.password": "secret"}
        producer = Producer(
            {"bootstrap.servers": cluster.bootstrap_servers, "security.protocol": "SASL_PLAINTEXT", **login}
        )
        producer.produce("orders", "tea")
        assert producer.flush(30) == 0
        assert cluster.clients()[0].principal == "User:alice"
