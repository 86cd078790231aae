"""Starts a cluster as a child process, which ends when this process does."""

from __future__ import annotations

import json
import subprocess
import sys
import threading
from collections.abc import Mapping
from typing import IO, TYPE_CHECKING, Any, cast

from .api import ClusterCalls, ClusterOptions
from .client import Client, ConclaveError, to_json
from .runtime import command
from .topic import Topic

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack


class KafkaCluster(ClusterCalls):
    """A running cluster, from start_cluster(). As a context manager, it stops at the end of the block."""

    def __init__(
        self, process: subprocess.Popen[str], launched: Mapping[str, Any], between_tests: str = "reset"
    ) -> None:
        super().__init__(Client(launched["url"], launched["token"]))
        self._process = process
        self._between_tests = between_tests
        self.bootstrap_servers: str = launched["bootstrapServers"]
        """The addresses for a Kafka client, separated by commas."""
        self.schema_registry_url: str | None = launched["schemaRegistryUrl"]
        self.ca_certificate: str | None = launched["caCertificate"]
        self.url: str = launched["url"]
        """Of the HTTP service and the console."""
        self.variables: dict[str, str] = launched["variables"]
        """The environment that leads a program to this cluster, such as KAFKA_BOOTSTRAP_SERVERS."""

    def topic(self, name: str) -> Topic:
        """The messages of a topic."""
        return Topic(self._client, name)

    def begin_test(self) -> list[str]:
        """Empties the cluster as the option between_tests says, and returns notes for the user."""
        option = '"between_tests": "clear" in the fixture kafka_options'
        begun = self.call("POST /v1/tests", between_tests=self._between_tests, clear_option=option)
        return cast("list[str]", begun["notes"])

    def call(self, route: str, **members: Any) -> Any:
        """Calls any route of the HTTP service, such as "GET /v1/status", and returns its JSON."""
        return self._client.call(route, [], members)

    def stop(self) -> None:
        """Ends the cluster, or returns it to conclave run or drill."""
        _end(self._process)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()


def start_cluster(**options: Unpack[ClusterOptions]) -> KafkaCluster:
    """Starts a cluster, or borrows that of conclave run or drill, and returns once clients can use it."""
    words = [*command(), "launch", "--options", to_json(options)]
    pipe = subprocess.PIPE
    process = subprocess.Popen(words, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, encoding="utf-8")
    output = cast("IO[str]", process.stdout)
    said: list[str] = []
    try:
        while (line := output.readline()) and not line.startswith("{"):
            said.append(line)
        if not line:
            raise ConclaveError("".join(said).strip() or f"Conclave has ended with the code {process.wait()}")
    except BaseException:
        _end(process)
        output.close()
        raise
    sys.stderr.writelines(said)
    threading.Thread(target=_relay, args=[output], daemon=True).start()
    return KafkaCluster(process, json.loads(line), options.get("between_tests") or "reset")


def _relay(output: IO[str]) -> None:
    with output:
        for line in output:
            sys.stderr.write(line)


def _end(process: subprocess.Popen[str]) -> None:
    cast("IO[str]", process.stdin).close()
    # A process that this one has forked would keep the pipe open.
    process.terminate()
    process.wait()
