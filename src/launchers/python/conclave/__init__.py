"""A Kafka cluster for tests, without Docker or a JVM. With pytest, ask for the fixture kafka_cluster."""

from .api import ClusterOptions, Message
from .client import ConclaveError
from .cluster import KafkaCluster, start_cluster, start_cluster_async
from .topic import NewMessage, Topic

__all__ = [
    "ClusterOptions",
    "ConclaveError",
    "KafkaCluster",
    "Message",
    "NewMessage",
    "Topic",
    "start_cluster",
    "start_cluster_async",
]
