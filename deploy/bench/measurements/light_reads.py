"""Raft fsyncs, CPU and latency of strong reads at a low rate, without any write.

Uses the main configuration. Takes about 5 minutes.
"""

from collections.abc import Generator, Iterator, Mapping
from functools import partial

from harness import method, orders
from harness.builds import Build
from harness.options import (
    Options,
    Parser,
    add_baseline,
    add_partitions,
    add_rate,
    add_rounds,
    add_servers,
    cluster,
)
from harness.results import Table, comparison_table
from harness.stator import Stator

GET = orders.WORKLOADS["get"]
FSYNCS = "raft_fsync_seconds_count"


def add_options(parser: Parser) -> None:
    add_baseline(parser)
    add_rate(parser, 300, "GetItems")
    add_partitions(parser)
    add_servers(parser, warmup=120)
    add_rounds(parser, 10, 5)


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    measures = method.repeat_scenario(builds, cluster(options), partial(rounds, options), options.rounds)
    conditions = f"Measured on {cluster(options)}, at {options.rate} strongly consistent GetItems per second. {method.describe_rounds(options.rounds)}"
    yield comparison_table("light-reads", conditions, measures)


def rounds(options: Options, stator: Stator) -> Generator[method.Figures, None, None]:
    orders.create_tables(stator, [GET], options.items)
    with GET.load(stator, options.items) as load:
        method.warm_up([[load]], options.warmup)
        while True:
            load.run(1, options.rate)
            before = stator.total(FSYNCS)
            sample = load.run(options.seconds, options.rate)
            method.require_success([sample], GET.title)
            yield {
                "Raft fsyncs for each read": (stator.total(FSYNCS) - before) / sample.succeeded,
                "Reads served per second": sample.per_second,
                "Cores, without JIT compilation": sample.cpu.without_jit / sample.seconds,
                "p50, ms": sample.p50_ms,
                "p99, ms": sample.p99_ms,
            }
