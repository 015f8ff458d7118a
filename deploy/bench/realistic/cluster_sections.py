"""The sections that send orders to clusters: CPU per request, and throughput after a restart."""

import statistics
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack
from functools import cached_property, partial

from comparison.load import alternating, ratios
from comparison.options import Options
from comparison.results import Results, Sample, Target, median_and_range, progress
from comparison.shared_clusters import STARTUP_SECONDS

from realistic import mongodb, orders
from realistic.builds import BASELINE, THIS, Cluster, launchers
from realistic.generator import Step, System
from realistic.orders import INDEXED_PUT, PUT, Operation

INDEXED_TARGET = Target("at most", 2.2)
RESTART_TARGET = Target("at least", 0.5)


class Testbed:
    """Starts and loads each system on first use. The sections share them until the stack is closed."""

    def __init__(self, options: Options, results: Results, stack: ExitStack) -> None:
        self.options = options
        self.results = results
        self.keys = max(orders.SCAN_ITEMS, options.scaled(orders.COUNT))
        self._stack = stack
        self._warm_seconds: Counter[tuple[str, Step]] = Counter()

    @cached_property
    def clusters(self) -> list[Cluster]:
        clusters = [Cluster(name, launcher, self.options, self._stack) for name, launcher in launchers(self.options).items()]
        for cluster in clusters:
            progress(f"Loading {self.keys:,} orders ({cluster.name})")
            orders.load_table(cluster.system, self.keys)
        return clusters

    @cached_property
    def replica_set(self) -> System:
        progress(f"Starting MongoDB and loading {self.keys:,} orders")
        self.results.add_fact("MongoDB version", mongodb.version())
        system = self._stack.enter_context(mongodb.start_replica_set())
        orders.load_mongodb(system, self.keys)
        return system

    def warm_up(self, system: System, step: Step, clients: int, share: float) -> None:
        """Runs a load for a share of --warmup, including the warm-up of earlier sections."""
        seconds = max(1, round(share * self.options.warmup)) - self._warm_seconds[system.name, step]
        if seconds > 0:
            progress(f"Warming up for {seconds} s ({system.name})")
            system.run_for(seconds, step, clients, self.keys)
            self._warm_seconds[system.name, step] += seconds

    def alternate(self, operation: Operation, loads: dict[str, tuple[System, Step]]) -> dict[str, list[Sample]]:
        samples: dict[str, list[Sample]] = {name: [] for name in loads}
        for name, (system, step) in alternating(list(loads.items()), self.options.rounds):
            samples[name].append(system.run_for(self.options.seconds, step, operation.clients, self.keys))
            self.results.add_sample(f"{operation.title}, {operation.clients} clients", name, samples[name][-1])
        for name, rounds in samples.items():
            self.results.add_fact(f"Server CPU without JIT, us ({name})", median_and_range([each.cpu_without_jit_us for each in rounds]))
        return samples

    def add_ratios(self, title: str, samples: dict[str, list[Sample]], first: str, second: str, target: Target | None = None) -> None:
        """Does nothing if one of the two was not measured."""
        if first in samples and second in samples:
            pair, title = (samples[first], samples[second]), f"{title}, {first} / {second}"
            self.results.add_ratio(f"{title}, CPU without JIT", ratios("cpu_without_jit_us", *pair), target)
            self.results.add_ratio(f"{title}, CPU with JIT", ratios("cpu_us", *pair))
            self.results.add_ratio(f"{title}, requests/s", ratios("per_second", *pair))


def against_mongodb(operation: Operation, target: Target | None, testbed: Testbed) -> None:
    other = testbed.replica_set
    testbed.warm_up(other, operation.mongodb, operation.clients, operation.warmup_share / 10)
    loads = {other.name: (other, operation.mongodb)}
    for cluster in testbed.clusters:
        testbed.warm_up(cluster.system, operation.stator, operation.clients, operation.warmup_share)
        loads[cluster.name] = cluster.system, operation.stator
    samples = testbed.alternate(operation, loads)
    testbed.add_ratios(operation.title, samples, THIS, other.name, target)
    testbed.add_ratios(operation.title, samples, BASELINE, other.name)
    testbed.add_ratios(operation.title, samples, THIS, BASELINE)


def indexed_puts(testbed: Testbed) -> None:
    """Nearly every put changes both index keys, so each index deletes one entry and writes another."""
    loads = {}
    for cluster in testbed.clusters:
        testbed.warm_up(cluster.system, PUT.stator, PUT.clients, PUT.warmup_share)
        progress(f"Loading {testbed.keys:,} orders with indexes ({cluster.name})")
        orders.load_indexed_table(cluster.system, testbed.keys)
        testbed.warm_up(cluster.system, INDEXED_PUT, PUT.clients, PUT.warmup_share / 2)
        loads[f"{cluster.name} indexed"] = cluster.system, INDEXED_PUT
        loads[f"{cluster.name} plain"] = cluster.system, PUT.stator
    samples = testbed.alternate(PUT, loads)
    testbed.add_ratios(PUT.title, samples, f"{THIS} indexed", f"{THIS} plain", INDEXED_TARGET)
    testbed.add_ratios(PUT.title, samples, f"{BASELINE} indexed", f"{BASELINE} plain")
    testbed.add_ratios(PUT.title, samples, f"{THIS} indexed", f"{BASELINE} indexed")


def restarts(testbed: Testbed) -> None:
    """Measures the steady state first. Each round then restarts all servers."""
    for cluster in testbed.clusters:
        testbed.warm_up(cluster.system, PUT.stator, PUT.clients, 1)
    steady = testbed.alternate(PUT, {cluster.name: (cluster.system, PUT.stator) for cluster in testbed.clusters})
    rounds: dict[str, list[float]] = {name: [] for name in steady}
    title = f"Puts in the first {STARTUP_SECONDS} s after a restart"
    for cluster in alternating(testbed.clusters, testbed.options.rounds):
        cluster.restart()
        sample = cluster.system.run_for(STARTUP_SECONDS, PUT.stator, PUT.clients, testbed.keys)
        testbed.results.add_sample(title, cluster.name, sample)
        rounds[cluster.name].append(sample.per_second / statistics.median(each.per_second for each in steady[cluster.name]))
    for name, values in rounds.items():
        testbed.results.add_ratio(f"{title} / steady state ({name})", values, RESTART_TARGET if name == THIS else None)


MONGODB_SECTIONS: dict[str, Callable[[Testbed], None]] = {
    "get": partial(against_mongodb, orders.GET, None),
    "query": partial(against_mongodb, orders.QUERY, Target("at most", 2)),
    "scan": partial(against_mongodb, orders.SCAN, Target("at most", 2)),
    "batch-get": partial(against_mongodb, orders.BATCH_GET, Target("at most", 1)),
    "put": partial(against_mongodb, PUT, None),
}
SECTIONS = {**MONGODB_SECTIONS, "indexed-put": indexed_puts, "restart": restarts}  # a restart discards the warm-up, so it is last
