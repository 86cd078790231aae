"""Two workers run this at the same time: pytest -n 2 --dist each."""

import time


def test_a_worker_keeps_its_messages(kafka_cluster, worker_id, tmp_path_factory):
    kafka_cluster.topic("a").send(worker_id)
    shared = tmp_path_factory.getbasetemp().parent
    (shared / f"{worker_id}.sent").touch()
    while len(list(shared.glob("*.sent"))) < 2:
        time.sleep(0.05)
    assert [message.value for message in kafka_cluster.topic("a").messages()] == [worker_id]
