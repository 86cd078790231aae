"""A test for the gate: it checks that every payment arrives, and tolerates duplicates."""

import os
import sqlite3

PAYMENTS = [{"id": f"p{number}", "cents": 100 * number} for number in range(6)]


def test_every_payment_is_stored(kafka_cluster):
    database = sqlite3.connect(f"ledger-{os.environ.get('CONCLAVE_JOB', '1')}.db")
    with database:  # A drill resets only Kafka.
        database.execute("DELETE FROM payments")

    kafka_cluster.topic("payments").send([{"key": "ann", "value": payment} for payment in PAYMENTS])
    kafka_cluster.wait_for_group("ledger", timeout_ms=30_000)
    kafka_cluster.wait_for_idle()

    stored = set(database.execute("SELECT id, cents FROM payments"))
    assert stored == {(payment["id"], payment["cents"]) for payment in PAYMENTS}
