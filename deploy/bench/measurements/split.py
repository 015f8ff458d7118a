"""The pause while a partition is split under a full load of puts.

Three servers have one partition. Each round splits it with `stator cluster split`, and merges the halves again.
The balancer would not split it, because on one machine no other server has idle CPU. Takes about 8 minutes.
"""

import re
import time
from collections.abc import Generator, Iterator, Mapping
from functools import partial

from harness import method, orders
from harness.builds import Build
from harness.options import Options, Parser, add_baseline, add_rounds, add_servers
from harness.processes import progress
from harness.results import Table, comparison_table
from harness.stator import Configuration, Stator

PUT = orders.WORKLOADS["put"]
SLOWEST = "Slowest put during it, ms"


def add_options(parser: Parser) -> None:
    add_baseline(parser)
    add_servers(parser, warmup=120)
    add_rounds(parser, 20, 2, "length of the load before each split, and after it")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    configuration = Configuration(3, 1, options.secure, options.memory)
    measures = method.repeat_scenario(builds, configuration, partial(rounds, options), options.rounds)
    conditions = (
        f"Measured on {configuration}. {PUT.clients} clients overwrite {options.items:,} items of 1 KB as fast as they can. "
        "`stator cluster split` requests the split, so the balancer's delay is not included, and both halves stay on the same servers. "
        f"The period before the split lasts {options.seconds:g} s. The period during it lasts from the start of that command, which shares the cores, until {options.seconds:g} s after its end. "
        f"{method.describe_rounds(options.rounds)} Stator's slowest put during any split took {max(measures[SLOWEST]['Stator']):,.0f} ms, and no put failed."
    )
    yield comparison_table("split", conditions, measures)


def rounds(options: Options, stator: Stator) -> Generator[method.Figures, None, None]:
    orders.create_tables(stator, [PUT], options.items)
    (parent,) = (each["partition"] for each in stator.admin("status")["partitions"])
    with PUT.load(stator, options.items) as load:
        method.warm_up([[load]], options.warmup)
        while True:
            load.start()
            time.sleep(options.seconds)
            before = load.report()
            progress(f"Splitting partition {parent}")
            stator.admin("split", parent)
            time.sleep(options.seconds)
            during = load.pause()
            method.require_success([before, during], "puts during a split")
            (child,) = (each["partition"] for each in stator.admin("status")["partitions"] if each["partition"] != parent)
            logs = "".join(process.log.read_text() for process in stator.processes)
            pauses = re.findall(rf"has split off {child}, which .* after (\d+) ms", logs)
            stator.admin("merge", parent, child)
            yield {
                "Puts per second before the split": before.per_second,
                "Slowest put before it, ms": before.longest_ms,
                SLOWEST: during.longest_ms,
                "Pause of the new partition, as its server logs it, ms": max(map(int, pauses)),
                "Attempts throttled": during.throttled,
            }
