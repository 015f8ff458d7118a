"""Latency of Queries at a server that has just become ready in a rolling restart.

Uses the main configuration. Each round warms the cluster up, measures one server, restarts it with SIGTERM, and measures it
again as soon as /ready succeeds. Takes about 15 minutes.

The generator opens another connection whenever all are waiting. With many, their TLS handshakes can overload a small machine.
--connections 50 limits them as the Java SDK's default pool does; a Query is then not sent while all are in use.
"""

import itertools
import signal
import time
from collections.abc import Generator, Iterator, Mapping
from functools import partial

from harness import method, orders
from harness.builds import Build
from harness.load import Load, Sample
from harness.options import (
    Options,
    Parser,
    add_baseline,
    add_partitions,
    add_rate,
    add_rounds,
    add_servers,
    cluster,
    positive,
)
from harness.processes import progress
from harness.results import Table, comparison_table
from harness.stator import Stator

QUERY = orders.WORKLOADS["query"]
CONNECTIONS = 500
SHUTDOWN_SECONDS = 60


def add_options(parser: Parser) -> None:
    add_baseline(parser)
    add_rate(parser, 300, "Queries")
    parser.add_argument("--connections", type=positive, default=CONNECTIONS, metavar="N", help="the most connections to the server (default: %(default)s)")
    add_partitions(parser)
    add_servers(parser, warmup=180)
    add_rounds(parser, 3, 5, "length of the load before and after each restart")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    measures = method.repeat_scenario(builds, cluster(options), partial(rounds, options), options.rounds)
    load = f"The restarted server is offered {options.rate} Queries of 100 items per second for {options.seconds:g} s, without retries."
    name = "restart" if options.connections == CONNECTIONS else f"restart-{options.connections}-connections"
    yield comparison_table(name, f"Measured on {cluster(options)}. {load} {method.describe_rounds(options.rounds)}", measures)


def rounds(options: Options, stator: Stator) -> Generator[method.Figures, None, None]:
    def query(server: int) -> Sample:
        with Load(stator.endpoint([server]), QUERY.request, options.connections, options.items, attempts=1) as load:
            return load.run(options.seconds, options.rate)

    orders.create_tables(stator, [QUERY], options.items)
    for server in itertools.cycle(range(3)):
        with QUERY.load(stator, options.items) as warming:
            method.warm_up([[warming]], options.warmup)
        steady = query(server)
        method.require_success([steady], "before the restart")
        progress(f"Restarting server {server}")
        stator.processes[server].stop(signal.SIGTERM, SHUTDOWN_SECONDS)
        started = time.monotonic()
        stator.processes[server].start()
        stator.await_ready()
        ready_seconds = time.monotonic() - started
        first = query(server)
        yield {
            "Start until ready, s": ready_seconds,
            "p50 before the restart, ms": steady.p50_ms,
            "p50 after it, ms": first.p50_ms,
            "p50 after / before": first.p50_ms / steady.p50_ms,
            "p99 after it, ms": first.p99_ms,
            "Queries served": first.succeeded,
            "Queries throttled": first.throttled,
            "Queries failed, or not sent because no client was free": first.failed - first.throttled + first.skipped,
        }
