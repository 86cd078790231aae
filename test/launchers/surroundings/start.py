"""Uses a cluster whose options a command line would distort or reveal. With "stay", it then waits to be killed."""

import importlib
import sys
from unittest import mock

# Tools such as vcrpy, httpretty and pytest-socket replace these, also before the launcher is imported.
for name in (
    "http.client.HTTPConnection",
    "socket.socket.connect",
    "socket.socket",
    "socket.SocketType",
    "socket.create_connection",
    "socket.getaddrinfo",
):
    mock.patch(name, side_effect=AssertionError(f"the launcher has used {name}")).start()

conclave = importlib.import_module("conclave")

with conclave.start_cluster(brokers=1, schemas="schémas 日本", arguments=["--token=sesame"]) as cluster:
    cluster.topic("orders").send("tea")
    print("read", cluster.topic("orders").messages()[0].value, "at", cluster.url, flush=True)
    if "stay" in sys.argv:
        sys.stdin.read()
