"""The stand-in for the KafkaContainer of testcontainers."""

import socket

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient

from conclave import ConclaveError
from conclave.testcontainers import KafkaContainer


def write(container, settings):
    """Returns the metadata of the cluster after a write to a new topic."""
    settings = {"bootstrap.servers": container.get_bootstrap_server(), **settings}
    producer = Producer(settings)
    producer.produce("orders", "tea")
    assert producer.flush(60) == 0
    assert [message.value for message in container.cluster.topic("orders").messages()] == ["tea"]
    return AdminClient(settings).list_topics(timeout=60)


def test_it_has_the_defaults_and_the_lifetime_of_the_original():
    with KafkaContainer().with_kraft() as container:
        metadata = write(container, {})
        address = (container.get_container_host_ip(), container.get_exposed_port(9093))
    assert {id: (broker.host, broker.port) for id, broker in metadata.brokers.items()} == {1: address}
    assert [partition.replicas for partition in metadata.topics["orders"].partitions.values()] == [[1]]
    assert metadata.cluster_id == "MkU3OEVBNTcwNTJENDM2Qk"
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(address)
    with pytest.raises(ConclaveError, match=r"Call start\(\) first"):
        container.get_bootstrap_server()


def test_variables_and_a_fixed_port_take_effect(tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    (tmp_path / "env").write_text('# of the broker\nKAFKA_NUM_PARTITIONS="4"\nKAFKA_OF_A_PLUGIN=1\n')
    users = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_shop="secret";'
    container = KafkaContainer(listener_name="OUTER", security_protocol="SASL_PLAINTEXT").with_bind_ports(9093, port)
    container.with_env_file(tmp_path / "env").with_env("KAFKA_LISTENER_NAME_OUTER_PLAIN_SASL_JAAS_CONFIG", users)
    container.with_envs(KAFKA_SASL_ENABLED_MECHANISMS="PLAIN", KAFKA_ADVERTISED_LISTENERS="OUTER://127.0.0.1:1")
    login = {"sasl.mechanism": "PLAIN", "sasl.username": "shop", "sasl.password": "secret"}
    with container:
        assert container.get_bootstrap_server() == f"127.0.0.1:{port}"
        metadata = write(container, {"security.protocol": "SASL_PLAINTEXT", **login})
    assert len(metadata.topics["orders"].partitions) == 4


def test_the_hooks_of_a_subclass_are_called_and_it_can_have_a_registry():
    class ShopKafka(KafkaContainer):
        def configure(self):
            super().configure()
            self.with_env("KAFKA_NUM_PARTITIONS", 4).with_schema_registry()
            self.with_envs(KAFKA_HOST_NAME="127.0.0.77", KAFKA_ADVERTISED_PORT="1")

        def tc_start(self):
            self.cluster.topic("orders").send({"value": "tea", "timestamp": 4_000_000_000_000})

    with ShopKafka() as container:
        assert len(container.cluster.topic("orders").offsets()) == 4
        assert container.get_schema_registry_url() == container.cluster.schema_registry_url
    with pytest.raises(ConclaveError, match="with_schema_registry"):
        KafkaContainer().with_network(object())


def test_what_needs_a_container_is_refused_by_name():
    container = KafkaContainer()
    for name, call in {
        "with_network": lambda: container.with_network(object()),
        "exec": lambda: container.exec("ls"),
        "volumes": lambda: KafkaContainer(volumes=[("a", "b", "ro")]),
        "get_exposed_port": lambda: container.get_exposed_port(2181),
    }.items():
        with pytest.raises(ConclaveError, match=f"{name}.* needs a real container"):
            call()
