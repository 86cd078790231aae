"""Calls a state machine over HTTP, with no write lost or repeated."""

import http.client
import json
import os
import time
import urllib.error
import urllib.request
import uuid

URL = os.environ.get("CONCLAVE_URL", "http://127.0.0.1:7400")


def call(name, *args):
    body = json.dumps({"args": args, "requestId": str(uuid.uuid4())}).encode()
    headers = {"Content-Type": "application/json"}
    request = urllib.request.Request(f"{URL}/v1/calls/{name}", body, headers)
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        try:
            with urllib.request.urlopen(request, timeout=30) as response:
                return json.load(response)["result"]
        except urllib.error.HTTPError as error:
            if error.code != 429 and error.code < 500:
                raise RuntimeError(error.read().decode()) from None
        except OSError, http.client.HTTPException:
            pass  # the cluster is restarting
        time.sleep(0.2)
    raise TimeoutError(f"{name} has no result, but may have taken effect")


for _ in range(100):
    print(call("deposit", "ann", 1), flush=True)
