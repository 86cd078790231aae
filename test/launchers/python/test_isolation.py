"""What the pytest plugin keeps between tests, and what it says. Each test runs a small suite in a pytest of its own."""

import subprocess
import sys

import pytest

from conclave import ConclaveError, start_cluster

CONFTEST = """
import pytest

@pytest.fixture(scope="session")
def kafka_options():
    return {"brokers": 1, "topics": ["orders"], **OPTIONS}

@pytest.fixture
def topics(kafka_cluster):
    return [topic.name for topic in kafka_cluster.list_topics() if topic.name != "orders"]

@pytest.fixture(scope="session")
def of_session(kafka_session_cluster):
    kafka_session_cluster.create_topic("session")
"""

SCOPES = """
import pytest

@pytest.fixture(scope="module")
def cluster(kafka_session_cluster):
    return kafka_session_cluster

@pytest.fixture(scope="module")
def of_module(cluster):
    cluster.create_topic("module")

@pytest.fixture(scope="class")
def of_class(cluster):
    cluster.create_topic("class")
    cluster.set_baseline()

def test_leaves_a_topic(kafka_cluster):
    kafka_cluster.create_topic("module")
    kafka_cluster.create_topic("leftover")

def test_module(of_module, topics):
    assert topics == ["module"]

@pytest.mark.usefixtures("of_class")
class TestPrepared:
    def test_sets_a_baseline(self, topics, kafka_cluster):
        assert topics == ["class", "module"]
        kafka_cluster.create_topic("own")
        kafka_cluster.set_baseline()

    def test_first_needs_the_session(self, of_session, topics):
        assert topics == ["class", "module", "own", "session"]

def test_after_the_class(topics):
    assert topics == ["module", "session"]
"""

NEXT_MODULE = """
import pytest

@pytest.fixture(scope="module")
def late(kafka_session_cluster):
    kafka_session_cluster.create_topic("late")

def test_after_the_module(topics, kafka_cluster):
    assert topics == ["session"]
    kafka_cluster.topic("leftover").send("stays")

def test_set_up_empties_nothing_for_a_test_that_does_not_ask(late, kafka_session_cluster):
    assert len(kafka_session_cluster.topic("leftover").messages()) == 1

def test_but_that_is_not_in_the_baseline(topics):
    assert topics == ["late", "session"]
"""

TRANSACTIONS = """
import pytest
from confluent_kafka import Producer

@pytest.fixture(scope="module")
def producer(kafka_session_cluster):
    producer = Producer({"bootstrap.servers": kafka_session_cluster.bootstrap_servers, "transactional.id": "shop"})
    producer.init_transactions(60)
    return producer

@pytest.mark.parametrize("order", ["tea", "milk", "rice"])
def test_order(producer, kafka_cluster, order):
    if SENDS:
        producer.begin_transaction()
        producer.produce("orders", order)
        producer.commit_transaction(60)
        assert [message.value for message in kafka_cluster.topic("orders").messages()] == [order]
"""

OUTAGE = """
import pytest

@pytest.fixture(scope="module")
def outage(kafka_session_cluster):
    kafka_session_cluster.broker(1).kill()

@pytest.mark.parametrize("order", ["tea", "milk"])
def test_order(outage, kafka_cluster, order):
    kafka_cluster.topic("orders").send(order)
"""

WITHOUT_GROUP = """
from confluent_kafka import Consumer, TopicPartition

consumers = []

def test_reads(kafka_cluster):
    kafka_cluster.topic("orders").send("tea")
    consumers.append(Consumer({"bootstrap.servers": kafka_cluster.bootstrap_servers, "group.id": "unused"}))
    consumers[0].assign([TopicPartition("orders", 0, 0)])
    assert consumers[0].poll(60).value() == b"tea"

def test_closes(kafka_cluster):
    consumers.pop().close()
"""

OWN_FIXTURE = """
import pytest

@pytest.fixture(scope="SCOPE")
def kafka_cluster(kafka_session_cluster):
    kafka_session_cluster.create_topic("SCOPE")
    return kafka_session_cluster

@pytest.fixture(scope="SCOPE")
def orders(kafka_cluster):
    return kafka_cluster.topic("SCOPE")

def test_sends(kafka_cluster):
    kafka_cluster.topic("SCOPE").send("tea")

def test_builds_on_that(orders):
    assert len(orders.messages()) == 1

def test_has_no_baseline(kafka_cluster):
    kafka_cluster.reset()
    assert [topic.name for topic in kafka_cluster.list_topics()] == ["orders"]
"""

OVERRIDES_IN_CLASSES = """
import pytest

@pytest.fixture(scope="class")
def late(kafka_session_cluster):
    kafka_session_cluster.create_topic("late")

class TestOwn:
    @pytest.fixture
    def kafka_cluster(self, kafka_session_cluster):
        return kafka_session_cluster

    def test_sends(self, kafka_cluster):
        kafka_cluster.topic("orders").send("tea")

    def test_builds_on_that(self, late, kafka_cluster):
        assert len(kafka_cluster.topic("orders").messages()) == 1

class TestWrapped:
    @pytest.fixture
    def seeded(self, kafka_cluster):
        kafka_cluster.topic("orders").send("seed")
        return kafka_cluster

    @pytest.fixture
    def kafka_cluster(self, seeded):
        return seeded

    @pytest.mark.parametrize("run", [1, 2])
    def test_is_emptied(self, late, kafka_cluster, topics, run):
        assert [message.value for message in kafka_cluster.topic("orders").messages()] == ["seed"]
        assert topics == ["late"]
"""

OWN_CLEAR = """
import pytest

@pytest.fixture
def kafka_cluster(kafka_session_cluster):
    kafka_session_cluster.clear()
    return kafka_session_cluster

def test_finds_the_set_up(of_session, topics):
    assert topics == ["session"]
"""

OWN_RESET = """
import pytest

@pytest.fixture(scope="module")
def kafka_cluster(kafka_session_cluster):
    return kafka_session_cluster

@pytest.fixture(scope="module")
def bills(kafka_cluster):
    kafka_cluster.create_topic("bills")
    if SETS_BASELINE:
        kafka_cluster.set_baseline()

@pytest.fixture(autouse=True)
def fresh(kafka_cluster):
    kafka_cluster.reset()

def test_fails(bills, topics):
    assert topics == ["bills", "another"]
"""

KEPT_TOPICS = """
import threading, time
import pytest
from confluent_kafka import Producer

@pytest.fixture(scope="module")
def service(kafka_session_cluster):
    kafka_session_cluster.topic("prices").send("tea")
    producer = Producer({"bootstrap.servers": kafka_session_cluster.bootstrap_servers})
    producer.produce("beats-1", "alive")
    assert producer.flush(60) == 0
    has_ended = threading.Event()

    def beat():
        while not has_ended.wait(0.02):
            producer.produce("beats-1", "alive")

    thread = threading.Thread(target=beat)
    thread.start()
    yield
    has_ended.set()
    thread.join()
    producer.flush(60)

@pytest.mark.parametrize("run", [1, 2])
def test_kept(service, kafka_cluster, run):
    start = time.monotonic()
    kafka_cluster.wait_for_idle()
    assert time.monotonic() - start >= 0.6
    kafka_cluster.clear()
    assert [message.value for message in kafka_cluster.topic("prices").messages()] == ["tea"]
"""


def run_suite(folder, options, *modules, exit_code=0):
    (folder / "conftest.py").write_text(f"OPTIONS = {options!r}\n{CONFTEST}")
    for number, text in enumerate(modules):
        (folder / f"test_{number}.py").write_text(text)
    words = [sys.executable, "-m", "pytest", "-W", "error"]
    result = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
    assert result.returncode == exit_code, result.stdout
    return result.stdout


def test_set_up_lasts_for_its_scope_and_no_longer(tmp_path):
    assert " 8 passed in " in run_suite(tmp_path, {}, SCOPES, NEXT_MODULE)


def test_a_suite_that_overrides_kafka_cluster_decides_when_it_is_emptied(tmp_path):
    modules = [OWN_FIXTURE.replace("SCOPE", scope) for scope in ["session", "module"]]
    assert " 10 passed in " in run_suite(tmp_path, {}, *modules, OVERRIDES_IN_CLASSES)


@pytest.mark.parametrize("sets_baseline", [False, True])
def test_a_failure_in_that_suite_names_the_fixtures_that_its_reset_has_undone(tmp_path, sets_baseline):
    output = run_suite(tmp_path, {}, f"SETS_BASELINE = {sets_baseline}\n{OWN_RESET}", exit_code=1)
    assert ("these fixtures created: bills, kafka_cluster." in output) is not sets_baseline
    assert ("Call set_baseline()" in output) is not sets_baseline


def test_reference_data_stays_and_nothing_waits_for_heartbeats(tmp_path):
    options = {"between_tests": "clear", "kept_topics": ["prices", "beats-*"], "quiet_ms": 600}
    assert " 2 passed in " in run_suite(tmp_path, options, KEPT_TOPICS)


def test_kept_topics_are_refused_beside_a_reset():
    with start_cluster(brokers=1, kept_topics=["a"]) as cluster, pytest.raises(ConclaveError, match="kept_topics"):
        cluster.begin_test()


def test_a_client_that_a_reset_cannot_carry_over_is_named_once(tmp_path):
    output = run_suite(tmp_path, {}, f"SENDS = False\n{TRANSACTIONS}")
    assert " 3 passed, 1 warning in " in output
    assert 'The client "rdkafka" has a transactional id' in output
    assert '"between_tests": "clear"' in output


def test_a_fault_of_a_set_up_ends_with_one_note(tmp_path):
    output = run_suite(tmp_path, {}, OUTAGE)
    assert " 2 passed, 1 warning in " in output
    assert 'broker 1 was killed. Inject them in a fixture with the scope "function"' in output


def test_a_consumer_without_a_group_is_named(tmp_path):
    assert 'The client "rdkafka" reads without a group' in run_suite(tmp_path, {}, WITHOUT_GROUP)


def test_with_clear_that_client_goes_on_and_an_own_kafka_cluster_finds_the_set_up(tmp_path):
    modules = [f"SENDS = True\n{TRANSACTIONS}", OWN_CLEAR]
    assert " 4 passed in " in run_suite(tmp_path, {"between_tests": "clear"}, *modules)


def test_a_pattern_without_a_group_is_in_the_summary_although_the_test_passes(tmp_path):
    module = "def test_waits(kafka_cluster):\n    kafka_cluster.wait_for_idle()\n"
    output = run_suite(tmp_path, {"wait_for_commits": ["biling-*"]}, module)
    assert " 1 passed, 1 warning in " in output
    assert 'No group matches "biling-*"' in output
