"""The results file: tables by name, each with the release, the command and the conditions that produced it."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from harness.method import Estimate, Measures, estimate, ratio
from harness.processes import BenchmarkError

Cell = str | float | Estimate


class Table(NamedTuple):
    name: str
    conditions: str  # sentences that say what was measured
    columns: Sequence[str]
    rows: Sequence[Sequence[Cell]]


class Result(NamedTuple):
    """A table as it is stored."""

    release: str
    command: str
    conditions: str
    columns: list[str]
    rows: list[list[str]]

    def markdown(self) -> str:
        lines = ["|" + "|".join(f" {cell} " if cell else " " for cell in row) + "|" for row in (self.columns, *self.rows)]
        lines.insert(1, "|---" * len(self.columns) + "|")
        return "\n".join([*lines, "", self.conditions, f"Release: {self.release}. Command: `{self.command}`."])


def format_cell(cell: Cell) -> str:
    """Shows three decimals of values below 2, which are often ratios, and at least three digits of larger ones."""
    if isinstance(cell, str):
        return cell
    if isinstance(cell, int):
        return f"{cell:,}"
    median, low, high = cell if isinstance(cell, Estimate) else (cell, cell, cell)
    whole = all(float(each).is_integer() for each in (median, low, high)) and median != 1
    style = f",.{0 if whole or median >= 100 else 1 if median >= 10 else 2 if median >= 2 else 3}f"
    return f"{median:{style}}" + (f" ({low:{style}} to {high:{style}})" if low != high else "")


def comparison_table(name: str, conditions: str, measures: Measures, pairs: Sequence[tuple[str, str]] = ()) -> Table:
    """Shows each system's median, and the ratios of the pairs: by default, of the first system to each other one.

    The system "control" is an unchanged copy of the one before it, and is shown only as its ratio to that one.
    A system that is measured alone gets the interval of its median instead.
    """
    systems = list(next(iter(measures.values())))
    first, *others = shown = [each for each in systems if each != "control"]
    pairs = [*(pairs or [(first, other) for other in others]), *([("control", shown[-1])] if "control" in systems else [])]
    rows: list[list[Cell]] = []
    for title, rounds in measures.items():
        medians: list[Cell] = [float(estimate(rounds[each]).median) if others else estimate(rounds[each]) for each in shown]
        ratios: list[Cell] = [ratio(rounds[a], rounds[b]) if all(rounds[b]) else "" for a, b in pairs]
        rows.append([title, *medians, *ratios])
    return Table(name, conditions, ["Measure", *map(capitalized, shown), *(capitalized(f"{a} / {b}") for a, b in pairs)], rows)


def capitalized(name: str) -> str:
    return name if name.startswith(("etcd", "dynalite", "pgvector")) else name[0].upper() + name[1:]


def read_results(path: Path) -> dict[str, Result]:
    try:
        return {name: Result(**fields) for name, fields in json.loads(path.read_text()).items()} if path.exists() else {}
    except (ValueError, TypeError, AttributeError) as error:
        raise BenchmarkError(f"{path} is not a results file ({error}). Repair it, or name another with --results.") from error


def write_results(path: Path, results: Mapping[str, Result]) -> None:
    """Writes each row on one line, so that a change is easy to review."""

    def encode(result: Result) -> str:
        fields = [f'  "{name}": {json.dumps(value, ensure_ascii=False)}' for name, value in result._asdict().items() if name != "rows"]
        rows = ",\n".join(f"   {json.dumps(row, ensure_ascii=False)}" for row in result.rows)
        return ",\n".join([*fields, f'  "rows": [\n{rows}\n  ]'])

    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("{\n" + ",\n".join(f' "{name}": {{\n{encode(results[name])}\n }}' for name in sorted(results)) + "\n}\n")
