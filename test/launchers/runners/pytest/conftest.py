import os

import pytest


@pytest.fixture(scope="session")
def kafka_options():
    return {"brokers": 1, "topics": ["orders:1"], "between_tests": "clear"}


class Scenario:
    """The two verbs of the table."""

    def __init__(self, cluster, name):
        self.cluster = cluster
        self.name = name

    def leave(self, word):
        self.cluster.topic("orders").send(word)
        if word not in self._words():
            self.cluster.create_topic(f"{self.name}.{word}")

    def look(self, step):
        messages = [message.value for message in self.cluster.topic("orders").messages()]
        with open(os.environ["SCENARIO_JOURNAL"], "a") as journal:
            print(self.name, step, " ".join([*self._words(), "|", *messages]), sep="\t", file=journal)

    def _words(self):
        names = [topic.name.partition(".") for topic in self.cluster.list_topics()]
        return sorted(word for scenario, _, word in names if scenario == self.name)


@pytest.fixture(scope="class")
def scenario(kafka_session_cluster, request):
    return Scenario(kafka_session_cluster, request.cls.name)


@pytest.fixture(scope="session")
def of_session(kafka_session_cluster, request):
    request.addfinalizer(lambda: Scenario(kafka_session_cluster, "clean-up-of-set-up").look("clean-up"))
    yield
    Scenario(kafka_session_cluster, "last-hook").look("teardown")
