"""The sections that measure the cost of more partitions. Each runs two clusters side by side."""

import statistics
import time

from comparison.load import PUTS, alternate, ratios
from comparison.options import Options
from comparison.results import Results, Target, median_and_range, progress
from comparison.stator_cluster import StatorCluster, start_fixed_cluster

FEW, MANY, MOST = 3, 24, 128
PUT_TARGET = Target("at most", 1.5)
IDLE_TARGET = Target("at most", 3)
RATE_TOLERANCE = 0.05
IDLE_KEYS = 2_000
IDLE_SECONDS_FACTOR = 3  # periodic tasks need a longer window than a load does


def cpu_per_put(options: Options, results: Results) -> None:
    """Measures with the same number of clients, then with the same rate: half of what the slower cluster reached."""
    progress(f"Starting clusters with {FEW} and {MANY} partitions")
    with start_fixed_cluster(FEW, balancer=False) as few, start_fixed_cluster(MANY, balancer=False) as many:
        endpoints = [few.endpoint, many.endpoint]
        for endpoint in endpoints:
            progress(f"Warming up {endpoint.name} for {options.warmup} s")
            endpoint.measure(PUTS, options.warmup, options.keys)
        saturated = alternate(endpoints, PUTS, options.keys, options, results)
        rate = round(min(statistics.median(s.per_second for s in samples) for samples in saturated.values()) / 2)
        paced = alternate(endpoints, PUTS._replace(rate=rate), options.keys, options, results)
    results.add_fact("Fixed rate, puts/s", rate)
    if any(abs(statistics.median(s.per_second for s in samples) / rate - 1) > RATE_TOLERANCE for samples in paced.values()):
        results.add_fact("Warning", "a cluster did not keep the fixed rate, so the loads were not equal")
    for load, samples in (("same clients", saturated), ("same rate", paced)):
        rounds = ratios("cpu_us", samples[many.endpoint.name], samples[few.endpoint.name])
        results.add_ratio(f"CPU per put, {MANY} partitions / {FEW}, {load}", rounds, PUT_TARGET)


def idle_cores(clusters: list[StatorCluster], seconds: int) -> list[dict[str, float]]:
    """Returns each cluster's cores by role, over the same interval."""
    before = [cluster.processes.cpu_seconds() for cluster in clusters]
    time.sleep(seconds)
    used = [cluster.processes.cpu_seconds_since(start) for cluster, start in zip(clusters, before)]
    return [{role: cpu / seconds for role, cpu in each.items()} for each in used]


def idle_cpu(options: Options, results: Results) -> None:
    """Writes a few items, and lets the clusters settle for the length of the warm-up. The balancer is on."""
    progress(f"Starting clusters with {FEW} and {MOST} replicas per node")
    with start_fixed_cluster(FEW, balancer=True) as few, start_fixed_cluster(MOST, balancer=True) as most:
        for cluster in (few, most):
            cluster.load(IDLE_KEYS, PUTS.value_bytes)
        progress(f"Waiting {options.warmup} s, then measuring")
        time.sleep(options.warmup)
        few_cores, most_cores = zip(
            *(idle_cores([few, most], IDLE_SECONDS_FACTOR * options.seconds) for _ in range(options.rounds))
        )
        if not all(cluster.admin("status")["healthy"] for cluster in (few, most)):
            results.failures.append("an idle cluster became unhealthy")
    for replicas, rounds in ((FEW, few_cores), (MOST, most_cores)):
        for role in rounds[0]:
            millicores = [1000 * cores[role] for cores in rounds]
            results.add_fact(f"Idle millicores of the {role} role, {replicas} replicas per node", median_and_range(millicores))
    pairs = list(zip(most_cores, few_cores))
    title = f"Idle CPU, {MOST} replicas per node / {FEW}"
    results.add_ratio(title, [sum(a.values()) / sum(b.values()) for a, b in pairs], IDLE_TARGET)
    results.add_ratio(f"{title}, storage nodes only", [a["storage-node"] / b["storage-node"] for a, b in pairs])
