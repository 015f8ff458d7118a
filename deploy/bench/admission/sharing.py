"""The rows that measure how requests and background work affect each other, and peak throughput."""

import time
from typing import Any

from comparison.results import Results, Sample, Target
from systems import poll

from admission.options import Options
from admission.testbed import Testbed, start_testbed, table_of

UNTIL_STOPPED = "--seconds=1000 --stop-on-input"


def sample(results: Results, workload: str, condition: str, report: Any) -> Sample:
    if not report["operations"]:
        raise OSError(f"no request succeeded ({workload}, {condition})")
    cpu, latency = report["cpuMicrosPerOperation"], report["latencyMicros"]
    p50_ms, p99_ms = latency["p50"] / 1e3, latency["p99"] / 1e3
    result = Sample(report["operationsPerSecond"], {"all": cpu["servers"]}, cpu["generator"], p50_ms, p99_ms, report["errors"])
    results.add_sample(workload, condition, result)
    return result


def light_load(testbed: Testbed, options: Options, workload: str, busy_table: str) -> str:
    """Returns the arguments for 100 requests per second to a new table in the busy table's partition."""
    testbed.prepare(workload)
    testbed.await_quiet()
    table = f"--table={testbed.create_neighbour(busy_table)} --keys=1000"
    testbed.run(f"get {table} --warmup=0 --seconds=0.1")
    # Single requests run other code than batches of them, and its compilation would raise the idle p99.
    testbed.run(f"{workload} {table} --loaded --conns=2 --warmup=0 --seconds={options.warmup}")
    testbed.await_quiet()
    return f"{workload} {table} --loaded --rate=100 --conns=128 --warmup=2"


def beside(testbed: Testbed, options: Options, results: Results, light: str, bulk: str) -> float:
    """Returns the light load's p99 beside 16 clients of the bulk load, relative to its p99 alone."""
    name = light.split()[0]
    light += f" --seconds={options.seconds}"
    testbed.await_quiet()
    alone = sample(results, name, "alone", testbed.run(light))
    with testbed.start(f"{bulk} --conns=16 --warmup=0 {UNTIL_STOPPED}") as generator:
        generator.await_progress("p50")
        busy = sample(results, name, "together", testbed.run(light))
        sample(results, bulk.split()[0], "together", generator.report())
    return busy.p99_ms / alone.p99_ms


def scans(testbed: Testbed, options: Options, results: Results) -> None:
    bulk = testbed.prepare("scan")
    light = light_load(testbed, options, "get", table_of("scan"))
    rounds = [beside(testbed, options, results, light, bulk) for _ in range(options.rounds)]
    results.add_ratio("GetItem p99 beside 16 Scans / idle", rounds, Target("at most", 5))


def batches(testbed: Testbed, options: Options, results: Results) -> None:
    testbed.prepare("batch-put")
    table = testbed.create_table()
    light = light_load(testbed, options, "put", table)
    bulk = f"batch-put --table={table} --keys=2000 --size=20000"
    rounds = [beside(testbed, options, results, light, bulk) for _ in range(options.rounds)]
    results.add_ratio("Put p99 beside 16 large batch writers / idle", rounds, Target("at most", 5))
    testbed.call("DeleteTable", TableName=table)


def backfill(testbed: Testbed, options: Options, results: Results) -> None:
    table = testbed.create_table()
    testbed.run(f"get --table={table} --keys={options.backfill_items} --size=1000 --conns=256 --warmup=0 --seconds=0.1")
    light = light_load(testbed, options, "put", table)
    alone = sample(results, "put", "alone", testbed.run(f"{light} --seconds={options.seconds}"))
    index = {"IndexName": "copy", "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}], "Projection": {"ProjectionType": "ALL"}}
    attributes = testbed.describe(table)["AttributeDefinitions"]
    with testbed.start(f"{light} {UNTIL_STOPPED}") as generator:
        generator.await_progress("   2 s ")
        began = time.monotonic()
        testbed.call("UpdateTable", TableName=table, AttributeDefinitions=attributes, GlobalSecondaryIndexUpdates=[{"Create": index}])
        for _ in poll("the backfill did not finish", seconds=900, pause=0.5):
            if testbed.describe(table)["GlobalSecondaryIndexes"][0]["IndexStatus"] == "ACTIVE":
                break
        results.add_fact("Items indexed per second", round(options.backfill_items / (time.monotonic() - began)))
        busy = sample(results, "put", "during the backfill", generator.report())
    results.add_ratio("Put p99 during a GSI backfill / idle", [busy.p99_ms / alone.p99_ms], Target("at most", 3))
    testbed.call("DeleteTable", TableName=table)


def ttl(testbed: Testbed, options: Options, results: Results) -> None:
    """Compares two rates after a warm-up, so that a constant delay does not count as falling behind."""
    testbed.prepare("put")
    table = testbed.create_table()
    testbed.call("UpdateTimeToLive", TableName=table, TimeToLiveSpecification={"Enabled": True, "AttributeName": "ttl"})
    puts = f"put --table={table} --keys=200000000 --conns=256"
    testbed.await_quiet()
    capacity = sample(results, "put", "capacity", testbed.run(f"{puts} --warmup=2 --seconds=4")).per_second

    def expired() -> float:
        return sum(testbed.processes.metric("partition_items_expired_total").values()) / 3  # Each replica counts.

    with testbed.start(f"{puts} --expired --seed=1000 --rate={capacity / 2} --warmup={options.seconds} --seconds={2 * options.seconds}") as generator:
        generator.await_progress(f"{options.seconds:4} s ")
        before, began = expired(), time.monotonic()
        time.sleep(2 * options.seconds)
        per_second = (expired() - before) / (time.monotonic() - began)
        due = sample(results, "put", "expiring", generator.report()).per_second
    results.add_ratio("Items expired / items due (1 within measuring error)", [per_second / due], Target("at least", 0.95))
    results.add_ratio("Puts beside TTL / half of capacity", [due / (capacity / 2)], Target("at least", 0.95))
    testbed.call("DeleteTable", TableName=table)


def peak(testbed: Testbed, options: Options, results: Results) -> None:
    """Measures two new clusters in alternating order. One idles while the other is measured."""
    assert options.baseline
    with start_testbed(options.baseline, options.warmup) as baseline:
        builds = {"this": testbed, "baseline": baseline}
        for family in options.families or ["put", "get", "query"]:
            baseline.prepare(family)
            connections = 32 if family in ("query", "scan", "batch-get", "batch-put") else 256
            arguments = f"{testbed.prepare(family)} --conns={connections} --warmup=1 --seconds=3"
            rounds = []
            for turn in range(2 * options.rounds):
                rates = {}
                for name in sorted(builds, reverse=turn % 2 == 1):
                    for each in builds.values():
                        each.await_quiet()
                    rates[name] = sample(results, family, name, builds[name].run(arguments)).per_second
                rounds.append(rates["this"] / rates["baseline"])
            results.add_ratio(f"Peak throughput / baseline: {family}", rounds, Target("at least", 0.95))
