"""The fixtures. pytest finds them once the wheel is installed."""

from collections.abc import Iterator
from typing import cast

import pytest

from .api import ClusterOptions
from .cluster import KafkaCluster, start_cluster
from .isolation import Isolation
from .reporting import Reporting

__tracebackhide__ = True

_ISOLATION = "conclave-isolation"


def pytest_configure(config: pytest.Config) -> None:
    _isolation_of(config)


def _isolation_of(config: pytest.Config) -> Isolation:
    """Also serves a conftest.py that imports the fixtures, with or without the hook above."""
    if not config.pluginmanager.has_plugin(_ISOLATION):
        config.pluginmanager.register(Isolation(), _ISOLATION)
        config.pluginmanager.register(Reporting(), "conclave-reporting")
    return cast("Isolation", config.pluginmanager.get_plugin(_ISOLATION))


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
def kafka_cluster(kafka_session_cluster: KafkaCluster, request: pytest.FixtureRequest) -> KafkaCluster:
    """A Kafka cluster without messages and faults. It starts once, and is emptied before each test."""
    _isolation_of(request.config).begin_test(kafka_session_cluster, request.node)
    return kafka_session_cluster
