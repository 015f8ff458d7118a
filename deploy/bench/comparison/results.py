"""Collects measurements and ratios, prints them as Markdown and saves them as JSON."""

import json
import os
import platform
import statistics
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple, Protocol

STARTED = time.monotonic()


class Options(Protocol):
    """A script's options, which are saved with its results."""

    @property
    def json(self) -> Path: ...

    def _asdict(self) -> dict[str, Any]: ...


class Sample(NamedTuple):
    """One run of a load generator. CPU is in microseconds per successful request."""

    per_second: float
    cpu_us_by_role: dict[str, float]
    generator_cpu_us: float
    p50_ms: float
    p99_ms: float
    errors: int
    jit_cpu_us: float | None = None  # the part of the servers' CPU that their JIT compilers took, if it was measured

    @property
    def cpu_us(self) -> float:
        return sum(self.cpu_us_by_role.values())

    @property
    def cpu_without_jit_us(self) -> float:
        return self.cpu_us - (self.jit_cpu_us or 0)


class Target(NamedTuple):
    bound: str  # "at least" or "at most"
    value: float

    def is_met(self, ratio: float) -> bool:
        return ratio >= self.value if self.bound == "at least" else ratio <= self.value


class Ratio(NamedTuple):
    section: str
    title: str
    rounds: list[float]
    target: Target | None


def progress(message: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - STARTED), 60)
    print(f"[{minutes:2}:{seconds:02}] {message}", file=sys.stderr, flush=True)


def median_and_range(values: Sequence[float]) -> str:
    median = statistics.median(values)
    style = ",.0f" if median >= 20 else ".2f"
    return f"{median:{style}}" + (f" ({min(values):{style}}-{max(values):{style}})" if len(values) > 1 else "")


def print_table(header: Sequence[str], rows: Sequence[Sequence[str]]) -> None:
    if rows:
        for row in (header, ["---"] * len(header), *rows):
            print(f"| {' | '.join(row)} |")
        print(flush=True)


class Results:
    def __init__(self, options: Options, version: str) -> None:
        self.failures: list[str] = []
        self._path = options.json
        self._section = ""
        self._samples: dict[tuple[str, str, str], list[Sample]] = {}
        self._ratios: list[Ratio] = []
        self._facts: dict[str, dict[str, object]] = {}
        self._run = {
            "version": version,
            "date": time.strftime("%Y-%m-%d"),
            "kernel": platform.release(),
            "cores": len(os.sched_getaffinity(0)),
            "memory_mib": os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // 2**20,
            "options": {name: value for name, value in options._asdict().items() if name != "json"},
            "environment": {name: os.environ.get(name) for name in ("STATOR_MEMORY", "STATOR_JAVA_OPTS")},
        }
        self._path.parent.mkdir(parents=True, exist_ok=True)
        self._path.touch()  # fail now if the file is not writable

    @contextmanager
    def section(self, name: str) -> Iterator[None]:
        """Assigns the results that are added meanwhile to a section, then prints and saves them."""
        self._section = name
        progress(f"Section {name}")
        yield
        self._print_section()
        self._save()

    def add_sample(self, workload: str, system: str, sample: Sample) -> None:
        self._samples.setdefault((self._section, workload, system), []).append(sample)
        progress(f"{workload:36} {system:22} {sample.per_second:7,.0f}/s, {sample.errors} errors")
        if sample.errors:
            self.failures.append(f"{sample.errors} requests failed ({workload}, {system})")

    def samples(self, section: str, workload: str, system: str) -> list[Sample]:
        return self._samples.get((section, workload, system), [])

    def add_ratio(self, title: str, rounds: list[float], target: Target | None = None) -> None:
        self._ratios.append(Ratio(self._section, title, rounds, target))

    def add_fact(self, name: str, value: object) -> None:
        self._facts.setdefault(self._section, {})[name] = value

    def print_targets(self) -> None:
        rows = []
        for _, title, rounds, target in self._ratios:
            if target:
                verdict = "met" if target.is_met(statistics.median(rounds)) else "**missed**"
                rows.append([title, median_and_range(rounds), f"{target.bound} {target.value:g}", verdict])
        if rows:
            print("## Targets\n")
            print_table(["Ratio", "Median (range)", "Target", "Result"], rows)

    def _print_section(self) -> None:
        print(f"## {self._section}\n")
        rows = []
        for (section, workload, system), samples in self._samples.items():
            if section == self._section:
                columns = zip(*((s.per_second, s.cpu_us, s.generator_cpu_us, s.p50_ms, s.p99_ms) for s in samples))
                rows.append([workload, system, *map(median_and_range, columns), str(sum(s.errors for s in samples))])
        header = ["Workload", "System", "Requests/s", "Server CPU, us", "Generator CPU, us", "p50, ms", "p99, ms", "Errors"]
        print_table(header, rows)
        ratios = [[ratio.title, median_and_range(ratio.rounds)] for ratio in self._ratios if ratio.section == self._section]
        print_table(["Ratio within each round", "Median (range)"], ratios)
        print_table(["Fact", "Value"], [[name, str(value)] for name, value in self._facts.get(self._section, {}).items()])

    def _save(self) -> None:
        measurements = [
            {"section": section, "workload": workload, "system": system, "rounds": [s._asdict() for s in samples]}
            for (section, workload, system), samples in self._samples.items()
        ]
        ratios = [{**ratio._asdict(), "target": ratio.target and ratio.target._asdict()} for ratio in self._ratios]
        document = {"run": self._run, "measurements": measurements, "ratios": ratios, "facts": self._facts}
        self._path.write_text(json.dumps(document, indent=1) + "\n")
