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
    while True:
        try:
            with urllib.request.urlopen(request, timeout=30) as response:
                return json.load(response)["result"]
        except urllib.error.HTTPError as error:
            if error.code not in (429, 503, 504):
                raise RuntimeError(json.load(error)["error"]["message"]) from None
        except (OSError, http.client.HTTPException):
            pass  # the cluster is restarting
        time.sleep(0.2)


for _ in range(100):
    print(call("deposit", "ann", 1), flush=True)
