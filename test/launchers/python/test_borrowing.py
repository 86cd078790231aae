"""Runs under conclave run."""

import os

from conclave.testcontainers import KafkaContainer


def test_a_container_borrows_the_given_cluster():
    with KafkaContainer().with_kraft().with_env("KAFKA_HEAP_OPTS", "-Xmx1g") as container:
        assert container.cluster.url == os.environ["CONCLAVE_TEST_CLUSTER"]
        assert container.get_bootstrap_server() == os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")[0]
