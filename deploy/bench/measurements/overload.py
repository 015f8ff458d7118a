"""Goodput during bursts of three times capacity, and the recovery from them.

Each round measures the capacity with a few clients, offers half of it, then three times as much on up to 1,000 connections,
and then half again. An attempt times out after 2 s, and clients retry as the AWS SDKs do, but without a retry quota.
The first burst of each workload is reported separately: it runs code that is not compiled yet.
The connections are opened before it.
Uses the main configuration, and takes about 12 minutes. This compares two builds' web servers in about five:

  compare overload --one-server --no-secure --workloads query --warmup 30 --baseline DIR

The exit code is 1 if a server does not recover. The generator shares the cores, so read goodput beside the load that was sent.
"""

import time
from collections.abc import Generator, Iterator, Mapping
from contextlib import ExitStack
from functools import partial

from harness import method, orders
from harness.builds import Build
from harness.load import Load
from harness.options import (
    Options,
    Parser,
    add_baseline,
    add_one_server,
    add_partitions,
    add_rounds,
    add_servers,
    add_workloads,
    cluster,
    positive,
)
from harness.processes import BenchmarkError, progress
from harness.results import Table, comparison_table
from harness.stator import Stator

BASE_LOAD, BURST_LOAD = 0.5, 3
TIMEOUT_SECONDS = 2
RECOVERY_SECONDS_MAX = 60
RECOVERED_SHARE = 0.9


def add_options(parser: Parser) -> None:
    add_baseline(parser)
    add_one_server(parser)
    add_workloads(parser, orders.WORKLOADS, "query,put,get")
    parser.add_argument("--connections", type=positive, default=1000, metavar="N", help="the most unfinished operations (default: %(default)s)")
    parser.add_argument("--attempts", type=positive, default=10, metavar="N", help="attempts of each operation (default: %(default)s)")
    add_partitions(parser)
    add_servers(parser, warmup=180)
    add_rounds(parser, 4, 10, "length of a burst; the rounds follow a first burst")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    measures = method.repeat_scenario(builds, cluster(options), partial(rounds, options), 1 + options.rounds)
    setup = (
        f"Measured on {cluster(options)}, with items of 1 KB. Capacity is the rate of a few clients for {options.seconds / 3:.1f} s before each burst. "
        f"A burst offers {BURST_LOAD} times capacity for {options.seconds:g} s, but the generator sends less while {options.connections:,} operations are unfinished, or while it lacks CPU. Their connections are already open. "
        f"\"Sent\" counts the operations that it started, and \"attempts\" includes their retries. An operation has up to {options.attempts} attempts, which time out after {TIMEOUT_SECONDS} s, "
        f"and counts as goodput however long it took. Recovery is the time until the servers serve {BASE_LOAD:.0%} of capacity without throttling or errors."
    )
    for name, bursts, text in (("overload-first", slice(1), "The first burst of each workload."), ("overload", slice(1, None), method.describe_rounds(options.rounds))):
        yield comparison_table(name, f"{setup} {text}", {title: {system: each[bursts] for system, each in systems.items()} for title, systems in measures.items()})


def rounds(options: Options, stator: Stator) -> Generator[method.Figures, None, None]:
    workloads = [orders.WORKLOADS[name] for name in options.workloads]
    orders.create_tables(stator, workloads, options.items)
    with ExitStack() as stack:
        loads = {
            each.title: (
                stack.enter_context(each.load(stator, options.items)),
                stack.enter_context(Load(stator.endpoint(), each.request, options.connections, options.items, attempts=options.attempts, timeout_seconds=TIMEOUT_SECONDS, own_session=True)),
            )
            for each in workloads
        }
        method.warm_up([[steady for steady, _ in loads.values()]], options.warmup)
        while True:
            yield {f"{workload}: {title}": value for workload, pair in loads.items() for title, value in burst(stator.build.release, *pair, options.seconds).items()}


def burst(release: str, steady: Load, load: Load, seconds: float) -> method.Figures:
    sample = steady.run(seconds / 3)
    method.require_success([sample], "measuring the capacity")
    capacity = sample.per_second
    progress(f"Offering {BURST_LOAD} times the capacity of {capacity:,.0f} per second to {release}")
    load.run(seconds / 10)  # Opens every connection.
    load.run(seconds / 5, BASE_LOAD * capacity)
    load.start(BURST_LOAD * capacity)
    time.sleep(seconds)
    during = load.report()
    load.start(BASE_LOAD * capacity)
    recovery_seconds = await_recovery(load, BASE_LOAD * capacity)
    load.pause()
    return {
        "capacity per second": capacity,
        "sent / capacity": during.started / during.seconds / capacity,
        "attempts / capacity": (during.succeeded + during.throttled + during.timeouts + during.faults) / during.seconds / capacity,
        "goodput / capacity": during.per_second / capacity,
        "p99 of the successful operations, ms": during.p99_ms,
        "recovery, s": recovery_seconds,
        "attempts throttled": during.throttled,
        "attempts timed out": during.timeouts,
        "attempts with an error or a lost connection": during.faults,
    }


def await_recovery(load: Load, rate: float) -> float:
    """Returns the seconds before the first one in which the servers keep up, and no attempt is throttled or fails."""
    elapsed = 0.0
    while elapsed < RECOVERY_SECONDS_MAX:
        time.sleep(1)
        sample = load.report()
        if sample.per_second >= RECOVERED_SHARE * rate and not (sample.throttled or sample.timeouts or sample.faults):
            return round(elapsed)
        elapsed += sample.seconds
        progress(f"Recovering: {sample.succeeded} served, {sample.throttled} throttled, {sample.timeouts} timed out, {sample.faults} errors; the generator used {sample.generator_cpu / sample.seconds:.1f} cores")
    raise BenchmarkError(f"the servers did not recover from a burst within {RECOVERY_SECONDS_MAX} s")
