"""The sections that measure the disk reads, disk writes and disk space of a single node."""

import re
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path

from comparison.io_faults import SLOW_READ, build_io_faults
from comparison.load import alternating, ratios
from comparison.options import Options
from comparison.results import Results, Sample, Target, progress
from systems import poll, stator_request

from realistic import dynamodb
from realistic.builds import THIS, launchers, start_single_node
from realistic.generator import KEY, NEXT_KEY, RANDOM_HEX, Step, System

COLD_TARGET = Target("at least", 0.7)
QUEUE_TARGET = Target("at most", 30)
SPACE_TARGET = Target("at least", 0.9)
COLD_CLIENTS, OVERWRITES = 64, 3_000
EVICTING_ITEMS = 19_000  # written last, so that no item that is overwritten is still in memory
MESSAGES, MESSAGE_BYTES = 96_000, 115  # enough messages for several compactions
SPACE_SECONDS = 60
LARGE_TABLE = "Large"


def settled_sst_writes(system: System) -> int:
    """Returns the bytes that flushes and compactions have written, once they have ended."""
    before = -1
    for _ in poll("the compactions did not end", seconds=300, pause=1.5):
        counters = "".join(system.processes.thread_files("rocksdb:", "io").values())
        written = sum(map(int, re.findall(r"wchar: (\d+)", counters)))
        if written == before:
            break
        before = written
    return written


def load_large_table(system: System, count: int, value: str) -> int:
    """Returns the SST bytes written."""
    progress(f"Loading {count * len(value) // 10**6} MB ({system.name})")
    dynamodb.create_table(system, LARGE_TABLE, ["pk"])
    dynamodb.fill(system, LARGE_TABLE, count, pk=NEXT_KEY, v=value)
    return settled_sst_writes(system)


def cold_writes(options: Options, results: Results) -> None:
    """Each measurement overwrites items that have not been read or written since the table was loaded."""
    count, overwrite = options.scaled(OVERWRITES), dynamodb.put(LARGE_TABLE, pk=NEXT_KEY, v=RANDOM_HEX)
    with build_io_faults() as faults, ExitStack() as stack:
        samples: dict[tuple[System, int], list[Sample]] = {}
        next_keys = {}
        for name, launcher in launchers(options).items():
            system, _ = stack.enter_context(start_single_node(name, launcher, "--memory=600m", **faults.environment))
            load_large_table(system, (2 * options.rounds + 1) * count + options.scaled(EVICTING_ITEMS), "x" * 8000)
            progress(f"Warming up ({name})")
            dynamodb.create_table(system, "Warmup", ["pk"])
            system.run_for(max(1, options.warmup // 6), dynamodb.put("Warmup", pk=NEXT_KEY, v=RANDOM_HEX), COLD_CLIENTS, keys=1)
            system.run_times(count, [overwrite], COLD_CLIENTS)
            samples[system, 0], samples[system, 1], next_keys[system] = [], [], count
        for system, millis in alternating(list(samples), options.rounds):
            faults.set_delay(SLOW_READ, millis)
            samples[system, millis].append(system.run_times(count, [overwrite], COLD_CLIENTS, next_keys[system]))
            next_keys[system] += count
            results.add_sample(f"Overwrites, disk reads + {millis} ms", system.name, samples[system, millis][-1])
            if millis:
                results.add_fact(f"Disk reads per overwrite in the last round ({system.name})", round(faults.delayed_calls() / count, 2))
    for system in next_keys:
        title = f"Overwrites of uncached items, disk reads + 1 ms / no delay ({system.name})"
        results.add_ratio(title, ratios("per_second", samples[system, 1], samples[system, 0]), COLD_TARGET if system.name == THIS else None)


def queue_writes(options: Options, results: Results) -> None:
    """Each client puts a message, queries the oldest one and deletes its own. The queue shares its partition with an idle table."""
    messages = options.scaled(MESSAGES)
    steps = [
        dynamodb.put("Queue", pk="orders", sk=NEXT_KEY, v=RANDOM_HEX * 12),
        Step(dynamodb.query("Queue", "orders", limit=1), b'"v":'),
        Step(dynamodb.request("DeleteItem", TableName="Queue", Key=dynamodb.item({"pk": "orders", "sk": KEY})), b"{}"),
    ]
    for name, launcher in launchers(options).items():
        with start_single_node(name, launcher) as (system, _):
            before = load_large_table(system, options.scaled(10_000), RANDOM_HEX * 2500)
            dynamodb.create_table(system, "Queue", ["pk", "sk"])
            progress(f"Sending {messages:,} messages ({name})")
            results.add_sample("Put, Query and delete", name, system.run_times(messages, steps, clients=16))
            ratio = (settled_sst_writes(system) - before) / (messages * MESSAGE_BYTES)
            results.add_ratio(f"SST bytes written / payload of a queue ({name})", [ratio], QUEUE_TARGET if name == THIS else None)


def disk_bytes(directory: Path, pattern: str) -> int:
    total = 0
    for path in directory.rglob(pattern):
        with suppress(FileNotFoundError):
            total += path.stat().st_blocks * 512
    return total


def space_after_delete(options: Options, results: Results) -> None:
    """The wait ends early when less than 1% of the SST bytes remain."""
    for name, launcher in launchers(options).items():
        with start_single_node(name, launcher) as (system, data):
            load_large_table(system, options.scaled(4_000), RANDOM_HEX * 6250)
            before, all_before = disk_bytes(data, "*.sst"), disk_bytes(data, "*")
            if before < 10**6:
                raise OSError("the table is too small to be written to SST files. Raise --data-percent.")
            progress(f"Deleting the table and waiting up to {SPACE_SECONDS} s ({name})")
            stator_request("DeleteTable", TableName=LARGE_TABLE).send(system.address)
            deleted = time.monotonic()
            while (left := disk_bytes(data, "*.sst") / before) >= 0.01 and time.monotonic() - deleted < SPACE_SECONDS:
                time.sleep(0.5)
            title = f"SST bytes returned within {SPACE_SECONDS} s of DeleteTable ({name})"
            results.add_ratio(title, [1 - left], SPACE_TARGET if name == THIS else None)
            results.add_fact(f"Seconds waited ({name})", round(time.monotonic() - deleted))
            results.add_fact(f"MB before and after, with Raft logs ({name})", [all_before // 10**6, disk_bytes(data, "*") // 10**6])


SECTIONS: dict[str, Callable[[Options, Results], None]] = {"cold-writes": cold_writes, "queue": queue_writes, "space": space_after_delete}
