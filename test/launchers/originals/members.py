"""Prints the members of the original container, those of ours, and those that ours refuses by name."""

import json
import re
from unittest.mock import patch

from conclave import ConclaveError
from conclave.testcontainers import KafkaContainer

try:
    from testcontainers.community.kafka import KafkaContainer as Original
except ModuleNotFoundError:
    from testcontainers.kafka import KafkaContainer as Original


def members_of(container):
    """A name with an underscore counts if it is a method, since a subclass may replace it."""
    names = [name for name in dir(container) if not name.startswith("__")]
    return [name for name in names if not name.startswith("_") or callable(getattr(type(container), name, None))]


def is_refused(name):
    try:
        getattr(KafkaContainer(), name)()
    except ConclaveError as error:
        return re.match(rf"{name}\(\) needs a real container", str(error)) is not None
    return False


with patch("testcontainers.core.container.DockerClient"):
    original = members_of(Original())
refusing = [name for name, member in vars(KafkaContainer).items() if getattr(member, "__name__", "") == "refuse"]
refused = [name for name in refusing if is_refused(name)]
print(json.dumps({"original": original, "ours": members_of(KafkaContainer()), "refused": refused}))
