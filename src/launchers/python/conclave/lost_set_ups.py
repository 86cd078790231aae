"""Explains a failure in a suite that overrides kafka_cluster, and has emptied the cluster without a baseline."""

from collections.abc import Mapping
from typing import Any

_EMPTYING = ("POST /v1/reset", "POST /v1/clear", "POST /v1/tests")


class LostSetUps:
    """Follows the fixtures whose changes the plugin leaves out of the baseline."""

    def __init__(self) -> None:
        self.fixtures: set[str] = set()
        """All such fixtures that have run."""
        self._unkept: set[str] = set()
        """Those that have begun since the suite last set the baseline."""
        self._lost: set[str] = set()

    def leave_out(self, fixture: str) -> None:
        self.fixtures.add(fixture)
        self._unkept.add(fixture)
        self._lost.discard(fixture)

    def on_call(self, route: str, members: Mapping[str, Any]) -> None:
        if route == "POST /v1/baseline":
            self._unkept.clear()
        elif route in _EMPTYING and members.get("between_tests") != "keep":
            self._lost |= self._unkept

    def note(self) -> str | None:
        if not self._lost:
            return None
        names = ", ".join(sorted(self._lost))
        return (
            f"The cluster was emptied, which also removes what these fixtures created: {names}.\n"
            "A suite that overrides kafka_cluster sets its own baseline. Call set_baseline() after the set-up,\n"
            'or set "between_tests": "reset" in the fixture kafka_options.'
        )
