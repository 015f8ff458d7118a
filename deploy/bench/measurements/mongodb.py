"""Rate and CPU of reads and puts against MongoDB, with items of 1 KB.

Both run three open servers with fsync and one replica group. Clients address MongoDB's primary. They address Stator's
leader, and in separate turns a follower's server. Takes about 15 minutes. Needs mongod.
"""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack

from harness import method, orders
from harness.builds import Build
from harness.load import (
    CHOOSE_NEXT,
    CHOOSE_RANDOM,
    COLLECTION,
    COLLECTION_ITEMS,
    KEY,
    Endpoint,
    Load,
)
from harness.options import Options, Parser, add_rounds, add_servers, add_workloads
from harness.orders import (
    BATCH,
    BATCH_ITEMS,
    CITY,
    ORDER,
    PUT_TABLE,
    READ_TABLE,
    SCAN_ITEMS,
)
from harness.results import Table, comparison_table
from harness.stator import Configuration, Stator
from peers.mongodb import MongoDb, find, insert, replace

# The _id joins both keys, so MongoDB needs no second index.
REQUESTS = {
    "get": find(READ_TABLE, CITY, 1, _id=CHOOSE_RANDOM + KEY),
    "put": replace(PUT_TABLE, CHOOSE_RANDOM + KEY, ORDER),
    "query": find(READ_TABLE, CITY, COLLECTION_ITEMS, _id={"$gte": CHOOSE_RANDOM, "$lt": COLLECTION + "~"}),
    "batch-get": find(READ_TABLE, CITY, BATCH_ITEMS, _id={"$in": [choice + KEY for choice in BATCH]}),
    "scan": find(READ_TABLE, CITY, SCAN_ITEMS),
}
PAIRS = [("leader", "MongoDB"), ("follower", "MongoDB"), ("follower", "leader")]


def add_options(parser: Parser) -> None:
    add_workloads(parser, REQUESTS, "all")
    add_servers(parser, warmup=400, secure=None)
    add_rounds(parser, 40, 0.25, "length of a turn of reads; puts take twice as long")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    workloads = {name: orders.WORKLOADS[name] for name in options.workloads}
    with MongoDb() as mongodb, Stator(builds["Stator"], Configuration(3, 1, False, options.memory)) as stator, ExitStack() as stack:
        primary = Endpoint(mongodb, [mongodb.primary_port])
        orders.create_tables(stator, workloads.values(), options.items)
        for table in {workload.table for workload in workloads.values()}:
            with Load(primary, insert(table, [{"_id": CHOOSE_NEXT + KEY, **ORDER}] * BATCH_ITEMS), 2, options.items) as load:
                load.run_times(options.items // BATCH_ITEMS)
        leader = stator.leader()
        loads = [
            {
                "leader": stack.enter_context(workload.load(stator, options.items, [leader])),
                "follower": stack.enter_context(workload.load(stator, options.items, [(leader + 1) % 3])),
                "MongoDB": stack.enter_context(Load(primary, REQUESTS[name], workload.clients, options.items)),
            }
            for name, workload in workloads.items()
        ]
        for systems in (["leader", "follower"], ["MongoDB"]):
            method.warm_up([[row[system] for row in loads for system in systems]], options.warmup)
        stator.require_leader(leader)
        samples = {
            workload.title: method.compare_loads(workload.title, {**row, "control": row["MongoDB"]}, options.rounds, options.seconds * workload.round_factor)
            for workload, row in zip(workloads.values(), loads, strict=True)
        }
        stator.require_leader(leader)
    setup = (
        f"Stator and MongoDB {mongodb.version} each run three open servers with one replica group and {options.items:,} items of 1 KB. "
        f"Clients address MongoDB's primary, and Stator's leader or a follower. {method.describe_rounds(options.rounds)}"
    )
    for name, meaning, figure in (("mongodb", "Requests per second.", "per_second"), ("mongodb-cpu", "CPU of all servers for one request in µs, without JIT compilation.", "cpu_us")):
        yield comparison_table(name, f"{meaning} {setup}", {title: method.by_system(each, figure) for title, each in samples.items()}, PAIRS)
