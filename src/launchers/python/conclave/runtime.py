"""Finds the Conclave that the wheel contains and a Node for it, and is the command conclave."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

from .client import ConclaveError

__tracebackhide__ = True

FILES = Path(__file__).parent / "runtime_files"
# The exempt variables describe the network, so they apply to every Node.
FOR_ANOTHER_NODE = re.compile("NODE_(?!EXTRA_CA_CERTS|TLS_|USE_)")


def command() -> list[str]:
    """The words that run Conclave: with the Node in CONCLAVE_NODE, or else that of the wheel, or else that on PATH."""
    program = FILES / "dist/src/cli/main.js"
    if not program.exists():
        raise ConclaveError(f"{program} is missing. Reinstall the wheel.", "DependencyMissing")
    return [_find_node(), str(program)]


def environment() -> dict[str, str]:
    """Hides NODE_OPTIONS and its like from Conclave's Node. The commands that Conclave runs get them back."""
    hidden = {
        f"CONCLAVE_KEPT_{name}" if FOR_ANOTHER_NODE.match(name) else name: value for name, value in os.environ.items()
    }
    return hidden | {"CONCLAVE_KEPT": "1", "NODE_OPTIONS": os.environ.get("CONCLAVE_NODE_OPTIONS", "")}


def _find_node() -> str:
    own = FILES / "bin" / ("node.exe" if sys.platform == "win32" else "node")
    if chosen := os.environ.get("CONCLAVE_NODE"):
        node, tried = shutil.which(chosen), f"CONCLAVE_NODE names {chosen}, which cannot be run"
    elif not own.exists():
        node, tried = shutil.which("node"), "node was not found on PATH"
    elif problem := _why_it_fails(own):
        node, tried = shutil.which("node"), f"{own} does not run here ({problem}), and node was not found on PATH"
    else:
        return str(own)
    if node is None:
        advice = "Install Node.js, or the wheel for this platform, which includes it."
        raise ConclaveError(f"{tried}. {advice}", "DependencyMissing")
    return node


def _why_it_fails(node: Path) -> str | None:
    """The executable may be for another system or C library, or lie on a disk that allows no programs."""
    variables = environment() | {"NODE_OPTIONS": ""}
    try:
        ended = subprocess.run([node, "--version"], input=b"", capture_output=True, env=variables, check=False)
    except FileNotFoundError:
        return "its loader is missing, as on a system without glibc"
    except OSError as error:
        return error.strerror or str(error)
    if ended.returncode == 0:
        return None
    return ended.stderr.decode(errors="replace").strip() or f"exit code {ended.returncode}"


def main() -> None:
    try:
        words = [*command(), *sys.argv[1:]]
        if sys.platform == "win32":
            sys.exit(subprocess.call(words, env=environment()))
        os.execve(words[0], words, environment())
    except ConclaveError as error:
        sys.exit(f"conclave: {error}")
    except OSError as error:
        sys.exit(f"conclave: {words[0]} cannot be run: {error.strerror}")
