"""Lets pip install from a clone or from git: it builds the runtime and has Node write the wheel."""

import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent.parent


def build_wheel(
    wheel_directory: str,
    config_settings: object = None,
    metadata_directory: object = None,
) -> str:
    """Writes the portable wheel, and returns the name of its file."""
    node = shutil.which("node")
    if node is None or shutil.which("npm") is None:
        raise SystemExit(
            "Building Conclave needs Node and npm on PATH. Install Node 26 or later, "
            "or install a wheel for your platform, which carries its own Node."
        )
    folder = str(Path(wheel_directory).resolve())
    _run(node, "src/build/run.js", "src/build/prepare.ts", "--always")
    written = _run(node, "src/build/package/main.ts", "--out", folder, "wheel")
    return Path(written.strip()).name


def _run(*words: str) -> str:
    ended = subprocess.run(words, check=False, cwd=ROOT, stdout=subprocess.PIPE, encoding="utf-8")
    if ended.returncode != 0:
        raise SystemExit("Conclave could not be built, for the reasons above.")
    return ended.stdout
