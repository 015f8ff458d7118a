"""The section that adds a network delay between availability zones."""

import socket
import statistics
import time
from itertools import pairwise

from comparison import network
from comparison.load import MANY_PUTS, ratios
from comparison.options import Options
from comparison.processes import cpu_seconds
from comparison.results import Results, Sample, Target, median_and_range
from comparison.shared_clusters import SharedClusters
from comparison.stator_cluster import StatorCluster

TARGET = Target("at least", 0.9)
DIRECT, RELAYED = "no delay", "relay without delay"


def cross_zone_ports(stator: StatorCluster) -> list[int]:
    """Returns every Raft port, and the service ports of the nodes outside the router's zone."""
    ports = []
    for arguments in stator.processes.arguments("storage-node"):
        flags = dict(pairwise(arguments))
        ports.append(int(flags["--raft-port"]))
        if flags["--az"] != stator.zone:
            ports.append(int(flags["--service-port"]))
    return ports


def round_trip_ms(port: int) -> float:
    """Times TCP handshakes, to show the delay that is actually in effect."""
    times = []
    for _ in range(9):
        with socket.socket() as connection:
            connection.settimeout(5)
            started = time.monotonic()
            connection.connect(("127.0.0.1", port))
            times.append((time.monotonic() - started) * 1000)
    return statistics.median(times)


def delayed_puts(clusters: SharedClusters, options: Options, results: Results) -> None:
    """The relay shares the cores with the servers. A run through it without a delay shows its own cost."""
    stator = clusters.stator
    ports = cross_zone_ports(stator)
    slow = f"{options.round_trip_ms} ms round trip"
    delays = {DIRECT: 0, RELAYED: 0, slow: options.round_trip_ms}
    samples: dict[str, list[Sample]] = {name: [] for name in delays}
    round_trips, relay_cores = [], []
    for number in range(options.rounds):
        for name in list(delays)[:: -1 if number % 2 else 1]:
            if name == DIRECT:
                sample = stator.endpoint.measure(MANY_PUTS, options.seconds, options.keys)
            else:
                with network.delayed(ports, delays[name]) as relay:
                    round_trip = round_trip_ms(ports[0])
                    sample = stator.endpoint.measure(MANY_PUTS, options.seconds, options.keys)
                    if name == slow:
                        round_trips.append(round_trip)
                        relay_cores.append(cpu_seconds(relay) / options.seconds)
            samples[name].append(sample)
            results.add_sample(MANY_PUTS.title, name, sample)
    results.add_fact("Measured round trip without load, ms", median_and_range(round_trips))
    results.add_fact("Cores used by the relay", median_and_range(relay_cores))
    for baseline, target in ((DIRECT, TARGET), (RELAYED, None)):
        rounds = ratios("per_second", samples[slow], samples[baseline])
        results.add_ratio(f"Puts with a {slow} between zones / {baseline}", rounds, target)
