"""The section that runs the YCSB workloads of `stator bench`."""

from comparison.options import Options
from comparison.results import Results, Sample
from comparison.shared_clusters import SharedClusters
from comparison.stator_cluster import run_stator

# D runs last on its table because it inserts items. E needs a table with a sort key.
WORKLOADS_BY_TABLE = {"Ycsb": "abcfd", "YcsbRanges": "e"}
PARTITIONS = 3  # one leader per node


def workloads(clusters: SharedClusters, options: Options, results: Results) -> None:
    """Runs each workload once for the length of all rounds, because the generator's JVM needs a warm-up too."""
    stator = clusters.stator
    roles = {f"{role}-{pid}": (role, pid) for role, pids in stator.processes.pids.items() for pid in pids}
    flags = [f"--server-pid={name}={pid}" for name, (_, pid) in roles.items()]
    flags += [f"--endpoint={stator.address}", f"--keys={options.keys}", f"--partitions={PARTITIONS}", "--conns=64"]
    flags += [f"--warmup={max(1, options.warmup // 6)}", f"--seconds={options.rounds * options.seconds}"]
    for table, letters in WORKLOADS_BY_TABLE.items():
        for letter in letters:
            loaded = [] if letter == letters[0] else ["--loaded"]
            report = run_stator("bench", f"ycsb-{letter}", f"--table={table}", *loaded, *flags)
            cpu, latency = report["cpuMicrosPerOperation"], report["latencyMicros"]
            cpu_by_role = dict.fromkeys(stator.processes.pids, 0.0)
            for name, (role, _) in roles.items():
                cpu_by_role[role] += cpu[name]
            sample = Sample(
                per_second=report["operationsPerSecond"],
                cpu_us_by_role=cpu_by_role,
                generator_cpu_us=cpu["generator"],
                p50_ms=latency["p50"] / 1e3,
                p99_ms=latency["p99"] / 1e3,
                errors=report["errors"],
            )
            results.add_sample(f"YCSB {letter.upper()}", "Stator", sample)
