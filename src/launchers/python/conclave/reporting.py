"""Adds to each failure under pytest the reports of the clusters that the test uses, and marks the test there."""

import contextlib
import sys
import threading
from collections.abc import Generator
from typing import Any

import pytest

from .client import ConclaveError
from .cluster import KafkaCluster, observers, running
from .fixture_graph import SESSION_FIXTURE, is_emptied_for
from .report import Report

LAST_MOMENT_S = 1.0


class Reporting:
    """A plugin that follows all clusters of this process: those of its own fixtures, of a container, or of the user."""

    def __init__(self) -> None:
        self._fixtures: list[str] = []
        """The fixtures that are being set up, the innermost last."""
        self._has_begun = False
        """The fixtures of wider scopes are ready. What they do is no part of whichever test comes first."""
        self._owners: dict[KafkaCluster, str] = {}
        """The fixture that has started a cluster. Any test may use a cluster without one."""
        self._test: pytest.Item | None = None
        """None once the test has run, or has failed to set up."""
        self._watched: dict[KafkaCluster, Report | None] = {}
        """The clusters that know of the present test, each with its report if it has stopped since."""
        self._marked: set[KafkaCluster] = set()
        """The clusters that know the name of the present test."""
        self._timer: threading.Timer | None = None
        observers.append(self)

    def pytest_unconfigure(self) -> None:
        observers.remove(self)

    def started(self, cluster: KafkaCluster) -> None:
        if self._fixtures:
            self._owners[cluster] = self._fixtures[-1]
        if self._test is not None:
            _watch(cluster)

    def began_test(self, cluster: KafkaCluster) -> None:
        self._watched[cluster] = None
        if self._has_begun:
            self._mark(cluster)

    def stopping(self, cluster: KafkaCluster) -> None:
        self._owners.pop(cluster, None)
        if self._test is not None and cluster in self._watched and _is_failing(self._test):
            self._watched[cluster] = cluster._report(self._test.nodeid)
        else:
            self._watched.pop(cluster, None)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: pytest.FixtureDef[Any]) -> Generator[None, Any]:
        if fixturedef.scope == "function":
            self._begin()
        self._fixtures.append(fixturedef.argname)
        yield
        self._fixtures.pop()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_call(self) -> None:
        self._begin()

    def pytest_runtest_logfinish(self, nodeid: str) -> None:
        while self._marked:
            self._marked.pop()._mark(nodeid, has_ended=True)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        self._test = item
        self._watched = {}
        self._has_begun = False
        fixtures = getattr(item, "fixturenames", ())
        for cluster in list(running):
            owner = self._owners.get(cluster)
            if (owner is None or owner in fixtures) and not self._will_be_emptied(cluster):
                _watch(cluster)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_teardown(self) -> None:
        self._test = None

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if not report.failed:
            return
        for heading, *lines in self._publish(report.nodeid):
            add_section(report, heading, "\n".join(lines))

    @pytest.hookimpl(hookwrapper=True, optionalhook=True)
    def pytest_timeout_set_timer(self, item: pytest.Item, settings: Any) -> Generator[None, Any]:
        """With its method "thread", pytest-timeout shows the captured output and ends the process without a result."""
        if settings.method == "thread":
            delay = max(settings.timeout - LAST_MOMENT_S, settings.timeout / 2)
            self._timer = threading.Timer(delay, self._print, [item.nodeid])
            self._timer.daemon = True
            self._timer.start()
        yield

    @pytest.hookimpl(hookwrapper=True, optionalhook=True)
    def pytest_timeout_cancel_timer(self) -> Generator[None, Any]:
        if self._timer is not None:
            self._timer.cancel()
        yield

    def _begin(self) -> None:
        self._has_begun = True
        for cluster in list(self._watched):
            if not self._will_be_emptied(cluster):
                self._mark(cluster)

    def _will_be_emptied(self, cluster: KafkaCluster) -> bool:
        return self._owners.get(cluster) == SESSION_FIXTURE and is_emptied_for(self._test)

    def _mark(self, cluster: KafkaCluster) -> None:
        if self._test is not None and cluster not in self._marked:
            self._marked.add(cluster)
            cluster._mark(self._test.nodeid, has_ended=False)

    def _print(self, test: str) -> None:
        for lines in self._publish(test):
            print(*lines, sep="\n", file=sys.stderr, flush=True)

    def _publish(self, test: str) -> list[list[str]]:
        watched = list(self._watched.items())
        return [(report or cluster._report(test)).publish() for cluster, report in watched]


def add_section(report: pytest.TestReport, heading: str, text: str) -> None:
    """Unlike the report's own sections, those of a traceback are also in JUnit's XML and with --show-capture=no."""
    if add_to_traceback := getattr(report.longrepr, "addsection", None):
        add_to_traceback(heading, text)
    else:
        report.sections.append((heading, text))


def _is_failing(test: pytest.Item) -> bool:
    """There is no result yet, and a first report is too slow to fetch for every test. unittest catches errors early."""
    return sys.exc_info()[1] is not None or bool(getattr(test, "_excinfo", None))


def _watch(cluster: KafkaCluster) -> None:
    # If the cluster is broken, the test's own calls report that.
    with contextlib.suppress(ConclaveError):
        cluster._begin("keep")
