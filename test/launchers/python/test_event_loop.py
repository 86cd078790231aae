"""The helpers in a coroutine."""

import asyncio

import pytest

from conclave import ConclaveError


def test_other_tasks_run_while_a_wait_is_awaited(kafka_cluster):
    bills = kafka_cluster.topic("bills")

    async def scenario():
        await kafka_cluster.create_topic_async("bills")
        # These are more waits than the loop's own pool has threads.
        waits = [bills.messages_async(at_least=1, as_="json", timeout_ms=60_000) for _ in range(33)]
        return await asyncio.gather(*waits, bills.send_async({"value": {"total": 5}}))

    assert asyncio.run(scenario())[0][0].value == {"total": 5}


def test_only_a_wait_that_blocks_the_loop_says_so(kafka_cluster):
    bills = kafka_cluster.topic("bills")

    async def scenario():
        bills.send("tea")
        with pytest.raises(ConclaveError, match=r"blocked the event loop.*await messages_async\(\)"):
            bills.messages(at_least=2, timeout_ms=50)
        with pytest.raises(ConclaveError, match="2 messages") as awaited:
            await bills.messages_async(at_least=2, timeout_ms=50)
        assert "event loop" not in str(awaited.value)

    asyncio.run(scenario())
    with pytest.raises(ConclaveError, match="2 messages") as outside:
        bills.messages(at_least=2, timeout_ms=50)
    assert "event loop" not in str(outside.value)
