"""The command line of deploy/bench/compare."""

import argparse
from pathlib import Path
from typing import NamedTuple

DEFAULT_JSON = Path(__file__).resolve().parents[2] / "target" / "compare.json"


class Options(NamedTuple):
    sections: list[str]
    rounds: int
    seconds: int
    keys: int
    warmup: int
    memory: str | None
    balancer: bool
    servers: bool
    round_trip_ms: int
    baseline: str | None
    data_percent: int
    json: Path

    def scaled(self, count: int) -> int:
        return count * self.data_percent // 100


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"expected a whole number above 0, not '{text}'")
    return int(text)


def parse_options(description: str, sections: list[str], groups: dict[str, list[str]]) -> Options:
    def section_list(text: str) -> list[str]:
        names = [name for each in text.split(",") for name in groups.get(each, [each])]
        for name in names:
            if name not in sections:
                raise argparse.ArgumentTypeError(f"unknown section '{name}'; choose from {', '.join([*groups, *sections])}")
        return names

    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("rounds", type=positive, nargs="?", default=3, help="number of rounds (default: 3)")
    add(
        "--only",
        dest="sections",
        type=section_list,
        action="extend",
        metavar="SECTION[,..]",
        help="sections to run (default: all)",
    )
    add("--seconds", type=positive, default=4, help="length of each measurement (default: 4)")
    add("--keys", type=positive, default=100_000, help="number of keys, except in the realistic sections (default: 100000)")
    add("--data-percent", type=positive, default=100, metavar="N", help="scales the data of the realistic sections (default: 100)")
    add(
        "--warmup",
        type=positive,
        default=60,
        help="seconds of warm-up for each Stator cluster, of which each realistic section takes a part; "
        "etcd and MongoDB have no JIT compiler and get a tenth (default: 60)",
    )
    add(
        "--memory",
        metavar="SIZE",
        help="memory of all Stator servers together, such as 3g; the sections partitions, fsync, idle and baseline always use small, "
        "and cold-writes, queue and space ignore it (default: STATOR_MEMORY, or auto)",
    )
    add(
        "--no-balancer",
        dest="balancer",
        action="store_false",
        help="turn the balancer off; does not affect the sections local, partitions, fsync, idle, baseline, cold-writes, queue and space",
    )
    add("--servers", action="store_true", help="run three `stator server` processes in the sections from get to restart and from etcd to sizes")
    add("--round-trip-ms", type=positive, default=2, metavar="MS", help="round trip between zones (default: 2)")
    add("--baseline", metavar="LAUNCHER", help="bin/stator of another build, which the realistic sections then also measure; the section baseline needs it")
    add(
        "--json",
        type=Path,
        default=DEFAULT_JSON,
        metavar="FILE",
        help="file for the results, rewritten after each section (default: deploy/target/compare.json)",
    )
    arguments = parser.parse_args()
    arguments.sections = arguments.sections or sections
    return Options(**vars(arguments))
