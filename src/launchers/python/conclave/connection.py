"""
The launcher's own connections to its cluster.

Tools such as vcrpy, httpretty and pytest-socket replace the classes of the modules socket and http.client, perhaps
before this module is imported. They are meant for the tested code, so this module builds on _socket, which they leave.
"""

import _socket
import http.client
import io
import selectors
import string
from collections.abc import Mapping
from typing import Any, cast
from urllib.parse import quote, urlsplit

__tracebackhide__ = True


def new_socket(family: int = _socket.AF_INET, fileno: int | None = None) -> _socket.socket:
    """Ignores socket.setdefaulttimeout(), which would cut a wait short."""
    made = _socket.socket(family, _socket.SOCK_STREAM, 0, fileno)
    made.settimeout(None)
    return made


def connect(url: str) -> _socket.socket:
    """Tries each address of the host in turn."""
    address = urlsplit(url)
    failure = OSError(f"{address.hostname} has no address")
    for family, *_, place in _socket.getaddrinfo(address.hostname, address.port or 80, 0, _socket.SOCK_STREAM):
        connection = new_socket(family)
        try:
            connection.connect(place)
        except OSError as error:
            connection.close()
            failure = error
        else:
            connection.setsockopt(_socket.IPPROTO_TCP, _socket.TCP_NODELAY, 1)
            return connection
    raise failure


def exchange(
    connection: _socket.socket, method: str, path: str, body: str | None, headers: Mapping[str, str]
) -> tuple[int, bytes]:
    """Sends an HTTP request, and returns the status and the body of its response. The connection stays open."""
    content = (body or "").encode()
    fields = {**headers, "Content-Length": str(len(content))}
    lines = [f"{method} {quote(path, safe=string.punctuation)} HTTP/1.1", *map(": ".join, fields.items())]
    if not all(line.isprintable() for line in lines):
        raise ValueError("A header for Conclave must not contain a control character.")
    connection.sendall("\r\n".join([*lines, "", ""]).encode("latin-1") + content)
    with http.client.HTTPResponse(cast("Any", _Incoming(connection)), method=method) as response:
        response.begin()
        return response.status, response.read()


class _Incoming(io.RawIOBase):
    """As much of a socket as HTTPResponse needs."""

    def __init__(self, connection: _socket.socket) -> None:
        self._connection = connection

    def makefile(self, _mode: str) -> io.BufferedReader:
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        # gevent replaces the selector, so that a service in a greenlet goes on during a wait.
        with selectors.DefaultSelector() as selector:
            selector.register(self._connection, selectors.EVENT_READ)
            selector.select()
        return self._connection.recv_into(buffer)
