"""The column of pytest. A class is a group, and a fixture of its scope is a set-up."""

import time

import pytest
from confluent_kafka import Producer

pytestmark = pytest.mark.usefixtures("of_session", "kafka_cluster")
two_tests = pytest.mark.parametrize("step", ["first", "next"])
clients = []


def write_and_stay(scenario):
    clients.append(Producer({"bootstrap.servers": scenario.cluster.bootstrap_servers}))
    clients[0].produce(f"{scenario.name}.left", "left")
    assert clients[0].flush(60) == 0


def disconnect(scenario):
    clients.pop().close()
    while any(client.connections for client in scenario.cluster.clients()):
        time.sleep(0.01)


@pytest.fixture(scope="class")
def prepared(scenario):
    scenario.leave("prepared")


@pytest.fixture
def left(kafka_cluster, scenario):
    scenario.leave("left")


class NextGroup:
    def test_next(self, scenario):
        scenario.look("next")


class NextGroupOfTwo(NextGroup):
    def test_later(self, scenario):
        scenario.look("later")


@pytest.fixture(scope="class")
def looks_at_end(scenario):
    yield
    scenario.look("teardown")


class TestSetUp:
    name = "set-up"

    @two_tests
    def test_looks(self, prepared, looks_at_end, scenario, step):
        scenario.look(step)
        scenario.leave("left")


@pytest.fixture
def own(scenario):
    """It does not ask for kafka_cluster, so pytest may set it up before that."""
    scenario.leave("own")
    yield
    scenario.look("after")
    scenario.leave("late")


class TestHooksOfEachTest:
    name = "hooks-of-each-test"

    @two_tests
    def test_looks(self, kafka_cluster, own, scenario, step):
        scenario.look(step)


@pytest.mark.usefixtures("prepared", "looks_at_end", "own")
class TestHooksDeclaredFirst:
    name = "hooks-declared-first"

    @two_tests
    def test_looks(self, scenario, step):
        scenario.look(step)


class TestAutomaticFixture:
    name = "automatic-fixture"

    @pytest.fixture(autouse=True)
    def automatic(self, own):
        pass

    @two_tests
    def test_looks(self, scenario, step):
        scenario.look(step)


class TestCleanUpOfTest:
    name = "clean-up-of-test"

    def test_registers(self, scenario, request):
        scenario.leave("own")
        request.addfinalizer(lambda: scenario.leave("late"))
        request.addfinalizer(lambda: scenario.look("clean-up"))

    def test_next(self, scenario):
        scenario.look("next")


@pytest.fixture(scope="class")
def set_up_throws(scenario):
    scenario.leave("left")
    raise RuntimeError("on purpose")


class TestSetUpThrows:
    name = "set-up-throws"

    def test_never_runs(self, set_up_throws):
        pass


class TestAfterSetUpThrows(NextGroup):
    name = "set-up-throws"


class TestHookBeforeThrows:
    name = "hook-before-throws"

    @pytest.fixture(autouse=True)
    def throws(self, scenario):
        scenario.leave("left")
        raise RuntimeError("on purpose")

    def test_never_runs(self):
        pass


class TestAfterHookBeforeThrows(NextGroupOfTwo):
    name = "hook-before-throws"


class TestHookAfterThrows:
    name = "hook-after-throws"

    def teardown_method(self):
        raise RuntimeError("on purpose")

    def test_leaves(self, scenario):
        scenario.leave("left")


class TestAfterHookAfterThrows(NextGroupOfTwo):
    name = "hook-after-throws"


@pytest.fixture(scope="class")
def teardown_leaves(scenario):
    yield
    scenario.leave("late")
    raise RuntimeError("on purpose")


class TestTeardownLeaves:
    name = "teardown-leaves"

    def test_passes(self, teardown_leaves):
        pass


@pytest.mark.usefixtures("prepared")
class TestAfterTeardownLeaves(NextGroup):
    name = "teardown-leaves"


@pytest.fixture(scope="class")
def teardown_undoes(prepared, scenario):
    yield
    scenario.cluster.delete_topic("teardown-undoes.prepared")


class TestTeardownUndoes:
    name = "teardown-undoes"

    def test_looks(self, teardown_undoes, scenario):
        scenario.look("first")


class TestAfterTeardownUndoes(NextGroup):
    name = "teardown-undoes"


class TestSkip:
    name = "skip"

    @two_tests
    def test_skips(self, scenario, step):
        if step == "next":
            scenario.look(step)
        scenario.leave("left")
        pytest.skip()


class TestAfterSkip:
    name = "skip"

    def test_later(self, scenario):
        scenario.look("later")


class TestRetry:
    name = "retry"
    steps = iter(["first", "again"])

    @pytest.mark.flaky(reruns=1)
    def test_fails(self, scenario):
        scenario.look(next(self.steps))
        scenario.leave("left")
        pytest.fail("on purpose")


class TestTimeout:
    name = "timeout"

    @pytest.mark.timeout(0.01, func_only=True)
    def test_hangs(self, left):
        time.sleep(600)

    def test_next(self, scenario):
        scenario.look("next")


@pytest.fixture(scope="module")
def outer(kafka_session_cluster):
    kafka_session_cluster.create_topic("nested-groups.outer")


@pytest.fixture(scope="class")
def inner(scenario):
    scenario.leave("inner")


@pytest.mark.usefixtures("outer")
class TestNestedGroups:
    name = "nested-groups"

    def test_leaves(self, kafka_cluster):
        kafka_cluster.create_topic("nested-groups.left")

    class TestInner:
        name = "nested-groups"

        @two_tests
        def test_looks(self, inner, scenario, step):
            scenario.look(step)


class TestSubtests:
    name = "subtests"

    def test_has_a_subtest(self, scenario, subtests):
        scenario.leave("own")
        with subtests.test():
            scenario.look("inside")
        scenario.look("around")

    def test_next(self, scenario):
        scenario.look("next")


class TestLeftoverInUse:
    name = "leftover-in-use"

    def test_writes(self, scenario):
        write_and_stay(scenario)


@pytest.mark.usefixtures("prepared")
class TestAfterLeftoverInUse:
    name = "leftover-in-use"

    def test_disconnects(self, scenario):
        disconnect(scenario)

    def test_next(self, scenario):
        scenario.look("next")


@pytest.fixture(scope="class")
def teardown_disconnects(scenario):
    yield
    disconnect(scenario)


class TestLeftoverOfGroup:
    name = "leftover-of-group"

    def test_writes(self, teardown_disconnects, scenario):
        write_and_stay(scenario)


class TestAfterLeftoverOfGroup(NextGroup):
    name = "leftover-of-group"
