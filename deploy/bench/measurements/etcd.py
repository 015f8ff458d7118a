"""Puts, strong reads and memory against etcd, with values of 100 bytes.

Both run three open servers with fsync and one Raft group, and the clients address the leader. etcd is measured through
its JSON gateway, through gRPC with a connection for each client, and through gRPC with one connection for all.
Takes about 10 minutes. Needs etcd and libnghttp2-dev.
"""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack

from harness import dynamodb, method
from harness.builds import Build
from harness.load import CHOOSE_NEXT, CHOOSE_RANDOM, KEY, Endpoint, Load, Request
from harness.options import Options, Parser, add_rounds, add_servers
from harness.processes import BenchmarkError
from harness.results import Table, comparison_table
from harness.stator import Configuration, Stator
from peers.etcd import VALUE, VALUE_END, Etcd, gateway_request, grpc_request

TABLE = "Values"
REQUESTS = {
    "put": dynamodb.put(TABLE, {"k": CHOOSE_RANDOM + KEY, "v": VALUE}),
    "get": dynamodb.request("GetItem", VALUE_END, 1, {"TableName": TABLE, "Key": dynamodb.item({"k": CHOOSE_RANDOM + KEY}), "ConsistentRead": True}),
}
ROWS = [  # title, operation, clients, attribute of Sample
    ("Strong reads per second, 64 clients", "get", 64, "per_second"),
    ("Puts per second, 64 clients", "put", 64, "per_second"),
    ("Puts per second, 256 clients", "put", 256, "per_second"),
    ("Median put latency of one client, ms", "put", 1, "p50_ms"),
]


def add_options(parser: Parser) -> None:
    add_servers(parser, warmup=300, secure=None)
    add_rounds(parser, 30, 0.4)


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    with Etcd() as etcd, Stator(builds["Stator"], Configuration(3, 1, False, options.memory)) as stator, ExitStack() as stack:

        def load(endpoint: Endpoint, request: Request, clients: int, streams: int = 1) -> Load:
            return stack.enter_context(Load(endpoint, request, clients, options.items, streams=streams))

        dynamodb.create_table(stator.client, TABLE, ["k"])
        dynamodb.fill(stator.endpoint(), TABLE, options.items, {"k": CHOOSE_NEXT + KEY, "v": VALUE})
        leader, peer = stator.leader(), Endpoint(etcd, [etcd.leader_port()])
        for encode in (gateway_request, grpc_request):
            load(peer, encode("put", CHOOSE_NEXT), 64).run_times(options.items)
        loads = [
            {
                "Stator": load(stator.endpoint([leader]), REQUESTS[operation], clients),
                "etcd JSON": load(peer, gateway_request(operation, CHOOSE_RANDOM), clients),
                "etcd gRPC": load(peer, grpc_request(operation, CHOOSE_RANDOM), clients),
                "etcd shared gRPC": load(peer, grpc_request(operation, CHOOSE_RANDOM), clients, streams=clients),
            }
            for _, operation, clients, _ in ROWS
        ]
        for system in ("Stator", "etcd JSON"):
            method.warm_up([[row[system] for row in loads]], options.warmup)
        stator.require_leader(leader)
        measures, jit_shares = {}, []
        for (title, _, _, figure), row in zip(ROWS, loads, strict=True):
            samples = method.compare_loads(title, {**row, "control": row["etcd shared gRPC"]}, options.rounds, options.seconds)
            measures[title] = method.by_system(samples, figure)
            jit_shares.append(method.jit_share(samples["Stator"]))
        stator.require_leader(leader)
        if etcd.leader_port() not in peer.ports:
            raise BenchmarkError("etcd's leader changed during the measurement. Stop other work on the machine, and repeat it.")
        conditions = (
            f"Stator and etcd {etcd.version} each run three servers without security, with {options.items:,} values of 100 bytes for each API. "
            "Stator has one partition, as etcd has one Raft group, and clients address the leader. With shared gRPC, all clients use one connection. "
            f"A turn lasts {options.seconds:g} s, and JIT compilation took up to {max(jit_shares):.0%} of Stator's CPU. "
            f"{method.describe_rounds(options.rounds)} The control is a second turn of shared gRPC."
        )
        yield comparison_table("etcd", conditions, measures)
        memory = {"Resident memory, MiB": {"Stator": [stator.resident_mib()], "etcd": [etcd.resident_mib()]}}
        conditions = (
            f"The sum of all three servers after those loads, so shared pages count three times. Each Stator server has `--memory {options.memory}`. "
            "etcd keeps every revision, and gets four turns in each round, so its memory grows with the length of the run."
        )
        yield comparison_table("etcd-memory", conditions, memory)
