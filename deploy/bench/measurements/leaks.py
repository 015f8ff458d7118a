"""Growth of memory and of the time of a cycle, over thousands of cycles that should leave nothing behind.

  tables  creates a table with a new name and a global index, writes and reads an item, and deletes the table
  resets  adds a table and an item to a namespace, and resets it; always on one open server
  names   writes an item whose map has new, long keys
  tls     opens a TLS connection for one signed request
  splits  splits a partition through the console, and merges the halves with `stator cluster merge`

Each workload gets new servers. A fifth as many cycles warm them up. Live heap, resident memory and the time of a cycle should
end within 1.2 times their values after the warm-up. The classes that grew most go to standard error. Needs the JDK's jcmd.
"""

import re
import statistics
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

from harness import dynamodb
from harness.builds import CHECKOUT, Build
from harness.client import Client, signed_headers
from harness.method import Figures
from harness.options import Options, Parser, add_one_server, add_workloads, positive
from harness.processes import BenchmarkError, output_of, poll, progress
from harness.results import Cell, Table
from harness.stator import Configuration, Stator

Cycle = Callable[[int], None]
INITIAL_TABLES = CHECKOUT / "deploy/examples/testing/tables"
POLL_SECONDS = 0.005


def tables(stator: Stator) -> Cycle:
    def cycle(number: int) -> None:
        table = f"table-{number}"
        dynamodb.create_table(stator.client, table, ["k"], [["g"]], pause=POLL_SECONDS)
        put_and_get(stator.client, table, number)
        dynamodb.delete_table(stator.client, table, pause=POLL_SECONDS)

    return cycle


def resets(stator: Stator) -> Cycle:
    client = stator.client

    def cycle(number: int) -> None:
        dynamodb.create_table(client, f"table-{number}", ["k"], pause=POLL_SECONDS)
        client.call("PutItem", TableName="Orders", Item=dynamodb.item({"id": f"added-{number}"}))
        headers = signed_headers(client.port, "ResetNamespace", b"{}", *client.access_key)
        client.send("/", b"{}", headers | {"x-amz-target": "Stator.ResetNamespace"})  # An open server does not verify the signature.

    return cycle


def names(stator: Stator) -> Cycle:
    dynamodb.create_table(stator.client, "Items", ["k"])

    def cycle(number: int) -> None:
        links = {f"{number}-{index}".ljust(10_000, "x"): {"N": "1"} for index in range(2)}
        stator.client.call("PutItem", TableName="Items", Item={"k": {"S": "links"}, "links": {"M": links}})

    return cycle


def tls(stator: Stator) -> Cycle:
    dynamodb.create_table(stator.client, "Items", ["k"])

    def cycle(_: int) -> None:
        stator.client.call("GetItem", TableName="Items", Key=dynamodb.item({"k": "absent"}))

    return cycle


def splits(stator: Stator) -> Cycle:
    dynamodb.create_table(stator.client, "Items", ["k"])
    for number in range(100):
        put_and_get(stator.client, "Items", number)
    (parent,) = (each["partition"] for each in stator.admin("status")["partitions"])
    console = stator.client.console()

    def cycle(number: int) -> None:
        job = console("cluster/split", partition=parent)
        for _ in poll("the split did not end"):
            job = console("cluster/job", job=job["id"])
            if job["state"] != "RUNNING":
                break
        if job["state"] != "DONE":
            raise BenchmarkError(f"the split failed: {job['failure']}")
        put_and_get(stator.client, "Items", number % 100)
        (child,) = set(job["partitions"]) - {parent}
        stator.admin("merge", parent, child)

    return cycle


WORKLOADS = {"tables": tables, "resets": resets, "names": names, "tls": tls, "splits": splits}


def put_and_get(client: Client, table: str, number: int) -> None:
    client.call("PutItem", TableName=table, Item=dynamodb.item({"k": str(number), "g": "x" * 100}))
    client.call("GetItem", TableName=table, Key=dynamodb.item({"k": str(number)}), ConsistentRead=True)


def add_options(parser: Parser) -> None:
    add = parser.add_argument
    add_workloads(parser, WORKLOADS, "all")
    add_one_server(parser)
    add("--memory", default="2g", metavar="SIZE", help="memory of each Stator server (default: %(default)s)")
    add("--cycles", type=positive, default=5000, metavar="N", help="cycles of each workload except splits (default: %(default)s)")
    add("--splits", type=positive, default=200, metavar="N", help="cycles of split and merge (default: %(default)s)")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    main = Configuration(1 if options.one_server else 3, 1, True, options.memory)
    namespaces = Configuration(1, 1, False, options.memory, flags=("--namespaces", f"--init={INITIAL_TABLES}"))
    rows: list[list[Cell]] = []
    for name in options.workloads:
        cycles = options.splits if name == "splits" else options.cycles
        with Stator(builds["Stator"], namespaces if name == "resets" else main) as stator:
            cycle = WORKLOADS[name](stator)
            warmup = max(1, cycles // 5)
            first, first_classes = run(name, stator, cycle, range(warmup), warmup)
            last, last_classes = run(name, stator, cycle, range(warmup, warmup + cycles), warmup)
        for class_name, growth in (last_classes - first_classes).most_common(10):
            progress(f"{name}: {class_name} grew by {growth:,} bytes")
        rows += [[f"{cycles:,} × `{name}`: {title}", first[title], last[title], last[title] / first[title]] for title in first]
    conditions = f"Measured on {main}, and resets on {namespaces}. Memory is the sum of all servers. A time is the median of the cycles just before."
    yield Table("leaks", conditions, ["Measure", "After the warm-up", "At the end", "Ratio"], rows)


def run(name: str, stator: Stator, cycle: Cycle, numbers: range, warmup: int) -> tuple[Figures, Counter[str]]:
    """Returns the figures at the end, and the live bytes of each class."""
    seconds = []
    for number in numbers:
        if number % warmup == 0:
            progress(f"{name}: cycle {number:,}, {stator.resident_mib():,.0f} MiB resident")
        started = time.monotonic()
        cycle(number)
        seconds.append(time.monotonic() - started)
    classes = live_bytes(stator)
    figures = {
        "live heap, MiB": classes.total() / 2**20,
        "resident memory, MiB": stator.resident_mib(),
        "cycle, ms": statistics.median(seconds[-max(1, warmup // 2) :]) * 1e3,
    }
    return figures, classes


def live_bytes(stator: Stator) -> Counter[str]:
    """The histogram follows a full collection. Fillers are space that the collector left unused."""
    classes: Counter[str] = Counter()
    for process in stator.processes:
        histogram = output_of(Path(f"/proc/{process.pid}/exe").resolve().with_name("jcmd"), process.pid, "GC.class_histogram")
        for size, name in re.findall(r"^ *\d+: +\d+ +(\d+) +(\S+)", histogram, re.MULTILINE):
            if "jdk.internal.vm.Filler" not in name:
                classes[name] += int(size)
    return classes
