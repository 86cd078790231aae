"""Lets a coroutine await a call, and notices a call that blocks an event loop instead."""

import functools
import sys
import threading
from collections.abc import Callable, Coroutine
from typing import Any

# These take long to import, and most suites never need them.
lazy import asyncio
lazy from concurrent.futures import Future

__tracebackhide__ = True


def awaitable[**Arguments, Result](
    call: Callable[Arguments, Result],
) -> Callable[Arguments, Coroutine[Any, Any, Result]]:
    """Each call gets a thread. In the loop's own pool, waits would hold up the service's work and the loop's end."""

    @functools.wraps(call)
    async def in_thread(*args: Arguments.args, **options: Arguments.kwargs) -> Result:
        outcome: Future[Result] = Future()

        def work() -> None:
            try:
                outcome.set_result(call(*args, **options))
            except BaseException as error:  # noqa: BLE001 - the coroutine raises it
                outcome.set_exception(error)

        outcome.set_running_or_notify_cancel()
        threading.Thread(target=work, daemon=True).start()
        return await asyncio.wrap_future(outcome)

    return in_thread


def blocking_advice(method: str) -> str | None:
    """What to tell a user whose call of this method took too long. None: this thread runs no event loop."""
    if "asyncio" not in sys.modules:
        return None
    try:
        sys.modules["asyncio"].get_running_loop()
    except RuntimeError:
        return None
    return f"{method}() blocked the event loop, so no other task could run: await {method}_async() instead."
