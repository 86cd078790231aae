"""Sends the calls to the HTTP service, and turns its responses into results and exceptions."""

import _socket
import base64
import dataclasses
import functools
import http.client
import json
import os
import re
import sys
import threading
from collections.abc import Callable, Mapping, Sequence
from types import UnionType
from typing import Any, cast, get_args, get_origin, get_type_hints
from urllib.parse import quote, urlencode, urlsplit

from .connection import connect, exchange
from .event_loop import blocking_advice

# pytest leaves the frames of a module with this name out of its tracebacks.
__tracebackhide__ = True


class ConclaveError(Exception):
    """Conclave has refused a call, or has not started. `code` is one such as "Timeout" or "TopicNotFound"."""

    def __init__(self, message: str, code: str = "Stopped") -> None:
        super().__init__(message)
        self.code = code


class Client:
    """Uses a connection for each call, so threads can share it, and no proxy of the environment."""

    def __init__(self, url: str, token: str | None) -> None:
        self._url = url
        self._headers = {"Host": urlsplit(url).netloc, "Content-Type": "application/json"}
        if token:
            self._headers["Authorization"] = f"Bearer {token}"
        self._interrupted: list[_socket.socket] = []
        self.on_call: Callable[[str, Mapping[str, Any]], None] | None = None

    def end_interrupted_calls(self) -> None:
        while self._interrupted:
            self._interrupted.pop().close()

    def call(self, route: str, gaps: Sequence[object], members: Mapping[str, Any]) -> Any:
        if self.on_call is not None:
            self.on_call(route, members)
        method, path = route.split(" ", 1)
        if gaps:
            path = path.format(*(quote(str(gap), safe="") for gap in gaps))
        given = {name: value for name, value in members.items() if value is not None}
        wait = {"Conclave-Timeout-Ms": str(given.pop("timeout_ms"))} if "timeout_ms" in given else {}
        body = None if method == "GET" else to_json(given)
        if method == "GET" and given:
            path += "?" + urlencode({_camel(k): json.dumps(v) if isinstance(v, bool) else v for k, v in given.items()})
        caller = sys._getframe(1).f_code.co_name.lstrip("_")
        while True:
            status, text = self._exchange(method, path, body, self._headers | wait, caller)
            if status != http.client.TOO_MANY_REQUESTS:
                break
            # Tests often replace time.sleep.
            threading.Event().wait(0.1)
        if status < http.client.BAD_REQUEST:
            return json.loads(text or "null")
        error = json.loads(text)["error"]
        advice = blocking_advice(caller) if error["code"] == "Timeout" else None
        raise ConclaveError(f"{error['message']}\n{advice}" if advice else error["message"], error["code"])

    def _exchange(
        self, method: str, path: str, body: str | None, headers: dict[str, str], caller: str
    ) -> tuple[int, bytes]:
        connection = None
        try:
            connection = connect(self._url)
            return exchange(connection, method, path, body, headers)
        except (OSError, http.client.HTTPException) as error:
            raise ConclaveError(f"The cluster does not respond: {error}") from error.with_traceback(None)
        except BaseException as interruption:
            # The runner's timeout has expired. The report names the wait only while its connection is open.
            if connection is not None:
                self._interrupted.append(connection)
            if advice := blocking_advice(caller):
                interruption.add_note(advice)
            # This drops the frames of the socket.
            interruption.with_traceback(None)
            raise
        finally:
            if connection is not None and connection not in self._interrupted:
                connection.close()


def to_json(members: Mapping[str, Any]) -> str:
    given = {_camel(name): value for name, value in members.items() if value is not None}
    return json.dumps(given, default=_plain, allow_nan=False)


def _camel(name: str) -> str:
    return re.sub(r"_(.?)", lambda match: match[1].upper(), name)


def _plain(value: object) -> object:
    if isinstance(value, bytes | bytearray | memoryview):
        return base64.b64encode(value).decode()
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, Sequence):
        return list(value)
    raise TypeError(f"{type(value).__name__} cannot be sent to Conclave.")


def load[Result](kind: type[Result], data: Any) -> Result:
    return cast("Result", _loader(cast("Any", kind))(data))


@functools.cache
def _loader(kind: Any) -> Callable[[Any], Any]:
    origin, inner = get_origin(kind), get_args(kind)
    if origin is UnionType:
        first = _loader(inner[0])
        return lambda data: None if data is None else first(data)
    if origin in (list, dict):
        each = _loader(inner[-1])
        if origin is list:
            return lambda data: [each(value) for value in data]
        return lambda data: {name: each(value) for name, value in data.items()}
    if dataclasses.is_dataclass(kind) and isinstance(kind, type):
        fields = [(_camel(name), _loader(hint)) for name, hint in get_type_hints(kind).items()]
        return lambda data: kind(*(field(data.get(name)) for name, field in fields))
    return base64.b64decode if kind is bytes else lambda data: data
