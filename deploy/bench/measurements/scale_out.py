"""The busiest server's CPU at one total rate of puts, on three servers and after more have joined.

One machine cannot show more throughput from more servers, so this measures how far each server's work falls. The servers
join under load, and the balancer moves replicas to them with its default settings. Takes about 15 minutes.
"""

import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager

from harness import method, orders
from harness.builds import Build
from harness.load import Load, Sample
from harness.options import (
    Options,
    Parser,
    add_partitions,
    add_rate,
    add_servers,
    cluster,
    seconds,
)
from harness.processes import BenchmarkError, progress
from harness.results import Table, comparison_table
from harness.stator import Stator

PUT = orders.WORKLOADS["put"]
CLIENTS_PER_SERVER = 180


def add_options(parser: Parser) -> None:
    add = parser.add_argument
    add("--servers", type=int, choices=[6, 9], default=6, help="servers in the end (default: %(default)s)")
    add("--seconds", type=seconds, default=30, help="length of each measurement, with and without load (default: %(default)s)")
    add("--quiet-seconds", type=seconds, default=130, help="the balancer has finished once it has run no job for this long (default: %(default)s)")
    add_rate(parser, 90, "puts")
    add_partitions(parser)
    add_servers(parser, warmup=60)


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    with Stator(builds["Stator"], cluster(options)._replace(balancer=True)) as stator:
        orders.create_tables(stator, [PUT], options.items)
        before = server_costs(options, stator)
        with offer_puts(options, stator) as loads:
            started = time.monotonic()
            stator.add_servers(options.servers - 3)
            starting = [load.report() for load in loads]
            progress(f"While the servers started, {describe_puts(starting)}")
            finished = await_balancer(stator, options.quiet_seconds)
            moving = [load.pause() for load in loads]
        after = server_costs(options, stator)
    conditions = (
        f"One run, which starts with {cluster(options)} and {options.items:,} items of 1 KB. All servers share one machine, so the table shows each server's work, and not more throughput. "
        f"Clients offer {options.rate} puts per second in total, in equal parts to all servers. CPU is the mean of {options.seconds:g} s, without JIT compilation. "
        f"The balancer's last job ended {finished - started:.0f} s after the new servers were started. Until {options.quiet_seconds:g} s after that, clients used the first three servers, "
        f"over {3 * CLIENTS_PER_SERVER} connections that were already open. While the new servers started on the same cores, {describe_puts(starting)}. "
        f"Once they were ready, and while replicas moved, {describe_puts(moving)}."
    )
    yield comparison_table("scale-out", conditions, method.by_measure({f"{options.servers} servers": [after], "3 servers": [before]}))


def describe_puts(samples: Sequence[Sample]) -> str:
    failed, skipped = sum(each.failed for each in samples), sum(each.skipped for each in samples)
    due = skipped + sum(each.started for each in samples)
    return f"the slowest of {due:,} puts took {max(each.longest_ms for each in samples):,.0f} ms, {failed:,} failed after 10 attempts and {skipped:,} were not sent"


@contextmanager
def offer_puts(options: Options, stator: Stator) -> Iterator[list[Load]]:
    """Starts a generator for each server. A single one would send a light load over a few connections, and so to only some of the servers."""
    with ExitStack() as stack:
        loads = [stack.enter_context(Load(stator.endpoint([server]), PUT.request, CLIENTS_PER_SERVER, options.items)) for server in range(len(stator.ports))]
        for load in loads:
            load.run(1)  # Opens every connection, so that TLS handshakes do not prolong a pause.
        for load in loads:
            load.start(options.rate / len(loads))
        time.sleep(options.seconds / 3)
        for load in loads:
            load.report()  # Discards the requests that waited for flushes and compilation after the full load.
        yield loads


def await_balancer(stator: Stator, quiet_seconds: float) -> float:
    """Waits until every server has a replica and no job has run for a while. Returns the time at which the last job ended."""
    jobs, changed = 0.0, time.monotonic()
    for _ in stator.poll("the balancer did not finish", seconds=3600, pause=3):
        current = stator.total("balancer_jobs_total")
        if current != jobs or stator.total("balancer_jobs_running"):
            jobs, changed = current, time.monotonic()
            progress(f"Replicas on each server: {replica_counts(stator)}")
        elif time.monotonic() - changed >= quiet_seconds and all(replica_counts(stator)):
            break
    return changed


def replica_counts(stator: Stator) -> list[int]:
    return [len(stator.metric(server, "raft_serving")) for server in range(len(stator.ports))]


def server_costs(options: Options, stator: Stator) -> method.Figures:
    def cores() -> list[float]:
        started, before = time.monotonic(), [process.cpu() for process in stator.processes]
        time.sleep(options.seconds)
        return [process.cpu().since(cpu).without_jit / (time.monotonic() - started) for process, cpu in zip(stator.processes, before, strict=True)]

    with PUT.load(stator, options.items) as load:
        method.warm_up([[load]], options.warmup)
    with offer_puts(options, stator) as loads:
        loaded = cores()
        samples = [each.pause() for each in loads]
    method.require_success(samples, f"puts on {len(loaded)} servers")
    if any(each.skipped for each in samples):
        raise BenchmarkError(f"{len(loaded)} servers did not serve {options.rate} puts per second; lower --rate")
    time.sleep(options.seconds / 10)
    idle = cores()
    above_idle = [a - b for a, b in zip(loaded, idle, strict=True)]
    return {
        "Puts served per second": sum(each.per_second for each in samples),
        "Most replicas on a server": max(replica_counts(stator)),
        "Busiest server, cores above idle": max(above_idle),
        "All servers, cores above idle": sum(above_idle),
        "All servers, idle cores": sum(idle),
    }
