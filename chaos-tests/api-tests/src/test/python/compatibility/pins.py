"""Facts about a build's interface, one line each. A later build may add facts, but must keep the recorded ones."""

import re
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from typing import Any

from .assertions import expect, wait_until

JSON_TYPES = {dict: "object", list: "array", str: "string", int: "number", float: "number", bool: "boolean"}
BY_CHANCE = (  # Facts that depend on timing are not recorded.
    "local metrics | stator_router_refreshes",
    "local metrics | stator_stream_bytes label",
    "storage-node metrics | stator_stream_bytes label",
    "router status.json | $.health.findings[]",
    "stator cluster status --json | $.findings[]",
    "stator cluster backup delete --json | $.verified",
)


class Pins:
    def __init__(self, recordings: Iterable[Path]) -> None:
        self.recorded = {line for file in recordings for line in file.read_text().splitlines()}
        self.observed: set[str] = set()

    def add(self, subject: str, facts: Iterable[str]) -> None:
        self.observed.update(f"{subject} | {fact}" for fact in facts)

    def poll(self, subject: str, read: Callable[[], Iterable[str]]) -> None:
        """Adds facts that may appear only after a node's next report."""

        def complete() -> bool:
            self.add(subject, read())
            return not self.missing(f"{subject} | ")

        try:
            wait_until(f"{subject} is complete", complete)
        except AssertionError:
            self.require_all_observed(f"{subject} | ")
            raise

    def missing(self, prefix: str) -> list[str]:
        return sorted(line for line in self.recorded - self.observed if line.startswith(prefix))

    def require_all_observed(self, prefix: str = "") -> None:
        missing = self.missing(prefix)
        expect(not missing, "\n  ".join(["The release had these, but this build does not:", *missing]))

    def save(self, file: Path) -> None:
        file.write_text("".join(f"{line}\n" for line in sorted(self.observed) if not line.startswith(BY_CHANCE)))


def json_fields(value: Any, path: str = "$") -> Iterator[str]:
    """Yields the path and type of every value."""
    yield f"{path} {JSON_TYPES.get(type(value), 'null')}"
    if isinstance(value, dict):
        for name, member in value.items():
            yield from json_fields(member, f"{path}.{name}")
    elif isinstance(value, list):
        for element in value:
            yield from json_fields(element, f"{path}[]")


def metrics(exposition: str) -> Iterator[str]:
    """Yields the type and label names of every metric in Prometheus text format."""
    for line in exposition.splitlines():
        if "jvm_memory_pool_allocated" in line:  # Appears only after a garbage collection.
            continue
        if declaration := re.match(r"# TYPE (\S+) (\S+)", line):
            yield f"{declaration[1]} type {declaration[2]}"
        elif sample := re.match(r"(\w+)\{(.*)\}", line):
            yield from (f"{sample[1]} label {label}" for label in re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', sample[2]))
