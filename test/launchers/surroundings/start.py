"""Uses a cluster whose options a command line would distort or reveal. With "stay", it then waits to be killed."""

import sys

import conclave

with conclave.start_cluster(brokers=1, schemas="schémas 日本", arguments=["--token=sesame"]) as cluster:
    cluster.topic("orders").send("tea")
    print("read", cluster.topic("orders").messages()[0].value, "at", cluster.url, flush=True)
    if "stay" in sys.argv:
        sys.stdin.read()
