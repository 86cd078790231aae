import http.client
import json
import os
import time
import urllib.error
import urllib.request

URL = os.environ.get("CONCLAVE_URL", "http://127.0.0.1:7400")


def watch(name, *args):
    body = json.dumps({"args": args}).encode()
    headers = {"Content-Type": "application/json"}
    tag = ""  # no result has this tag, so the first response comes at once
    while True:
        url = f"{URL}/v1/calls/{name}?waitMs=30000&after={tag}"
        try:
            with urllib.request.urlopen(urllib.request.Request(url, body, headers), timeout=45) as response:
                answer = json.load(response)
        except (OSError, http.client.HTTPException) as error:
            if isinstance(error, urllib.error.HTTPError) and error.code != 429 and error.code < 500:
                raise RuntimeError(error.read().decode()) from None
            time.sleep(1)
            continue
        if answer["tag"] != tag:
            tag = answer["tag"]
            yield answer["result"]


for balance in watch("balance", "ann"):
    print(balance, flush=True)
