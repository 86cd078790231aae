"""The fixtures. pytest finds them once the wheel is installed."""

from collections.abc import Iterator

import pytest

from .api import ClusterOptions
from .cluster import KafkaCluster, start_cluster


@pytest.fixture(scope="session")
def kafka_options() -> ClusterOptions:
    """The options of the cluster. Define a fixture of this name and scope in conftest.py to change them."""
    return {}


@pytest.fixture(scope="session")
def kafka_session_cluster(kafka_options: ClusterOptions) -> Iterator[KafkaCluster]:
    """The cluster of this process, never emptied by this fixture. KAFKA_BOOTSTRAP_SERVERS and CONCLAVE_URL name it."""
    with start_cluster(**kafka_options) as cluster, pytest.MonkeyPatch.context() as patch:
        for name, value in cluster.variables.items():
            patch.setenv(name, value)
        yield cluster


@pytest.fixture
def kafka_cluster(kafka_session_cluster: KafkaCluster) -> KafkaCluster:
    """A Kafka cluster without messages and faults. It starts once, and is emptied before each test."""
    kafka_session_cluster.reset()
    return kafka_session_cluster
