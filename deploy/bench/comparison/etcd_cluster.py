"""Starts and loads three etcd members."""

import base64
import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from systems import BATCH_SIZE, Request, free_addresses, load, poll

from comparison.load import (
    RUN_IDS,
    UNIQUE_PREFIX,
    UNIQUE_PREFIX_LENGTH,
    Endpoint,
    Workload,
    build_grpc_generator,
    wrk_command,
)
from comparison.processes import Processes

KEY = "%012d"  # the gateway takes base64, and digits are valid base64, so wrk encodes nothing
REQUEST_BYTES_MAX = 1_000_000
QUOTA_BYTES = 32 << 30  # etcd keeps every revision, and puts of 100 KB would exceed its default of 2 GiB


def request(method: str, expected: str = '"revision"', **body: object) -> Request:
    return Request(f"/v3/{method}", {"Content-Type": "application/json"}, json.dumps(body), expected)


class EtcdCluster:
    """Requests go to the leader. Reads are linearizable, which is etcd's default."""

    def __init__(self, leader: str, pids: list[int], grpc_generator: Path) -> None:
        self.processes = Processes({"etcd": pids})
        self.gateway = Endpoint("etcd gateway", self.processes, self._wrk_command)
        self.grpc = Endpoint("etcd gRPC", self.processes, self._grpc_command)
        self.multiplexed = Endpoint("etcd gRPC multiplexed", self.processes, self._multiplexed_command)
        self._leader = leader
        self._grpc_generator = grpc_generator

    def version(self) -> str:
        return str(request("maintenance/status").send(self._leader)["version"])

    def load(self, keys: int, value_bytes: int) -> None:
        def write_batch(batch: range) -> None:
            values = {key: base64.b64encode(os.urandom(value_bytes)).decode() for key in batch}
            puts = [{"requestPut": {"key": KEY % key, "value": value}} for key, value in values.items()]
            request("kv/txn", success=puts).send(self._leader)

        load(keys, write_batch, min(BATCH_SIZE, REQUEST_BYTES_MAX // value_bytes))

    def _wrk_command(self, workload: Workload, seconds: int, keys: int) -> list[str]:
        if workload.operation == "get":
            return wrk_command(self._leader, request("kv/range", '"kvs"', key=KEY), 0, workload, seconds, keys)
        groups, rest = divmod(workload.value_bytes, 3)
        put = request("kv/put", key=KEY, value=UNIQUE_PREFIX + "%s" + base64.b64encode(bytes(rest)).decode())
        return wrk_command(self._leader, put, 4 * groups - UNIQUE_PREFIX_LENGTH, workload, seconds, keys)

    def _grpc_command(self, workload: Workload, seconds: int, keys: int, streams: int = 1) -> list[str]:
        port, connections = self._leader.partition(":")[2], workload.clients // streams
        arguments = [port, workload.operation, connections, streams, seconds, keys, workload.value_bytes, next(RUN_IDS)]
        return [str(self._grpc_generator), *map(str, arguments)]

    def _multiplexed_command(self, workload: Workload, seconds: int, keys: int) -> list[str]:
        """All clients share one connection, like the threads of one application."""
        return self._grpc_command(workload, seconds, keys, streams=workload.clients)


def member_command(member: int, client: str, peers: list[str]) -> list[str]:
    return [
        "etcd",
        f"--name=m{member}",
        f"--listen-client-urls=http://{client}",
        f"--advertise-client-urls=http://{client}",
        f"--listen-peer-urls=http://{peers[member]}",
        f"--initial-advertise-peer-urls=http://{peers[member]}",
        "--initial-cluster=" + ",".join(f"m{number}=http://{peer}" for number, peer in enumerate(peers)),
        f"--quota-backend-bytes={QUOTA_BYTES}",
    ]


def is_leader(address: str) -> bool:
    with suppress(OSError):  # the member is still starting
        status = request("maintenance/status").send(address)
        return bool(status.get("leader") == status["header"]["member_id"])
    return False


@contextmanager
def start_etcd() -> Iterator[EtcdCluster]:
    """Runs three members with etcd's defaults, which include fsync, and a larger storage quota."""
    addresses = free_addresses(6)
    clients, peers = addresses[:3], addresses[3:]
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ETCD_")}
    with tempfile.TemporaryDirectory(prefix="stator-bench-etcd-") as directory, ExitStack() as stack:
        grpc_generator = build_grpc_generator(Path(directory))
        log_path = Path(directory, "etcd.log")
        log = stack.enter_context(log_path.open("a"))
        members = []
        for number, client in enumerate(clients):
            command = member_command(number, client, peers)
            member = subprocess.Popen(command, cwd=directory, env=environment, stdout=log, stderr=log)
            members.append(stack.enter_context(member))
            stack.callback(member.kill)
        for _ in poll("etcd elected no leader"):
            if any(member.poll() is not None for member in members):
                raise OSError(f"etcd did not start:\n{log_path.read_text()}")
            if leader := next(filter(is_leader, clients), ""):
                break
        yield EtcdCluster(leader, [member.pid for member in members], grpc_generator)
