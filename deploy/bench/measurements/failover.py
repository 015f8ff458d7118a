"""The slowest put and strong read when a server is killed, frozen or shut down.

Uses the main configuration. The fault affects the server that leads the most partitions, and the clients use the other two,
with retries. A frozen server, like a lost zone, closes no connection. Takes about 10 minutes.
"""

import signal
import time
from collections.abc import Generator, Iterator, Mapping
from functools import partial

from harness import method, orders
from harness.builds import Build
from harness.load import Load
from harness.options import (
    Options,
    Parser,
    add_baseline,
    add_partitions,
    add_rate,
    add_rounds,
    add_servers,
    cluster,
    some_of,
)
from harness.processes import BenchmarkError, progress
from harness.results import Table, comparison_table
from harness.stator import Stator

FAULTS = {"killed": signal.SIGKILL, "frozen": signal.SIGSTOP, "shut-down": signal.SIGTERM}
PUT, GET = orders.WORKLOADS["put"], orders.WORKLOADS["get"]
CLIENTS = 400
SHUTDOWN_SECONDS = 60
FAILED = "requests that failed or were not sent"


def add_options(parser: Parser) -> None:
    add_baseline(parser)
    parser.add_argument("--faults", type=some_of(FAULTS), default="all", metavar="NAME,..", help=f"some of {', '.join(FAULTS)} (default: all)")
    add_rate(parser, 100, "puts, and as many reads,")
    add_partitions(parser)
    add_servers(parser, warmup=20)
    add_rounds(parser, 3, 6, "length of the load before each fault, and during it")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    measures = method.repeat_scenario(builds, cluster(options), partial(rounds, options), options.rounds)
    conditions = (
        f"Measured on {cluster(options)}, and an election timeout of 1 s. The fault affects the server that leads the most partitions. "
        f"Clients use only the other two servers, over {2 * CLIENTS} connections that are already open. They offer {options.rate} puts and {options.rate} strong reads per second, "
        f"for {options.seconds:g} s before the fault and as long after it, or until a shutdown has ended. "
        f"A request's time includes up to 10 attempts. {method.describe_rounds(options.rounds)}"
    )
    for title, systems in measures.items():
        if title.endswith(FAILED) and any(systems["Stator"]):
            conditions += f" {title}, in all of Stator's rounds: {sum(systems['Stator']):,.0f}."
    yield comparison_table("failover", conditions, measures)


def rounds(options: Options, stator: Stator) -> Generator[method.Figures, None, None]:
    orders.create_tables(stator, [PUT, GET], options.items)
    while True:
        yield {f"{fault.capitalize().replace('-', ' ')}: {title}": value for fault in options.faults for title, value in fail_server(options, stator, fault).items()}


def fail_server(options: Options, stator: Stator, fault: str) -> method.Figures:
    with PUT.load(stator, options.items) as puts, GET.load(stator, options.items) as gets:
        method.warm_up([[puts, gets]], options.warmup)
    server = stator.leader()
    process, others = stator.processes[server], stator.endpoint([each for each in range(3) if each != server])
    with Load(others, PUT.request, CLIENTS, options.items) as puts, Load(others, GET.request, CLIENTS, options.items) as gets:
        for load in (puts, gets):
            load.run(1)  # Opens every connection, so that TLS handshakes do not prolong the failover.
        for load in (puts, gets):
            load.start(options.rate)
        time.sleep(options.seconds)
        for load in (puts, gets):
            load.report()  # Discards the requests that waited for flushes and compilation after the full load.
        time.sleep(options.seconds)
        before = max(puts.report().longest_ms, gets.report().longest_ms)
        led = sum(stator.metric(server, "raft_serving").values())
        for load in (puts, gets):
            load.report()  # Discards the requests that competed with reading the metrics.
        progress(f"Sending {FAULTS[fault].name} to server {server}")
        process.send_signal(FAULTS[fault])
        time.sleep(options.seconds)
        if fault != "frozen":
            process.stop(FAULTS[fault], SHUTDOWN_SECONDS)  # The load continues, because a shutdown can transfer leaders for longer.
        put, get = puts.pause(), gets.pause()
    if not put.succeeded or not get.succeeded:
        raise BenchmarkError(f"no request succeeded while a server was {fault}")
    if fault == "frozen":
        process.send_signal(signal.SIGCONT)
    else:
        process.start()
    stator.await_ready()
    return {
        "partitions that the server led": led,
        "slowest request before the fault, ms": before,
        "slowest put, ms": put.longest_ms,
        "slowest read, ms": get.longest_ms,
        "attempts that failed or were throttled": sum(each.faults + each.timeouts + each.throttled for each in (put, get)),
        FAILED: sum(each.failed + each.skipped for each in (put, get)),
    }
