"""The section that makes every fsync of the storage nodes slower, with the I/O fault library of the chaos run."""

from comparison.io_faults import SLOW_FSYNC, build_io_faults
from comparison.load import PUTS, SINGLE_PUTS, ratios
from comparison.options import Options
from comparison.partitions import MANY
from comparison.results import Results, Sample, progress
from comparison.stator_cluster import start_fixed_cluster

DELAYS_MS = [0, 1, 5]


def delayed_fsyncs(options: Options, results: Results) -> None:
    """Alternates the delays in one warm cluster. Puts of a single key load a single partition."""
    loads = [
        ("Puts on 1 partition", PUTS, 1, "per_second"),
        ("p50 of a lone put", SINGLE_PUTS, 1, "p50_ms"),
        (f"Puts on {MANY} partitions", PUTS, options.keys, "per_second"),
    ]
    with build_io_faults() as faults:
        progress(f"Starting a cluster with {MANY} partitions")
        with start_fixed_cluster(MANY, balancer=False, node_environment=faults.environment) as cluster:
            progress(f"Warming up for {options.warmup} s")
            for _, workload, keys, _ in loads:
                cluster.endpoint.measure(workload, max(1, options.warmup // len(loads)), keys)
            for title, workload, keys, figure in loads:
                samples: dict[int, list[Sample]] = {millis: [] for millis in DELAYS_MS}
                for number in range(options.rounds):
                    for millis in DELAYS_MS[:: -1 if number % 2 else 1]:
                        faults.set_delay(SLOW_FSYNC, millis)
                        samples[millis].append(cluster.endpoint.measure(workload, options.seconds, keys))
                        results.add_sample(title, f"fsync + {millis} ms", samples[millis][-1])
                for millis in DELAYS_MS[1:]:
                    results.add_ratio(f"{title}, fsync + {millis} ms / no delay", ratios(figure, samples[millis], samples[0]))
