"""With clear, each test begins without messages and faults, and a service can stay connected."""

import pytest


@pytest.fixture(scope="session")
def kafka_options():
    return {"between_tests": "clear", "wait_for_commits": ["*"]}
