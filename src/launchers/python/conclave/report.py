"""What the brokers saw during a test, and its trace if that is kept."""

from pathlib import Path

from .client import Client


class Report:
    """Fetches the report at once, so that it outlasts the cluster. Never raises, which would hide a test's error."""

    def __init__(self, client: Client, test: str, traces: Path | None) -> None:
        self._lines = ["Conclave"]
        self._traces = traces
        self._trace: dict[str, str] | None = None
        try:
            self._lines = client.call("GET /v1/tests/report", [], {})["lines"]
            if traces is not None:
                self._trace = client.call("GET /v1/tests/trace", [], {"name": test})
        except Exception as error:  # noqa: BLE001 - the test may have mocked what a call uses
            self._lines.append(f"  The report on this test is incomplete: {error}")

    def publish(self) -> list[str]:
        """Writes the trace, and returns the lines to show. The first is a heading."""
        if self._traces is None or self._trace is None:
            return self._lines
        try:
            file = self._traces / self._trace["file"]
            self._traces.mkdir(parents=True, exist_ok=True)
            file.write_text(self._trace["html"], encoding="utf-8")
        except Exception as error:  # noqa: BLE001 - or what writes a file
            return [*self._lines, f"  Trace    could not be written: {error}"]
        return [*self._lines, f"  Trace    {file}"]
