"""The warm clusters that several sections share."""

from contextlib import ExitStack
from functools import cached_property

from comparison.etcd_cluster import EtcdCluster, start_etcd
from comparison.load import PUTS
from comparison.options import Options
from comparison.results import Results, Sample, progress
from comparison.stator_cluster import StatorCluster, start_default_cluster

STARTUP_SECONDS = 10


class SharedClusters:
    """Starts, loads and warms up each cluster when it is first used. Call close() to stop them."""

    def __init__(self, options: Options, results: Results) -> None:
        self.first_puts: Sample | None = None
        self._options = options
        self._results = results
        self._stack = ExitStack()

    @cached_property
    def stator(self) -> StatorCluster:
        options = self._options
        progress("Starting Stator")
        cluster = self._stack.enter_context(start_default_cluster(options.memory, options.balancer, options.servers))
        if "startup" in options.sections:
            progress(f"Measuring the first {STARTUP_SECONDS} s")
            self.first_puts = cluster.endpoint.measure(PUTS, STARTUP_SECONDS, options.keys)
        progress(f"Loading {options.keys:,} keys and warming up for {options.warmup} s")
        cluster.load(options.keys, PUTS.value_bytes)
        if options.servers:
            cluster.address_leader(options.keys)
        cluster.warm_up(options.warmup, options.keys)
        if options.servers:  # The balancer may have split the table or moved its leader.
            self._results.add_fact("Keys that the addressed server leads, %", round(100 * cluster.address_leader(options.keys)))
        self._results.add_fact("Partitions after the warm-up (3 at the start)", cluster.partition_count())
        arguments = cluster.processes.arguments("router")[0]
        self._results.add_fact("AOT cache", any(each.startswith("-XX:AOTCache=") for each in arguments))
        return cluster

    @cached_property
    def etcd(self) -> EtcdCluster:
        options = self._options
        progress(f"Starting etcd and loading {options.keys:,} keys")
        cluster = self._stack.enter_context(start_etcd())
        cluster.load(options.keys, PUTS.value_bytes)
        cluster.gateway.measure(PUTS, max(1, options.warmup // 10), options.keys)
        self._results.add_fact("etcd version", cluster.version())
        return cluster

    def close(self) -> None:
        self._stack.close()
