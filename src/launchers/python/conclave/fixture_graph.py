"""Finds out whether a test gets the plugin's kafka_cluster. A suite may override it, with or without wrapping it."""

from collections.abc import Mapping, Sequence
from typing import Any

import pytest

SESSION_FIXTURE = "kafka_session_cluster"
TEST_FIXTURE = "kafka_cluster"

type Definitions = Mapping[str, Sequence[pytest.FixtureDef[Any]]]
"""The fixture definitions by name, with the overriding one last."""


def is_emptied_for(test: pytest.Item | None) -> bool:
    """False for a test that asks only when it runs, with getfixturevalue()."""
    definitions = getattr(getattr(test, "_fixtureinfo", None), "name2fixturedefs", {})
    return _leads_to_plugin(TEST_FIXTURE, definitions, set())


def _leads_to_plugin(name: str, definitions: Definitions, seen: set[object]) -> bool:
    if not definitions.get(name):
        return False
    *overridden, fixture = definitions[name]
    if fixture in seen:
        return False
    seen.add(fixture)
    if (fixture.func.__module__, fixture.func.__name__) == (f"{__package__}.pytest_plugin", TEST_FIXTURE):
        return True
    # While a fixture is being set up, its name means the one that it overrides.
    return any(_leads_to_plugin(each, {**definitions, name: overridden}, seen) for each in fixture.argnames)
