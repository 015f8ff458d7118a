"""Runs template_load.c, which fills placeholders of 8 bytes into prepared requests.

Keys are numbers, and 100 consecutive keys form an item collection. Each connection has a current key.
"""

import subprocess
import sys
import tempfile
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from comparison.load import run_generator
from comparison.processes import Processes
from comparison.results import Sample

COLLECTION_ITEMS = 100
FILL_TIMEOUT_SECONDS = 3600

# These choose the current key, and are replaced by the number of its collection.
CHOOSE_RANDOM = "@R######"
CHOOSE_OTHER = "@O######"  # does not repeat a key within a batch
CHOOSE_NEXT = "@N######"  # from a sequence that all connections share

COLLECTION = "@C######"
KEY = "@K######"
NEXT_KEY = "@S######"  # like CHOOSE_NEXT, but is replaced by the key
GROUP = "@G######"  # one of 1,000 values
RANDOM_HEX = "@X######"
SESSION_ID = b"@I######"
OPERATION_NUMBER = b"@T######"


class Step(NamedTuple):
    """A request. A correct response reports success, and contains the marker exactly `markers` times."""

    request: bytes
    marker: bytes
    markers: int = 1


@cache
def build() -> "tempfile.TemporaryDirectory[str]":
    """Compiles the generator once, into a directory that is deleted on exit."""
    directory = tempfile.TemporaryDirectory(prefix="stator-bench-load-")
    source = Path(__file__).with_name("template_load.c")
    subprocess.run(["cc", "-O2", "-Wall", "-Wextra", "-o", f"{directory.name}/template_load", source], check=True)
    return directory


class System(NamedTuple):
    """A running database."""

    name: str
    address: str
    processes: Processes

    def run_for(self, seconds: int, step: Step, clients: int, keys: int) -> Sample:
        return self._run([step], clients, seconds, sys.maxsize, keys, 0)

    def run_times(self, operations: int, steps: Sequence[Step], clients: int, first_key: int = 0) -> Sample:
        """For loads that write a sequence of keys. Later loads depend on them, so any error ends the run."""
        sample = self._run(steps, clients, FILL_TIMEOUT_SECONDS, operations, 1, first_key)
        if sample.errors:
            raise OSError(f"{sample.errors} requests to {self.name} failed")
        return sample

    def _run(self, steps: Sequence[Step], *arguments: int) -> Sample:
        directory = Path(build().name)
        command = [directory / "template_load", self.address.partition(":")[2], *arguments]
        for number, step in enumerate(steps):
            request, marker = directory / f"request{number}", directory / f"marker{number}"
            request.write_bytes(step.request)
            marker.write_bytes(step.marker)
            command += [request, marker, step.markers]
        return run_generator(list(map(str, command)), self.name, self.processes, until_quiet=True)
