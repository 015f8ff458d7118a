"""CPU, rate and latency of requests; idle CPU and resident memory. Optionally against another build.

By default, it measures the main configuration: three secure `stator server` processes with fsync, 24 partitions, items
of 1 KB, and clients at all three servers. That takes about 15 minutes, or 30 with --baseline.

--one-server uses `stator local --single-node --in-memory` with the optimizing compiler instead. It has no replication or
fsync, so it shows the cost of HTTP and JSON best. These take about five minutes each:

  compare requests --one-server --no-secure --workloads get,put,query --warmup 60 --baseline DIR
  compare requests --one-server --workloads get,put,query --warmup 60 --baseline DIR

The control shows the noise. With --one-server it is a second process of the baseline, so it includes the differences
between two JVMs. Otherwise it is a second turn of the same processes, unless you set --separate-control.
"""

import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack

from harness import method, orders
from harness.builds import Build
from harness.load import Load
from harness.method import Measures, T, by_system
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
from harness.processes import progress
from harness.results import Table, comparison_table
from harness.stator import Stator

SECOND_TURN = "Stator again"


def add_options(parser: Parser) -> None:
    add = parser.add_argument
    add_baseline(parser)
    add_one_server(parser)
    add_workloads(parser, orders.WORKLOADS, "all")
    add("--separate-control", action="store_true", help="start another cluster as the control")
    add("--idle-seconds", type=positive, default=10, metavar="N", help="time for measuring idle CPU; half as much passes before it (default: %(default)s)")
    add_partitions(parser)
    add_servers(parser, warmup=300)
    add_rounds(parser, 60, 0.15, "length of a turn of reads; puts take 2 times as long, and indexed puts 6 times")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    configuration = cluster(options)
    workloads = [orders.WORKLOADS[name] for name in options.workloads]
    reference = list(builds)[-1]
    separate_control = options.separate_control or (options.one_server and len(builds) > 1)
    with ExitStack() as stack:
        systems: dict[str, Stator] = {}
        loads: dict[str, list[Load]] = {}
        for name, build in {**builds, **({"control": builds[reference]} if separate_control else {})}.items():
            systems[name] = stack.enter_context(Stator(build, configuration))
            orders.create_tables(systems[name], workloads, options.items)
            loads[name] = [stack.enter_context(workload.load(systems[name], options.items)) for workload in workloads]
        method.warm_up(list(loads.values()), options.warmup)
        cpu: Measures = {}
        speed: Measures = {}
        jit_shares = []
        for number, workload in enumerate(workloads):
            turns = with_control({name: each[number] for name, each in loads.items()})
            seconds = options.seconds * workload.round_factor
            samples = method.compare_loads(workload.title, turns, options.rounds, seconds, workload.table == orders.INDEXED_TABLE)
            samples.pop(SECOND_TURN, None)
            cpu[f"{workload.title}: median CPU, µs"] = by_system(samples, "cpu_us")
            cpu[f"{workload.title}: total CPU, µs"] = {name: [method.total_cpu_us(rounds)] for name, rounds in samples.items()}
            speed[f"{workload.title}: per second"] = by_system(samples, "per_second")
            speed[f"{workload.title}: p50, ms"] = by_system(samples, "p50_ms")
            jit_shares += [method.jit_share(rounds) for rounds in samples.values()]
        prefix = ("one-server" if options.one_server else "cluster") + "-open" * (not options.secure)
        setup = f"Measured on {configuration}, with {options.items:,} items of 1 KB in each table."
        control = f"The control is {'a second start' if separate_control else 'a second turn'} of the unchanged {reference}."
        rounds_text = f"{method.describe_rounds(options.rounds)} {control}"
        meaning = f"CPU is that of all servers for one request. The median leaves out JIT compilation, which took up to {max(jit_shares):.0%} of the total."
        yield comparison_table(f"{prefix}-cpu", f"{setup} {meaning} {rounds_text}", cpu)
        yield comparison_table(f"{prefix}-speed", f"{setup} Each client sends as fast as it can. {rounds_text}", speed)
        idle = measure_idle(systems, options.idle_seconds)
        yield comparison_table(f"{prefix}-idle", f"{setup} All servers together, after the load, without JIT compilation.", idle)


def with_control(loads: Mapping[str, T]) -> dict[str, T]:
    """Adds a second turn of the last system as the control, unless there is one. Another system then also gets two turns.

    Raft batches more only after it has measured a busy CPU, so a system that rests longer between its turns would lose.
    """
    if "control" in loads:
        return dict(loads)
    *others, reference = loads.values()
    return {**loads, "control": reference, **({SECOND_TURN: others[0]} if others else {})}


def measure_idle(systems: Mapping[str, Stator], seconds: int) -> Measures:
    """Reads all systems in the same period. It is one mean, because periodic work is rare."""
    progress("Measuring idle CPU")
    time.sleep(seconds / 2)
    started, before = time.monotonic(), {name: stator.cpu() for name, stator in systems.items()}
    time.sleep(seconds)
    elapsed = time.monotonic() - started
    return {
        "Idle CPU, cores": {name: [stator.cpu().since(before[name]).without_jit / elapsed] for name, stator in systems.items()},
        "Resident memory, MiB": {name: [stator.resident_mib()] for name, stator in systems.items()},
    }
