"""Turns Python's values into the bytes of messages, and back."""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, TypedDict, Unpack

from .api import Message, MessagesOptions, SendOptions, TopicCalls, TracedMessage, TraceOptions, Written
from .client import ConclaveError
from .event_loop import awaitable

__tracebackhide__ = True

# A request may have 8 MiB, and Base64 adds a third.
PART_BYTES = 2 * 1024 * 1024
Field = str | bytes | None


class NewMessage(TypedDict, total=False):
    key: Any
    value: Any
    """Text and bytes are written as they are, None as a tombstone, and everything else as JSON."""
    headers: Mapping[str, Field | Sequence[Field]]
    partition: int
    timestamp: int
    """Milliseconds since 1970."""


Sendable = str | bytes | NewMessage


class Topic(TopicCalls):
    def send(self, messages: Sendable | Iterable[Sendable], **options: Unpack[SendOptions]) -> list[Written]:
        """Writes one message or many, and returns their partitions and offsets once all in-sync replicas have them."""
        many: Iterable[Any] = [messages] if isinstance(messages, str | bytes | bytearray | Mapping) else messages
        parts: list[list[dict[str, Any]]] = [[]]
        size = 0
        for message in many:
            encoded = _encoded(message, options)
            length = _length(encoded)
            if size + length > PART_BYTES and parts[-1]:
                parts.append([])
                size = 0
            parts[-1].append(encoded)
            size += length
        return [written for part in parts for written in self._send(part, **options)]

    def trace(self, message: Sendable, **options: Unpack[TraceOptions]) -> TracedMessage:
        """Writes one message, and tells when each replica had it."""
        return self._trace(_encoded(message, options), **options)

    def messages(self, **options: Unpack[MessagesOptions]) -> list[Message]:
        """Returns all messages that consumers can read, sorted by partition and offset. as_ chooses their values."""
        if isinstance(key := options.get("key"), str):
            options["key"] = key.encode()
        form = options.get("as_") or "text"
        found = super().messages(**options)
        return found if form == "text" else [replace(each, value=self._value(each, form)) for each in found]

    send_async = awaitable(send)
    trace_async = awaitable(trace)
    messages_async = awaitable(messages)  # type: ignore[arg-type]  # It overrides, with a narrower self.

    def _value(self, message: Message, form: str) -> Any:
        if message.value is None or form == "bytes" or message.undecodable is not None:
            return message.raw_value
        try:
            return json.loads(message.value)
        except ValueError:
            place = f'offset {message.offset} of partition {message.partition} in topic "{self.name}"'
            raise ConclaveError(f"The message at {place} is not JSON.", "InvalidArgument") from None


def _encoded(message: Any, options: Mapping[str, object]) -> dict[str, Any]:
    members = dict(message) if isinstance(message, Mapping) else {"value": message}
    if "value" not in members:
        raise ConclaveError('A message needs a value, as in {"value": {"total": 5}}.', "InvalidArgument")
    for name, sent_as, subject in (("key", "keyBase64", "key_subject"), ("value", "base64", "subject")):
        if members.get(name) is not None:
            members[sent_as] = _bytes(members.pop(name), has_schema=bool(options.get(subject)))
    if headers := members.pop("headers", None):
        members["headersBase64"] = {
            name: [None if each is None else _bytes(each) for each in (v if isinstance(v, list | tuple) else [v])]
            for name, v in headers.items()
        }
    return members


def _bytes(value: Any, *, has_schema: bool = False) -> bytes:
    if isinstance(value, bytes | bytearray | memoryview):
        return bytes(value)
    if isinstance(value, str) and not has_schema:
        return value.encode()
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False, allow_nan=False).encode()


def _length(value: Any) -> int:
    if isinstance(value, dict):
        return sum(len(name) + _length(each) for name, each in value.items())
    if isinstance(value, list):
        return sum(map(_length, value))
    return 8 + (len(value) if isinstance(value, bytes) else 0)
