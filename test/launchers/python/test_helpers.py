"""The Python launcher, installed from its wheel."""

import json
import os
import signal
import socket
import subprocess
import sys
import time
from urllib.request import Request, urlopen

import pytest

from conclave import ConclaveError, start_cluster

API_VERSIONS = bytes.fromhex("0000000a0012000000000001ffff")


@pytest.fixture(scope="session")
def kafka_options():
    return {"topics": ["kept:2"], "schema_registry": True, "settings": {"auto.create.topics.enable": True}}


def connect(address):
    host, port = address.rsplit(":", 1)
    return socket.create_connection((host, int(port)))


def test_bytes_and_long_numbers_arrive_whole(kafka_cluster):
    topic = kafka_cluster.topic("a")
    headers = {"text": "é", "many": [b"\xff", None, "last"]}
    topic.send([{"key": b"\xfe\x00", "value": b"\x00\xff", "headers": headers, "timestamp": 2**40}, "", "{}"])
    topic.send([{"key": "k", "value": None}, {"key": "n", "value": {"id": 2**64 + 1}}])
    first, empty, _, tombstone, _ = topic.messages(as_="bytes")
    assert (first.raw_key, first.value, first.timestamp) == (b"\xfe\x00", b"\x00\xff", 2**40)
    assert first.headers == {"text": "é", "many": "last"}
    assert first.raw_headers["many"] == [b"\xff", None, b"last"]
    assert (empty.key, empty.value, tombstone.value) == (None, b"", None)
    assert [message.value for message in topic.messages(key="n", as_="json")] == [{"id": 2**64 + 1}]
    assert [message.offset for message in topic.messages(key=b"\xfe\x00")] == [0]


def test_a_month_of_ageing_deletes_messages(kafka_cluster):
    topic = kafka_cluster.topic("a")
    topic.send(["old"])
    kafka_cluster.age(30 * 24 * 3_600_000)
    assert topic.messages() == []


def test_long_lists_arrive_whole(kafka_cluster):
    values = [f"{number:4}" * 800 for number in range(2_500)]
    written = kafka_cluster.topic("a").send(iter(values))
    assert [place.offset for place in written] == list(range(2_500))
    assert [message.value for message in kafka_cluster.topic("a").messages(at_least=2_500)] == values


def test_values_are_encoded_with_their_schema(kafka_cluster):
    schema = json.dumps({"schema": '"string"'}).encode()
    url = f"{kafka_cluster.schema_registry_url}/subjects/a-value/versions"
    urlopen(Request(url, schema, {"Content-Type": "application/json"})).close()
    kafka_cluster.topic("a").send("123", subject="a-value")
    [message] = kafka_cluster.topic("a").messages(as_="schema")
    assert (message.value, message.raw_value[5:]) == ("123", b"\x06123")


def test_errors_have_the_message_of_conclave(kafka_cluster):
    with pytest.raises(ConclaveError, match='2 messages in topic "kept"') as caught:
        kafka_cluster.topic("kept").messages(at_least=2, timeout_ms=50)
    assert caught.value.code == "Timeout"
    with pytest.raises(ConclaveError, match='Did you mean "delayMs"'):
        kafka_cluster.disturb_requests(delay=5)
    with pytest.raises(ConclaveError, match="Unknown option .*broker.*brokers"):
        start_cluster(broker=1)


def test_a_fault_fires(kafka_cluster):
    record = kafka_cluster.record_requests()
    fault = kafka_cluster.disturb_requests(api="ApiVersions", disconnect=True, count=2)
    with connect(kafka_cluster.broker(2).address) as client:
        client.sendall(API_VERSIONS)
        assert (fault.fired().broker, fault.answered().api, fault.hits, fault.left) == (2, "ApiVersions", 1, 1)
    assert [request.fault for request in record.requests(api="ApiVersions")] == [fault.id]
    assert [each.id for each in kafka_cluster.disturbances()] == [fault.id]


@pytest.mark.parametrize("turn", [1, 2])
def test_each_test_begins_with_the_baseline(kafka_cluster, turn):
    assert {topic.name: topic.num_partitions for topic in kafka_cluster.list_topics()} == {"kept": 2, "_schemas": 1}
    assert kafka_cluster.topic("kept").messages() == []
    assert kafka_cluster.call("GET /v1/faults") == []
    with pytest.raises(ConclaveError, match="This path does not exist"):
        kafka_cluster.call("GET /v1/newer")
    assert os.environ["KAFKA_BOOTSTRAP_SERVERS"] == kafka_cluster.bootstrap_servers
    kafka_cluster.topic("kept").send("left over")
    kafka_cluster.create_topic("other", partitions=turn)
    kafka_cluster.broker(1).kill()


def test_the_cluster_ends_with_a_killed_parent_whose_child_lives():
    script = """
import os, sys, conclave
print(conclave.start_cluster(brokers=1).bootstrap_servers, flush=True)
os.fork()
sys.stdin.read()
"""
    with subprocess.Popen([sys.executable, "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as parent:
        address = parent.stdout.readline().decode().strip()
        connect(address).close()
        parent.send_signal(signal.SIGKILL)
        with pytest.raises(ConnectionError):
            while True:
                connect(address).close()
                time.sleep(0.05)


def test_each_listener_has_its_address():
    settings = {
        "listeners": "INSIDE://127.0.0.1:0,OUTSIDE://127.0.0.1:0",
        "advertised.listeners": "INSIDE://127.0.0.1:0,OUTSIDE://localhost:0",
        "listener.security.protocol.map": "INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
    }
    with start_cluster(brokers=1, settings=settings) as cluster:
        inside, outside = cluster.broker(1).listeners()
        assert (inside.name, outside.name, outside.protocol) == ("INSIDE", "OUTSIDE", "PLAINTEXT")
        assert inside.bound_address != outside.bound_address
        assert outside.address == outside.bound_address.replace("127.0.0.1", "localhost")
