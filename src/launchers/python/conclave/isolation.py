"""Keeps pytest's tests apart on one cluster, and gives set-up the scope of its fixture."""

import contextlib
import functools
import warnings
from collections.abc import Callable, Generator
from typing import Any

import pytest

from .client import ConclaveError
from .cluster import KafkaCluster
from .fixture_graph import SESSION_FIXTURE, TEST_FIXTURE, is_emptied_for
from .launch import recent_warnings
from .lost_set_ups import LostSetUps
from .reporting import add_section

__tracebackhide__ = True


class Isolation:
    """A plugin of its own, so that each pytest session has its own state."""

    def __init__(self) -> None:
        self._cluster: KafkaCluster | None = None
        self._users = {SESSION_FIXTURE}
        """The names of the fixtures that take the cluster, directly or through others."""
        self._isolated: set[object] = set()
        """The tests that ask for an empty cluster, and the classes, modules and session around them."""
        self._overriding: set[object] = set()
        """Likewise, for the tests whose suite overrides kafka_cluster."""
        self._test: pytest.Item | None = None
        self._begun_on: KafkaCluster | None = None
        """The cluster that has been emptied for the present test."""
        self._has_leftovers = False
        self._scope_owner: object = None
        """The class or module to which the newest scope belongs. None: it belongs to a fixture."""
        self._lost = LostSetUps()

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        for item in session.items:
            if TEST_FIXTURE in getattr(item, "fixturenames", ()):
                (self._isolated if is_emptied_for(item) else self._overriding).update(item.listchain())

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        """This is called again for each retry of a test."""
        self._test = item
        self._begun_on = None
        self._has_leftovers = self._cluster is not None

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(
        self, fixturedef: pytest.FixtureDef[Any], request: pytest.FixtureRequest
    ) -> Generator[None, Any]:
        cluster, test = self._cluster, self._test
        if cluster is not None and self._is_left_out(fixturedef, request, cluster):
            self._lost.leave_out(fixturedef.argname)
        if test is not None and fixturedef.scope == "function":
            self._begin_early(test)
        elif test is not None and cluster is not None and self._is_set_up(fixturedef, cluster):
            self._users.add(fixturedef.argname)
            yield from self._set_up(cluster, test, request)
            return
        outcome = yield
        if fixturedef.argname == SESSION_FIXTURE and outcome.excinfo is None:
            self._cluster = outcome.get_result()
            self._has_leftovers = False
            self._scope_owner = None
            self._lost = LostSetUps()
            if isinstance(self._cluster, KafkaCluster):
                self._cluster._client.on_call = self._lost.on_call

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.failed and self._test in self._overriding and (note := self._lost.note()):
            add_section(report, "Conclave: the set-up is not in the baseline", note)

    def pytest_runtest_logfinish(self) -> None:
        while recent_warnings and self._test is not None:
            _show(recent_warnings.popleft(), self._test)

    def begin_test(self, cluster: KafkaCluster, test: pytest.Item) -> None:
        """A baseline that the test sets lasts until its class ends, or else its module."""
        if self._begun_on is cluster:
            return
        self._empty(cluster, test)
        self._begun_on = cluster
        self._has_leftovers = True
        if test.parent is not None and self._scope_owner is not test.parent:
            test.parent.addfinalizer(Scope(cluster).close)
            self._scope_owner = test.parent

    def _begin_early(self, test: pytest.Item) -> None:
        """Other fixtures of the test may come before kafka_cluster, and what they send must stay."""
        cluster = getattr(test, "funcargs", {}).get(SESSION_FIXTURE)
        if test in self._isolated and cluster is not None:
            # kafka_cluster tries again, and reports the error.
            with contextlib.suppress(ConclaveError):
                self.begin_test(cluster, test)

    def _is_set_up(self, fixture: pytest.FixtureDef[Any], cluster: KafkaCluster) -> bool:
        is_left_alone = fixture.argname == TEST_FIXTURE and not _serves_overrides(cluster)
        return not is_left_alone and not self._users.isdisjoint(fixture.argnames)

    def _is_left_out(
        self, fixture: pytest.FixtureDef[Any], request: pytest.FixtureRequest, cluster: KafkaCluster
    ) -> bool:
        """Whether this set-up serves a suite with its own kafka_cluster, and does not join the baseline."""
        if fixture.scope == "function" or request.node not in self._overriding or _serves_overrides(cluster):
            return False
        if self._is_set_up(fixture, cluster):
            return request.node not in self._isolated
        return not (self._users | self._lost.fixtures).isdisjoint(fixture.argnames)

    def _set_up(self, cluster: KafkaCluster, test: pytest.Item, request: pytest.FixtureRequest) -> Generator[None, Any]:
        """Adds what a fixture changes to the baseline, until that fixture ends."""
        served = [self._isolated, self._overriding] if _serves_overrides(cluster) else [self._isolated]
        keep = None
        # If a test has stopped or broken the cluster, the fixture's own calls report that.
        with contextlib.suppress(ConclaveError):
            # Any other test may count on the leftovers.
            if self._has_leftovers and test in self._isolated and self._begun_on is None:
                self._empty(cluster, test)
            if any(served):
                request.addfinalizer(Scope(cluster).close)
                self._scope_owner = None
            if any(request.node in nodes for nodes in served):
                keep = _begin_set_up(cluster)
        outcome = yield
        if keep is not None and outcome.excinfo is None:
            try:
                keep()
            except ConclaveError as error:
                _show(f"Conclave cannot keep what the fixture {request.fixturename} has prepared: {error}", test)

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


def _serves_overrides(cluster: KafkaCluster) -> bool:
    """A suite with its own kafka_cluster also sets its own baseline, unless it has chosen between_tests."""
    return getattr(cluster, "_between_tests", None) is not None


def _begin_set_up(cluster: KafkaCluster) -> Callable[[], object]:
    """Returns the call that adds the changes since now to the baseline."""
    return functools.partial(cluster.call, f"POST /v1/set-ups/{cluster.call('POST /v1/set-ups')['id']}/end")


def _show(note: str, test: pytest.Item) -> None:
    """Adds a note to pytest's summary of warnings, bypassing the filters that could turn it into an error."""
    path, line, _ = test.location
    message = warnings.WarningMessage(UserWarning(note), UserWarning, path, (line or 0) + 1, line="")
    arguments = {"warning_message": message, "when": "runtest", "nodeid": test.nodeid, "location": None}
    test.ihook.pytest_warning_recorded.call_historic(kwargs=arguments)
