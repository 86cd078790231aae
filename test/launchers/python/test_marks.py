"""Runs on a given cluster, whose marks the caller checks."""

import pytest


@pytest.mark.parametrize("drink", ["tea", "café"])
def test_emptied(kafka_cluster, drink):
    kafka_cluster.topic("orders").send(drink)


def test_kept(kafka_session_cluster):
    assert kafka_session_cluster.topic("orders").messages()
