"""The command line, and the workloads that it can select."""

import argparse
from collections.abc import Callable, Collection
from pathlib import Path
from typing import NamedTuple

from cluster import STATOR
from comparison.options import positive

# Arguments of `stator bench`. Workloads with the same table share its items.
ITEMS = "--table=Items --keys=50000 --size=1000"
FAMILIES = {
    "get": ITEMS,
    "select": ITEMS,
    "query": "--table=Collections --keys=50000 --size=100 --items=1000",
    "scan": "--table=Collections --keys=50000 --size=100 --rows=1000",
    "batch-get": ITEMS + " --items=100",
    "transact-get": ITEMS,
    "put": ITEMS,
    "update": ITEMS,
    "batch-put": ITEMS,
    "transact": "--table=Accounts --keys=200000 --partitions=3 --placement=any",
    "stream": "--table=Changes --keys=2000 --size=1000 --items=100",
    "vector": "--table=Vectors --keys=5000",
}
ROWS = ["scans", "batches", "backfill", "ttl", "burst", "zone", "secure", "peak"]
RETRIES = ["none", "sdk"]


class Options(NamedTuple):
    launcher: str
    baseline: str | None
    servers: bool
    only: list[str]
    families: list[str] | None
    retries: list[str]
    conns: int
    warmup: int
    seconds: int
    rounds: int
    backfill_items: int
    json: Path


def some_of(names: Collection[str]) -> Callable[[str], list[str]]:
    def parse(text: str) -> list[str]:
        chosen = list(names) if text == "all" else text.split(",")
        if not set(chosen) <= set(names):
            raise argparse.ArgumentTypeError(f"expected all, or some of {','.join(names)}")
        return chosen

    return parse


def parse_options(description: str) -> Options:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("launcher", nargs="?", default=STATOR, help="bin/stator of the servers (default: $STATOR, or this checkout)")
    add("--baseline", metavar="LAUNCHER", help="the build that the row peak compares with")
    add("--servers", action="store_true", help="run three `stator server` processes; --baseline keeps separate roles")
    add("--only", type=some_of(ROWS), default=ROWS, metavar="ROW,..", help="rows to measure (default: all)")
    add("--families", type=some_of(FAMILIES), metavar="NAME,..", help=f"all, or some of {', '.join(FAMILIES)} (default: depends on the row)")
    add("--retries", type=some_of(RETRIES), default=RETRIES, metavar="none,sdk", help="retry policies of bursts (default: both)")
    add("--conns", type=positive, default=4000, help="most connections in a burst (default: 4000)")
    add("--warmup", type=positive, default=15, help="seconds of warm-up for each workload, and twice that for a cluster (default: 15)")
    add("--seconds", type=positive, default=10, help="length of each burst and latency measurement (default: 10)")
    add("--rounds", type=positive, default=2, help="rounds of scans and batches; peak has twice as many (default: 2)")
    add("--backfill-items", type=positive, default=100_000, metavar="N", help="items to index (default: 100000)")
    add("--json", type=Path, default=Path("target/overload/results.json"), help="results; each burst's report goes beside it (default: %(default)s)")
    options = Options(**vars(parser.parse_args()))
    if options.only != ROWS and "peak" in options.only and not options.baseline:
        parser.error("the row peak needs --baseline")
    return options
