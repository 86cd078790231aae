"""Keeps pytest's tests apart on one cluster, and gives set-up the scope of its fixture."""

from __future__ import annotations

import contextlib
import warnings
from collections.abc import Generator
from typing import Any

import pytest

from .client import ConclaveError
from .cluster import KafkaCluster

__tracebackhide__ = True

SESSION_FIXTURE = "kafka_session_cluster"
TEST_FIXTURE = "kafka_cluster"


class Isolation:
    """A plugin of its own, so that each pytest session has its own state."""

    def __init__(self) -> None:
        self._cluster: KafkaCluster | None = None
        self._users = {SESSION_FIXTURE}
        """The names of the fixtures that take the cluster, directly or through others."""
        self._isolated: set[object] = set()
        """The tests that ask for an empty cluster, and the classes, modules and session around them."""
        self._test: pytest.Item | None = None
        self._has_begun = False
        """The present test has got its empty cluster."""
        self._has_leftovers = False
        self._scope_owner: object = None
        """The class or module to which the newest scope belongs. None: it belongs to a fixture."""

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        for item in session.items:
            if TEST_FIXTURE in getattr(item, "fixturenames", ()):
                self._isolated.update(item.listchain())

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Generator[None, Any, None]:
        self._test = item
        self._has_begun = False
        yield
        self._has_leftovers = self._cluster is not None

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(
        self, fixturedef: pytest.FixtureDef[Any], request: pytest.FixtureRequest
    ) -> Generator[None, Any, None]:
        if fixturedef.scope != "function" and self._cluster and not self._users.isdisjoint(fixturedef.argnames):
            self._users.add(fixturedef.argname)
            yield from self._set_up(self._cluster, request)
            return
        outcome = yield
        if fixturedef.argname == SESSION_FIXTURE and outcome.excinfo is None:
            self._cluster = outcome.get_result()
            self._has_leftovers = False
            self._scope_owner = None

    def begin_test(self, cluster: KafkaCluster, test: pytest.Item) -> None:
        """A baseline that the test sets lasts until its class ends, or else its module."""
        self._empty(cluster, test)
        self._has_begun = True
        self._has_leftovers = True
        if test.parent is not None and self._scope_owner is not test.parent:
            test.parent.addfinalizer(Scope(cluster).close)
            self._scope_owner = test.parent

    def _set_up(self, cluster: KafkaCluster, request: pytest.FixtureRequest) -> Generator[None, Any, None]:
        """Adds what a fixture prepares to the baseline, until that fixture ends."""
        is_needed = request.node in self._isolated
        test = self._test
        scopes = contextlib.ExitStack()
        # If a test has stopped or broken the cluster, the fixture's own calls report that.
        with contextlib.suppress(ConclaveError):
            if self._has_leftovers and test is not None and test in self._isolated and not self._has_begun:
                self._empty(cluster, test)
            elif self._has_leftovers and is_needed:
                # The present test may count on the leftovers, so they stay. This scope keeps them out of the baseline.
                scopes.callback(Scope(cluster).close)
                cluster.set_baseline()
            if self._isolated:
                request.addfinalizer(Scope(cluster).close)
                self._scope_owner = None
        with scopes:
            outcome = yield
            if is_needed and test is not None and outcome.excinfo is None:
                _keep_set_up(cluster, test, request.fixturename)

    def _empty(self, cluster: KafkaCluster, test: pytest.Item) -> None:
        for note in cluster.begin_test():
            _show(note, test)
        self._has_leftovers = False


class Scope:
    """Remembers the baseline until it is closed."""

    def __init__(self, cluster: KafkaCluster) -> None:
        self._cluster = cluster
        self._id = cluster.call("POST /v1/scopes")["id"]

    def close(self) -> None:
        # The cluster may have stopped.
        with contextlib.suppress(ConclaveError):
            self._cluster.call(f"DELETE /v1/scopes/{self._id}")


def _keep_set_up(cluster: KafkaCluster, test: pytest.Item, fixture: str | None) -> None:
    try:
        cluster.set_baseline()
    except ConclaveError as error:
        _show(f"Conclave cannot keep what the fixture {fixture} has prepared: {error}", test)


def _show(note: str, test: pytest.Item) -> None:
    """Adds it to pytest's summary of warnings, past the filters that could turn it into an error."""
    path, line, _ = test.location
    message = warnings.WarningMessage(UserWarning(note), UserWarning, path, (line or 0) + 1, line="")
    arguments = {"warning_message": message, "when": "runtest", "nodeid": test.nodeid, "location": None}
    test.ihook.pytest_warning_recorded.call_historic(kwargs=arguments)
