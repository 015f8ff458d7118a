"""The options that several measurements share."""

import argparse
from collections.abc import Callable, Collection
from pathlib import Path

from harness.builds import CHECKOUT, Build, find_build, with_aot_cache
from harness.processes import BenchmarkError
from harness.stator import Configuration

Parser = argparse.ArgumentParser
Options = argparse.Namespace


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def seconds(text: str) -> float:
    if not 0 < float(text) <= 86_400:
        raise argparse.ArgumentTypeError("must be more than 0, and at most a day")
    return float(text)


def thousands(text: str) -> int:
    if positive(text) % 1000:
        raise argparse.ArgumentTypeError("must be a multiple of 1000")
    return int(text)


def some_of(names: Collection[str]) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        chosen = list(names) if text == "all" else text.split(",")
        if not set(chosen) <= set(names):
            raise argparse.ArgumentTypeError(f"expected all, or some of {','.join(names)}")
        return list(dict.fromkeys(chosen))

    return parse


def add_common(parser: Parser) -> None:
    add = parser.add_argument
    add("--build", type=Path, default=CHECKOUT, metavar="DIR", help="the checkout or installation to measure (default: this checkout)")
    add("--no-training", action="store_true", help="do not train an AOT cache for a build that has none")
    add_results(parser)


def add_results(parser: Parser) -> None:
    parser.add_argument("--results", type=Path, default=CHECKOUT / "deploy/target/results.json", metavar="FILE", help="the file that collects the tables of your runs (default: deploy/target/results.json)")


def add_baseline(parser: Parser) -> None:
    parser.add_argument("--baseline", type=Path, metavar="DIR", help="another checkout or installation to compare with")


def add_servers(parser: Parser, warmup: int | None, secure: bool | None = True, items: int = 10_000) -> None:
    """The arguments are defaults. None leaves the option out."""
    add = parser.add_argument
    if secure is not None:
        description = f"use TLS, signatures, policies and encryption at rest (default: {'yes' if secure else 'no'})"
        add("--secure", action=argparse.BooleanOptionalAction, default=secure, help=description)
    add("--memory", default="2g", metavar="SIZE", help="memory of each Stator server (default: %(default)s)")
    add("--items", type=thousands, default=items, metavar="N", help="items in each table (default: %(default)s)")
    if warmup is not None:
        add("--warmup", type=seconds, default=warmup, metavar="SECONDS", help="the most warm-up for each system; it ends when compilation takes under 3%% of the CPU (default: %(default)s)")


def add_rounds(parser: Parser, rounds: int, length: float, meaning: str = "length of each system's turn in a round") -> None:
    parser.add_argument("--rounds", type=positive, default=rounds, metavar="N", help="four times as many halve an interval (default: %(default)s)")
    parser.add_argument("--seconds", type=seconds, default=length, help=f"{meaning} (default: %(default)s)")


def add_partitions(parser: Parser) -> None:
    parser.add_argument("--partitions", type=positive, default=24, metavar="N", help="partitions of a cluster (default: %(default)s)")


def add_one_server(parser: Parser) -> None:
    parser.add_argument("--one-server", action="store_true", help="measure one process without replication or fsync")


def add_workloads(parser: Parser, names: Collection[str], default: str) -> None:
    parser.add_argument("--workloads", type=some_of(names), default=default, metavar="NAME,..", help=f"all, or some of {', '.join(names)} (default: {default})")


def add_rate(parser: Parser, default: int, requests: str) -> None:
    parser.add_argument("--rate", type=positive, default=default, metavar="N", help=f"{requests} per second (default: {default})")


def cluster(options: Options) -> Configuration:
    """Returns the main configuration, with the changes that the options ask for."""
    return Configuration(1 if getattr(options, "one_server", False) else 3, options.partitions, options.secure, options.memory)


def prepare_builds(options: Options) -> dict[str, Build]:
    """Returns the builds by the names that the tables use."""
    builds = {"Stator": find_build(options.build)}
    if getattr(options, "baseline", None):
        builds["baseline"] = find_build(options.baseline)
    if not options.no_training:
        return {name: with_aot_cache(build) for name, build in builds.items()}
    if len({build.has_aot_cache for build in builds.values()}) > 1:
        raise BenchmarkError("only one of the builds has an AOT cache. Leave out --no-training.")
    return builds
