"""Starts a cluster as a child process, which ends when this process does."""

import contextlib
import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any, Protocol, Self, Unpack, cast

from .api import ClusterCalls, ClusterOptions
from .client import Client, ConclaveError, to_json
from .event_loop import awaitable
from .launch import end, launch
from .report import Report
from .topic import Topic

__tracebackhide__ = True


class Observer(Protocol):
    def started(self, cluster: KafkaCluster) -> None: ...
    def began_test(self, cluster: KafkaCluster) -> None: ...
    def stopping(self, cluster: KafkaCluster) -> None: ...


# Through these, the pytest plugin finds the clusters that no fixture of its own has started.
running: list[KafkaCluster] = []
observers: list[Observer] = []


class KafkaCluster(ClusterCalls):
    """A running cluster, from start_cluster(). As a context manager, it stops at the end of the block."""

    def __init__(
        self,
        process: subprocess.Popen[str],
        launched: Mapping[str, Any],
        between_tests: str | None = None,
        traces: str | None = None,
        has_kept_topics: bool = False,
    ) -> None:
        super().__init__(Client(launched["url"], launched["token"]))
        self._process = process
        self._is_given: bool = launched["isGiven"]
        self._between_tests = between_tests
        self._has_kept_topics = has_kept_topics
        self._traces = Path(traces).absolute() if traces else None
        self.bootstrap_servers: str = launched["bootstrapServers"]
        """The addresses for a Kafka client, separated by commas."""
        self.schema_registry_url: str | None = launched["schemaRegistryUrl"]
        self.ca_certificate: str | None = launched["caCertificate"]
        self.url: str = launched["url"]
        """The URL of the HTTP service and the console."""
        self.variables: dict[str, str] = launched["variables"]
        """The environment variables that point a program at this cluster, such as KAFKA_BOOTSTRAP_SERVERS."""

    def topic(self, name: str) -> Topic:
        """The messages of a topic."""
        return Topic(self._client, name)

    def begin_test(self) -> list[str]:
        """Empties the cluster as the option between_tests says, and returns notes for the user."""
        if self._has_kept_topics and self._between_tests != "clear":
            advice = 'Set "between_tests": "clear", or pass them to wait_for_idle().'
            raise ConclaveError(f"The reset before each test also empties kept_topics. {advice}", "InvalidArgument")
        return self._begin(self._between_tests or "reset")

    def report_test(self, name: str = "test") -> list[str]:
        """Says what the brokers have seen since begin_test(), and writes the trace if the option traces asks for it."""
        return self._report(name).publish()

    def call(self, route: str, **members: Any) -> Any:
        """Calls any route of the HTTP service, such as "GET /v1/status", and returns its JSON."""
        return self._client.call(route, [], members)

    def stop(self) -> None:
        """Ends the cluster, or returns it to conclave run or drill."""
        try:
            if self in running:
                running.remove(self)
                for observer in observers:
                    observer.stopping(self)
        finally:
            self._client.end_interrupted_calls()
            end(self._process)

    begin_test_async = awaitable(begin_test)
    call_async = awaitable(call)
    stop_async = awaitable(stop)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def _begin(self, between_tests: str) -> list[str]:
        self._client.end_interrupted_calls()
        option = '"between_tests": "clear" in the fixture kafka_options'
        keeps_trace = self._traces is not None
        begun = self.call("POST /v1/tests", between_tests=between_tests, clear_option=option, keeps_trace=keeps_trace)
        for observer in observers:
            observer.began_test(self)
        return cast("list[str]", begun["notes"])

    def _mark(self, test: str, *, has_ended: bool) -> None:
        """Tells conclave run or drill of a test. The test's own calls report a broken cluster."""
        if self._is_given:
            with contextlib.suppress(ConclaveError):
                self.call("POST /v1/tests/marks", name=test, has_ended=has_ended)

    def _report(self, test: str) -> Report:
        return Report(self._client, test, self._traces)


def start_cluster(**options: Unpack[ClusterOptions]) -> KafkaCluster:
    """Starts a cluster, or borrows that of conclave run or drill, and returns once clients can use it."""
    process, launched = launch(to_json(options))
    traces = options.get("traces") or os.environ.get("CONCLAVE_TRACES")
    cluster = KafkaCluster(process, launched, options.get("between_tests"), traces, bool(options.get("kept_topics")))
    running.append(cluster)
    for observer in observers:
        observer.started(cluster)
    return cluster


start_cluster_async = awaitable(start_cluster)
