"""Runs conclave launch. It gets its options on stdin, and answers on a port, since others may write to its output."""

import _socket
import json
import secrets
import selectors
import subprocess
import sys
import threading
from collections import deque
from contextlib import ExitStack, closing, suppress
from typing import IO, Any, cast

from .client import ConclaveError
from .connection import new_socket
from .runtime import command, environment

__tracebackhide__ = True

EXIT_CHECK_SECONDS = 0.05
# A process that a wrapper has left behind may keep the output open.
LAST_OUTPUT_SECONDS = 5

# The clusters' latest warnings, for pytest's summary. pytest hides the output of a test that passes.
recent_warnings: deque[str] = deque(maxlen=100)


def launch(options_json: str) -> tuple[subprocess.Popen[str], dict[str, Any]]:
    """Returns the process and the addresses of its cluster."""
    secret = secrets.token_hex(16)
    with closing(new_socket()) as server:
        server.bind(("127.0.0.1", 0))
        server.listen()
        order = {"options": json.loads(options_json), "port": server.getsockname()[1], "secret": secret}
        process = _start()
        output = _Output(cast("IO[str]", process.stdout))
        try:
            # If the process has ended, its output says why.
            with suppress(OSError):
                print(json.dumps(order), file=process.stdin, flush=True)
            answer = _wait_for_answer(server, secret.encode(), process)
            if answer is None:
                raise ConclaveError(output.to_end() or f"Conclave exited with code {process.wait()}.")
        except BaseException:
            end(process)
            raise
    output.pass_on()
    return process, json.loads(answer)


def end(process: subprocess.Popen[str]) -> None:
    with suppress(OSError):
        cast("IO[str]", process.stdin).close()
    # A process that this one has forked would keep the pipe open.
    process.terminate()
    process.wait()


def _start() -> subprocess.Popen[str]:
    words = [*command(), "launch", "--from-stdin"]
    try:
        return subprocess.Popen(
            words,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=environment(),
            encoding="utf-8",
            errors="replace",
        )
    except OSError as error:
        problem = f"{words[0]} cannot be run ({error.strerror}). Set CONCLAVE_NODE to another Node.js executable."
        raise ConclaveError(problem, "DependencyMissing") from error


def _wait_for_answer(server: _socket.socket, secret: bytes, process: subprocess.Popen[str]) -> bytes | None:
    """Any program can connect, and may then stay silent, so all connections are read side by side."""
    with selectors.DefaultSelector() as selector, ExitStack() as connections:
        selector.register(server, selectors.EVENT_READ)
        while process.poll() is None:
            for key, _ in selector.select(EXIT_CHECK_SECONDS):
                if key.fileobj is server:
                    accepted = new_socket(fileno=cast("Any", server)._accept()[0])
                    selector.register(connections.enter_context(closing(accepted)), selectors.EVENT_READ, bytearray())
                    continue
                more = b""
                with suppress(ConnectionError):
                    more = cast("_socket.socket", key.fileobj).recv(1 << 16)
                key.data.extend(more)
                if not more and key.data.startswith(secret):
                    return bytes(key.data[len(secret) :])
                if not more or not secret.startswith(key.data[: len(secret)]):
                    selector.unregister(key.fileobj)
    return None


class _Output:
    """Holds the output back during the start, since it is the message if that fails."""

    def __init__(self, stream: IO[str]) -> None:
        self._held: list[str] = []
        self._is_passed_on = False
        self._lock = threading.Lock()
        self._reader = threading.Thread(target=self._read, args=[stream], daemon=True)
        self._reader.start()

    def to_end(self) -> str:
        self._reader.join(LAST_OUTPUT_SECONDS)
        return "".join(self._held).strip()

    def pass_on(self) -> None:
        self._is_passed_on = True
        self._add("")

    def _read(self, stream: IO[str]) -> None:
        with stream:
            for line in stream:
                if warning := line.partition(" ConclaveWarning: ")[2]:
                    recent_warnings.append(warning.strip())
                self._add(line)

    def _add(self, text: str) -> None:
        with self._lock:
            self._held.append(text)
            if self._is_passed_on:
                # The cluster would end with this reader, so a closed or missing stderr must not end that.
                with suppress(OSError, ValueError, AttributeError):
                    sys.stderr.writelines(self._held)
                self._held.clear()
