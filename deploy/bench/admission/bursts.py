"""The rows that measure goodput during overload, and recovery from it."""

import json
import os
import signal
from contextlib import ExitStack
from typing import Any

from comparison.results import Results, Target, progress

from admission.options import FAMILIES, Options
from admission.testbed import Testbed, table_of

BEFORE_SECONDS = 3
AFTER_SECONDS = 9
RECOVERY = Target("at most", 5)
GOODPUT = Target("at least", 0.8)


def burst(testbed: Testbed, options: Options, results: Results) -> None:
    measure_all(testbed, options, results, "burst", list(FAMILIES))


def secure(testbed: Testbed, options: Options, results: Results) -> None:
    measure_all(testbed, options, results, "secure", ["query", "put"])


def zone(testbed: Testbed, options: Options, results: Results) -> None:
    measure_all(testbed, options, results, "zone", ["query", "put"])


def measure_all(testbed: Testbed, options: Options, results: Results, row: str, families: list[str]) -> None:
    for family in options.families or families:
        for retries in options.retries:
            title = f"{row}, {family}, retries {retries}"
            try:
                record(title, measure(testbed, options, row, family, retries), results)
            except OSError as error:
                results.failures.append(f"{title}: {error}")


def measure(testbed: Testbed, options: Options, row: str, family: str, retries: str) -> Any:
    if row == "zone":
        testbed.prepare(family)
        testbed.warm_every_node(family)  # This can move leaders.
        testbed.await_quiet()
        testbed.avoid_leader(table_of(family))
    arguments = f"{testbed.prepare(family)} --burst --conns={options.conns} --burst-seconds={options.seconds}"
    arguments += f" --seconds={BEFORE_SECONDS + options.seconds + AFTER_SECONDS} --warmup={options.warmup if row == 'secure' else 2}"
    arguments += " --no-retries" if retries == "none" else ""
    arguments += " --base-load=0.8" if row == "zone" else ""
    testbed.await_quiet()
    lost_partition = testbed.partition_of(table_of(family)) if row == "zone" else None
    page = options.json.with_name(f"{options.json.stem}-{row}-{family}-{retries}.html")
    with testbed.start(arguments, f"--report={page}") as generator, ExitStack() as stack:
        if lost_partition:
            generator.await_progress("p50")
            leader = testbed.leader_pid(lost_partition)
            if testbed.is_addressed_server(leader):
                raise OSError("the table's leader has moved to the generator's server; run this row again")
            generator.await_progress("the burst begins")
            stack.callback(os.kill, leader, signal.SIGCONT)
            os.kill(leader, signal.SIGSTOP)  # Like a lost zone, and unlike a killed process, it closes no connection.
        report = generator.report()
    page.with_suffix(".json").write_text(json.dumps(report) + "\n")
    return report


def record(title: str, report: Any, results: Results) -> None:
    figures, cpu = report["burst"], report["cpuMicrosPerOperation"]
    recovery = figures["recoverySeconds"]
    results.add_ratio(f"Goodput / capacity: {title}", [figures["goodputToCapacity"]], GOODPUT)
    if recovery is None:
        results.add_ratio(f"Seconds watched without recovery: {title}", [AFTER_SECONDS], RECOVERY)
    else:
        results.add_ratio(f"Seconds to recover: {title}", [recovery], RECOVERY)
    details = (
        f"capacity {figures['capacityPerSecond']:,.0f}/s, sent {figures['sentToCapacity']:.1f} times that, "
        f"{report['throttledRequests']:,} throttled, {figures['timeouts']:,} timeouts, {figures['serverErrors']:,} 5xx, "
        f"{report['errors']:,} errors, generator {cpu['generator'] / (cpu['generator'] + cpu['servers']):.0%} of the CPU"
    )
    results.add_fact(title, details)
    progress(f"{title}: goodput {figures['goodputToCapacity']:.2f}, recovery {recovery}, {details}")
    if not report["passed"]:
        results.failures.append(f"{title}: " + ("not recovered" if recovery is None else "requests failed"))
