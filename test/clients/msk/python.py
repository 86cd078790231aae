"""Writes each line of its input with the login of Amazon MSK: SERVERS TOPIC."""

import os
import sys
import threading

from aws_msk_iam_sasl_signer import MSKAuthTokenProvider
from confluent_kafka import Producer


def make_token(_config):
    token, expires_at_ms = MSKAuthTokenProvider.generate_auth_token(os.environ["AWS_REGION"])
    return token, expires_at_ms / 1000


servers, topic = sys.argv[1:3]
login = {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER", "oauth_cb": make_token}
producer = Producer({"bootstrap.servers": servers, **login})
has_ended = threading.Event()


def refresh_tokens():
    while not has_ended.is_set():
        producer.poll(0.1)


polling = threading.Thread(target=refresh_tokens)
polling.start()
for line in sys.stdin:
    producer.produce(topic, line.strip())
has_ended.set()
polling.join()
sys.exit(producer.flush(5))
