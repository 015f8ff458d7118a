"""The section that makes every fsync of the storage nodes slower, with the I/O fault library of the chaos run."""

import struct
import subprocess
import tempfile
from pathlib import Path

from comparison.load import PUTS, SINGLE_PUTS, ratios
from comparison.options import Options
from comparison.partitions import MANY
from comparison.results import Results, Sample, progress
from comparison.stator_cluster import start_fixed_cluster

SOURCE = Path(__file__).resolve().parents[3] / "chaos-tests/src/main/resources/dev/stator/chaos/fault/disk/io_faults.c"
NORMAL, SLOW = 0, 4  # the library's modes
DELAYS_MS = [0, 1, 5]


def build_library(directory: str) -> Path:
    library = Path(directory, "io_faults.so")
    subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", str(library), str(SOURCE), "-ldl"], check=True)
    return library


def set_delay(control: Path, millis: int) -> None:
    """Writes in place, because the nodes have mapped the file."""
    with control.open("r+b") as file:
        file.write(struct.pack("4i", SLOW if millis else NORMAL, millis, 0, 0))


def delayed_fsyncs(options: Options, results: Results) -> None:
    """Alternates the delays in one warm cluster. Puts of a single key load a single partition."""
    loads = [
        ("Puts on 1 partition", PUTS, 1, "per_second"),
        ("p50 of a lone put", SINGLE_PUTS, 1, "p50_ms"),
        (f"Puts on {MANY} partitions", PUTS, options.keys, "per_second"),
    ]
    with tempfile.TemporaryDirectory(prefix="stator-bench-io-") as directory:
        control = Path(directory, "control")
        control.touch()
        set_delay(control, 0)
        preload = {"LD_PRELOAD": str(build_library(directory)), "CHAOS_IO_CONTROL": str(control), "CHAOS_IO_DISK": directory}
        progress(f"Starting a cluster with {MANY} partitions")
        with start_fixed_cluster(MANY, balancer=False, node_environment=preload) as cluster:
            progress(f"Warming up for {options.warmup} s")
            for _, workload, keys, _ in loads:
                cluster.endpoint.measure(workload, max(1, options.warmup // len(loads)), keys)
            for title, workload, keys, figure in loads:
                samples: dict[int, list[Sample]] = {millis: [] for millis in DELAYS_MS}
                for number in range(options.rounds):
                    for millis in DELAYS_MS[:: -1 if number % 2 else 1]:
                        set_delay(control, millis)
                        samples[millis].append(cluster.endpoint.measure(workload, options.seconds, keys))
                        results.add_sample(title, f"fsync + {millis} ms", samples[millis][-1])
                for millis in DELAYS_MS[1:]:
                    results.add_ratio(f"{title}, fsync + {millis} ms / no delay", ratios(figure, samples[millis], samples[0]))
