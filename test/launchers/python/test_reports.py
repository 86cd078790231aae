"""What pytest shows of a failed test. Each test runs a small suite in a pytest of its own."""

import os
import re
import subprocess
import sys
from pathlib import Path

HEADING = "Conclave: what the brokers saw during this test"

CONFTEST = """
import pytest
from conclave.testcontainers import KafkaContainer

@pytest.fixture(scope="session")
def kafka_options():
    return {"brokers": 1, "topics": ["bills"], **OPTIONS}

@pytest.fixture(scope="session")
def container():
    with KafkaContainer() as container:
        yield container
"""

FAILING = """
import unittest
from conclave.testcontainers import KafkaContainer

def test_wait(kafka_cluster):
    kafka_cluster.topic("bils").send("tea")
    kafka_cluster.topic("bills").messages(at_least=1, timeout_ms=50)

def test_session(kafka_session_cluster):
    kafka_session_cluster.topic("session").send("tea")
    assert False

def test_passes(container):
    container.cluster.topic("earlier").send("tea")

def test_container(container):
    container.cluster.topic("later").send("tea")
    assert False

def test_stopped():
    with KafkaContainer() as container:
        container.cluster.topic("stopped").send("tea")
        assert False

class Old(unittest.TestCase):
    def test_unittest(self):
        container = KafkaContainer().start()
        self.addCleanup(container.stop)
        container.cluster.topic("cleaned").send("tea")
        self.fail()

def test_unit():
    assert False

def test_mocked(kafka_cluster, monkeypatch):
    monkeypatch.setattr("json.loads", lambda text: {})
    raise ValueError("the test's own error")

def test_broken(container):
    container.cluster._process.kill()
    raise ValueError("the test's own error")
"""

HANGING = """
import pytest

@pytest.mark.timeout(1, func_only=True, method="signal")
def test_signal(kafka_cluster):
    kafka_cluster.topic("bills").messages(at_least=2, timeout_ms=60_000)
"""

HANGING_THREAD = """
import pytest

@pytest.mark.timeout(4, func_only=True, method="thread")
def test_thread(kafka_cluster):
    kafka_cluster.topic("bills").messages(at_least=3, timeout_ms=60_000)
"""


def run_suite(folder, options, text, *flags, **variables):
    (folder / "conftest.py").write_text(f"OPTIONS = {options!r}\n{CONFTEST}")
    (folder / "test_it.py").write_text(text)
    words = [sys.executable, "-m", "pytest", *flags]
    result = subprocess.run(words, cwd=folder, env=os.environ | variables, capture_output=True, text=True, check=False)
    assert result.returncode == 1, result.stdout
    return result.stdout


def failures_in(output):
    _, *parts = re.split(r"^_+ (?:Old\.)?(test_\w+) _+$", output, flags=re.MULTILINE)
    return dict(zip(parts[::2], parts[1::2], strict=True))


def trace_in(failure):
    return Path(re.search(r"^  Trace +(.+)$", failure, re.MULTILINE)[1])


def test_each_failure_has_the_report_of_its_own_clusters(tmp_path):
    output = run_suite(tmp_path, {}, FAILING, "-n", "1", "--show-capture=no", CONCLAVE_TRACES="kept")
    failures = failures_in(output)
    written = {test: re.findall(r"^  Written +(\w+)", text, re.MULTILINE) for test, text in failures.items()}
    assert written == {
        "test_wait": ["bils"],
        "test_session": ["session"],
        "test_container": ["later"],
        "test_stopped": ["stopped"],
        "test_unittest": ["cleaned"],
        "test_unit": [],
        "test_mocked": [],
        "test_broken": [],
    }
    assert failures["test_wait"].count(HEADING) == 1
    for test in ("test_mocked", "test_broken"):
        assert "the test's own error" in failures[test]
        assert "The report on this test is incomplete" in failures[test]
    assert "client.py" not in output
    assert "topic.py" not in output
    traces = [trace_in(failures[test]) for test, topics in written.items() if topics]
    assert sorted(traces) == sorted((tmp_path / "kept").iterdir())


def test_the_timeout_of_the_runner_does_not_hide_a_wait(tmp_path):
    failure = failures_in(run_suite(tmp_path, {"traces": "own"}, HANGING))["test_signal"]
    assert "Waiting  for 2 messages in topic bills" in failure
    assert "client.py" not in failure
    assert trace_in(failure).parent == tmp_path / "own"


def test_a_timeout_that_ends_the_process_does_not_either(tmp_path):
    output = run_suite(tmp_path, {}, HANGING_THREAD)
    assert "Waiting  for 3 messages in topic bills" in output
    assert "  Trace  " not in output
