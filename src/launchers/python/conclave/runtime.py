"""Finds the Conclave that the wheel contains and a Node for it, and is the command conclave."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from .client import ConclaveError

__tracebackhide__ = True

FILES = Path(__file__).parent / "runtime_files"


def command() -> list[str]:
    """The words that run Conclave: with the Node in CONCLAVE_NODE, or else that of the wheel, or else that on PATH."""
    chosen = os.environ.get("CONCLAVE_NODE")
    node = shutil.which(chosen) if chosen else shutil.which("node", path=FILES / "bin") or shutil.which("node")
    if node is None:
        where = f"CONCLAVE_NODE names {chosen}, which cannot be run" if chosen else "there is no node on PATH"
        advice = "install Node.js, or the wheel for this platform, which brings its own"
        raise ConclaveError(f"{where}: {advice}", "DependencyMissing")
    return [node, str(FILES / "dist/src/cli/main.js")]


def main() -> None:
    try:
        words = [*command(), *sys.argv[1:]]
    except ConclaveError as error:
        sys.exit(f"conclave: {error}")
    if sys.platform == "win32":
        sys.exit(subprocess.call(words))
    os.execv(words[0], words)
