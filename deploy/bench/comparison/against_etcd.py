"""The sections that compare Stator with etcd."""

from comparison.load import (
    MANY_PUTS,
    PUTS,
    READS,
    SINGLE_PUTS,
    Workload,
    alternate,
    ratios,
)
from comparison.options import Options
from comparison.results import Results, Target, progress
from comparison.shared_clusters import SharedClusters

THROUGHPUT_TARGETS = {PUTS: Target("at least", 2), MANY_PUTS: Target("at least", 2.5), READS: Target("at least", 3.5)}
LATENCY_TARGET = Target("at most", 1.1)
MEMORY_TARGET = Target("at most", 3.5)
SERVER_THROUGHPUT_TARGETS = THROUGHPUT_TARGETS | {PUTS: Target("at least", 2.2), READS: Target("at least", 4)}
SERVER_MEMORY_TARGET = Target("at most", 3)
LARGE_VALUE_BYTES = (1_000, 100_000)
LOADED_BYTES_PER_KEY = 1_000  # larger values use fewer keys


def small_items(clusters: SharedClusters, options: Options, results: Results) -> None:
    """The targets apply to etcd's gateway. The same ratios to its gRPC API are reported beside them."""
    etcd, stator = clusters.etcd, clusters.stator
    for workload, target in (SERVER_THROUGHPUT_TARGETS if options.servers else THROUGHPUT_TARGETS).items():
        baselines = [etcd.gateway, etcd.grpc, etcd.multiplexed]
        samples = alternate([stator.endpoint, *baselines], workload, options.keys, options, results)
        for baseline in baselines:
            rounds = ratios("per_second", samples["Stator"], samples[baseline.name])
            title = f"Throughput of {workload.title} / {baseline.name}"
            results.add_ratio(title, rounds, target if baseline is etcd.gateway else None)
    samples = alternate([stator.endpoint, etcd.gateway, etcd.grpc], SINGLE_PUTS, options.keys, options, results)
    for baseline in (etcd.gateway, etcd.grpc):
        rounds = ratios("p50_ms", samples["Stator"], samples[baseline.name])
        title = f"p50 of {SINGLE_PUTS.title} / {baseline.name}"
        results.add_ratio(title, rounds, LATENCY_TARGET if baseline is etcd.gateway else None)
    stator_mib, etcd_mib = stator.processes.resident_mib(), etcd.processes.resident_mib()
    results.add_fact("Resident memory of Stator, MiB", stator_mib)
    results.add_fact("Resident memory of etcd, MiB", etcd_mib)
    results.add_ratio("Resident memory / etcd", [stator_mib / etcd_mib], SERVER_MEMORY_TARGET if options.servers else MEMORY_TARGET)
    proportional = stator.processes.proportional_mib() / etcd.processes.proportional_mib()
    results.add_ratio("Resident memory with shared pages counted once (PSS) / etcd", [proportional])


def large_items(clusters: SharedClusters, options: Options, results: Results) -> None:
    etcd, stator = clusters.etcd, clusters.stator
    for value_bytes in LARGE_VALUE_BYTES:
        keys = max(1, options.keys * LOADED_BYTES_PER_KEY // value_bytes)
        progress(f"Loading {keys:,} values of {value_bytes:,} bytes")
        results.add_fact(f"Keys with {value_bytes // 1000} KB", keys)
        etcd.load(keys, value_bytes)
        stator.load(keys, value_bytes)
        for operation in ("get", "put"):
            workload = Workload(operation, 64, value_bytes)
            stator.endpoint.measure(workload, max(1, options.warmup // 20), keys)
            samples = alternate([stator.endpoint, etcd.gateway, etcd.grpc], workload, keys, options, results)
            for baseline in (etcd.gateway, etcd.grpc):
                rounds = ratios("per_second", samples["Stator"], samples[baseline.name])
                results.add_ratio(f"Throughput of {workload.title} / {baseline.name}", rounds)
