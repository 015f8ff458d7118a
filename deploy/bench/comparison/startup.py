"""The section that compares a new cluster with the same cluster after its warm-up."""

from comparison.load import PUTS, alternate
from comparison.options import Options
from comparison.results import Results, Target
from comparison.shared_clusters import STARTUP_SECONDS, SharedClusters

TARGET = Target("at least", 0.6)


def first_seconds(clusters: SharedClusters, options: Options, results: Results) -> None:
    """The first puts start as soon as the table is active. They run once, so every round has the same numerator."""
    stator, first = clusters.stator, clusters.first_puts
    assert first, "SharedClusters measures the first puts when this section is selected"
    results.add_sample(PUTS.title, f"Stator, first {STARTUP_SECONDS} s", first)
    steady = results.samples("etcd", PUTS.title, "Stator")
    steady = steady or alternate([stator.endpoint], PUTS, options.keys, options, results)["Stator"]
    rounds = [first.per_second / sample.per_second for sample in steady]
    results.add_ratio(f"Puts in the first {STARTUP_SECONDS} s / steady state", rounds, TARGET)
