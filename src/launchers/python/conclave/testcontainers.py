"""Stands in for the KafkaContainer of testcontainers-python, and needs neither that package nor Docker."""

import os
import re
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any, NoReturn, Self

from .client import ConclaveError
from .cluster import KafkaCluster, start_cluster

__all__ = ["KafkaContainer", "kafka_config"]
__tracebackhide__ = True

kafka_config = SimpleNamespace(limit_broker_to_first_host=False)
"""Has no effect, since it concerns only Docker's networks."""

# These variables set up the JVM, Confluent's additions, the controllers or the addresses inside a container.
_OF_CONTAINER = re.compile(
    r"KAFKA_(.*OPTS|(JMX|LOG4J|TOOLS_LOG4J|CONFLUENT|ZOOKEEPER|CONTROLLER)_.*|PROCESS_ROLES"
    r"|(ADVERTISED_)?(LISTENERS|HOST_NAME|PORT))"
)
_NEEDS_DOCKER = ("network", "network_mode", "volumes", "mounts", "transferables")
_PROTOCOLS = "listener.security.protocol.map"
_KRAFT_CLUSTER_ID = "MkU3OEVBNTcwNTJENDM2Qk"


def _refusal(call: str) -> ConclaveError:
    advice = "Remove it, use the faults and helpers of .cluster, or keep the testcontainers container for this test."
    if "network" in call:
        advice = "Replace a registry container with with_schema_registry(), and give other containers Conclave's image."
    return ConclaveError(f"{call} needs a real container, and Conclave runs none. {advice}", "InvalidArgument")


def _refused(method: str) -> Callable[..., NoReturn]:
    def refuse(*_: object, **__: object) -> NoReturn:
        raise _refusal(f"{method}()")

    return refuse


class KafkaContainer:
    """One broker, which runs from start() to stop() and is never emptied. The image gives only defaults."""

    TC_START_SCRIPT = "/tc-start.sh"
    MIN_KRAFT_TAG = "7.0.0"

    def __init__(
        self,
        image: str = "confluentinc/cp-kafka:7.6.0",
        port: int = 9093,
        wait_strategy_check_string: str = "",
        listener_name: str = "PLAINTEXT",
        security_protocol: str = "PLAINTEXT",
        *,
        env: Mapping[str, object] | None = None,
        **kwargs: Any,
    ) -> None:
        self.image = image
        self.port = port
        self.listener_name = listener_name
        self.security_protocol = security_protocol
        self.security_protocol_map = f"BROKER:PLAINTEXT,{listener_name}:{security_protocol}"
        self.listeners = f"{listener_name}://0.0.0.0:{port},BROKER://0.0.0.0:9092"
        self.kraft_enabled = False
        self.cluster_id = _KRAFT_CLUSTER_ID
        self.wait_for = re.compile(wait_strategy_check_string)
        self.boot_command = ""
        self.ports: dict[str, int | None] = {str(port): None}
        self.volumes: dict[str, Any] = {}
        self.tmpfs: dict[str, str] = {}
        # The original sets these by itself. A borrowed cluster need not follow them.
        self._own_env = {
            "KAFKA_LISTENERS": self.listeners,
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": self.security_protocol_map,
            "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER",
            "KAFKA_BROKER_ID": "1",
            "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1",
            "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS": "1",
            "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": "10000000",
            "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": "0",
        }
        self.env: dict[str, Any] = {**self._own_env, **(env or {})}
        self._has_registry = False
        self._host_port = 0
        self._cluster: KafkaCluster | None = None
        self.with_kwargs(**kwargs)

    @property
    def cluster(self) -> KafkaCluster:
        """The cluster, with its faults and helpers."""
        if self._cluster is None:
            raise ConclaveError("The container is not running. Call start() first.")
        return self._cluster

    @property
    def status(self) -> str:
        return "not_started" if self._cluster is None else "running"

    def start(self, timeout: float = 30) -> Self:
        """Under conclave run or drill, it borrows their cluster, to which the container's defaults do not apply."""
        if self._cluster is not None:
            return self
        self.configure()
        self._configure()
        for name in ("boot_command", "volumes"):
            if getattr(self, name):
                raise _refusal(name)
        flags = [f"--port={self._host_port}"] if self._host_port else []
        flags += ["--schema-registry"] if self._has_registry else []
        if os.environ.get("CONCLAVE_TEST_CLUSTER"):
            self._cluster = start_cluster(settings=self._settings(), arguments=flags)
        else:
            identity = {"cluster.id": self.cluster_id} if self.kraft_enabled else {}
            self._cluster = _start_broker(identity | self._settings(), [f"--like={self.image}", *flags])
        try:
            self.tc_start()
        except BaseException:
            self.stop()
            raise
        return self

    def configure(self) -> None:
        """This hook and the next four are called where the original calls them."""
        if self.kraft_enabled:
            self._configure_kraft()
        else:
            self._configure_zookeeper()

    def _configure_kraft(self) -> None: ...

    def _configure_zookeeper(self) -> None: ...

    def _configure(self) -> None: ...

    def tc_start(self) -> None: ...

    def with_schema_registry(self) -> Self:
        """Also runs a schema registry, in the place of a second container."""
        self._has_registry = True
        return self

    def get_schema_registry_url(self) -> str:
        if self.cluster.schema_registry_url is None:
            raise ConclaveError("No schema registry is running. Call with_schema_registry() first.")
        return self.cluster.schema_registry_url

    def stop(self, force: bool = True, delete_volume: bool = True) -> None:
        if self._cluster is not None:
            self._cluster.stop()
        self._cluster = None

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.stop()

    def get_bootstrap_server(self) -> str:
        """One address, also of a larger cluster, since callers split it at the colon or put it into a list."""
        return self.cluster.bootstrap_servers.split(",")[0]

    def get_container_host_ip(self) -> str:
        return "127.0.0.1"

    def get_exposed_port(self, port: int | str) -> int:
        return self._get_exposed_port(port)

    def _get_exposed_port(self, port: int | str) -> int:
        self._expect_kafka_port("get_exposed_port", port)
        return int(self.get_bootstrap_server().rpartition(":")[2])

    def with_bind_ports(self, container: int | str, host: int | str | None = None) -> Self:
        self._expect_kafka_port("with_bind_ports", container)
        self._host_port = _number_of(host or 0)
        return self

    def with_kraft(self) -> Self:
        self._verify_min_kraft_version()
        self.kraft_enabled = True
        return self

    def _verify_min_kraft_version(self) -> None:
        """Conclave has KRaft with every image."""

    def with_cluster_id(self, cluster_id: str) -> Self:
        self.cluster_id = cluster_id
        return self

    def with_env(self, key: str, value: object) -> Self:
        self.env[key] = value
        return self

    def with_envs(self, **variables: object) -> Self:
        self.env.update(variables)
        return self

    def with_env_file(self, env_file: str | os.PathLike[str]) -> Self:
        """Reads lines of the form NAME=VALUE. The value may have quotes around it, or a comment after it."""
        line = r"""^[ \t]*(?:export +)?(\w+) *= *(["']?)(.*?)\2(?: +#.*| *)$"""
        for name, _, value in re.findall(line, Path(env_file).read_text(encoding="utf-8"), re.MULTILINE):
            self.env[name] = value
        return self

    def with_kwargs(self, **kwargs: Any) -> Self:
        """Docker's other options, such as limits and labels, have no effect."""
        for name in _NEEDS_DOCKER:
            if kwargs.get(name):
                raise _refusal(f"The argument {name}")
        return self

    def _without_effect(self, *_: object, **__: object) -> Self:
        return self

    # The original replaces the command too, and start() returns only when clients can connect.
    with_command = waiting_for = with_name = with_exposed_ports = with_network_aliases = _without_effect
    with_tmpfs_mount = maybe_emulate_amd64 = reload = _without_effect

    with_network = _refused("with_network")
    with_volume_mapping = _refused("with_volume_mapping")
    with_copy_into_container = _refused("with_copy_into_container")
    copy_into_container = _refused("copy_into_container")
    copy_from_container = _refused("copy_from_container")
    create_file = _refused("create_file")
    _get_network_alias = _refused("_get_network_alias")
    _transfer_into_container = _refused("_transfer_into_container")
    exec = _refused("exec")
    wait = _refused("wait")
    get_logs = _refused("get_logs")
    get_container_id = _refused("get_container_id")
    get_container_info = _refused("get_container_info")
    get_docker_client = _refused("get_docker_client")
    get_wrapped_container = _refused("get_wrapped_container")

    def _expect_kafka_port(self, method: str, port: int | str) -> None:
        if _number_of(port) != self.port:
            raise _refusal(f"{method}({port}), for a port other than Kafka's {self.port},")

    def _settings(self) -> dict[str, str]:
        """Only the settings that the test has asked for."""
        settings = {
            _setting_of(name): str(value)
            for name, value in self.env.items()
            if name == "CLUSTER_ID" or (name.startswith("KAFKA_") and not _OF_CONTAINER.fullmatch(name))
            if value != self._own_env.get(name)
        }
        protocols = settings.pop(_PROTOCOLS, self.security_protocol_map)
        if re.search(r":\s*(SASL|SSL)", protocols):
            settings[_PROTOCOLS] = protocols
            settings["listeners"] = f"{self.listener_name}://127.0.0.1:0,BROKER://127.0.0.1:0"
            settings.setdefault("inter.broker.listener.name", "BROKER")
        else:
            settings.pop("inter.broker.listener.name", None)
        return settings


def _start_broker(settings: Mapping[str, str], flags: Sequence[str]) -> KafkaCluster:
    """Kafka ignores settings that it does not know. Conclave does so in a file, but refuses them in a flag."""
    with tempfile.TemporaryDirectory(prefix="conclave-") as folder:
        file = Path(folder, "server.properties")
        file.write_text("".join(f"{name}={value}\n" for name, value in settings.items()), encoding="utf-8")
        return start_cluster(brokers=1, arguments=[f"--config={file}", *flags])


def _setting_of(variable: str) -> str:
    return re.sub(r"_{1,3}", lambda match: "._-"[len(match[0]) - 1], variable.removeprefix("KAFKA_").lower())


def _number_of(port: int | str) -> int:
    return int(str(port).removesuffix("/tcp"))
