"""Starts and loads Stator clusters of three servers, or of a control plane, three storage nodes and two routers."""

import base64
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

from cluster import STATOR, throw_away_cluster
from systems import (
    BATCH_SIZE,
    TABLE,
    create_table,
    free_addresses,
    load,
    poll,
    stator_request,
)

from comparison.load import (
    PUTS,
    READS,
    UNIQUE_PREFIX,
    UNIQUE_PREFIX_LENGTH,
    Endpoint,
    Workload,
    wrk_command,
)
from comparison.processes import Processes, api_address, flag

KEY = "%09d"
ROLES = {"c": "control-plane", "n": "storage-node", "r": "router", "s": "server"}
BATCH_BYTES_MAX = 1_000_000
SLICES = 64
METRICS_DELAY_SECONDS = 1.2


def run_stator(*arguments: object, launcher: str = STATOR) -> Any:
    """Runs a client command and returns its JSON. Exit code 1 with a report, as after failed requests, is accepted."""
    done = subprocess.run([launcher, *map(str, arguments), "--json"], capture_output=True, text=True, check=False)
    with suppress(json.JSONDecodeError):
        return json.loads(done.stdout)
    raise OSError(f"stator {arguments[0]} {arguments[1]} failed:\n{done.stdout}{done.stderr}")


def pids_by_role(named_pids: dict[str, str]) -> dict[str, list[int]]:
    pids: dict[str, list[int]] = {}
    for name, pid in named_pids.items():
        pids.setdefault(ROLES[name[0]], []).append(int(pid))
    return pids


class StatorCluster:
    """Requests go to the first router, which counts as being in zone A, until address_leader() is called."""

    def __init__(self, name: str, address: str, control_plane: str, pids: dict[str, list[int]], launcher: str = STATOR) -> None:
        self.address = address
        self.zone = "A"
        self.processes = Processes(pids)
        self.endpoint = Endpoint(name, self.processes, self._wrk_command)
        self._control_plane = control_plane
        self._launcher = launcher

    def admin(self, *command: object) -> Any:
        return run_stator("cluster", *command, "--control-plane", self._control_plane, launcher=self._launcher)

    def address_leader(self, keys: int) -> float:
        """Addresses the server that leads for most keys, as etcd's leader is addressed. Returns its share of the keys."""
        time.sleep(METRICS_DELAY_SECONDS)
        before = self.processes.metric("partition_read_units_total")
        self.endpoint.measure(READS, 1, keys)
        time.sleep(METRICS_DELAY_SECONDS)
        reads = dict.fromkeys(self.processes.pids["server"], 0.0)
        for replica, units in self.processes.metric("partition_read_units_total").items():
            reads[replica[0]] += units - before.get(replica, 0)
        leader = max(reads, key=lambda pid: reads[pid])
        self.address, self.zone = api_address(leader), flag(leader, "--az")
        return reads[leader] / sum(reads.values())

    def partition_count(self) -> int:
        return len(self.admin("status")["partitions"])

    def load(self, keys: int, value_bytes: int) -> None:
        def write_batch(batch: range) -> None:
            values = {key: base64.b64encode(os.urandom(value_bytes)).decode()[:value_bytes] for key in batch}
            items = [{"k": {"S": KEY % key}, "v": {"S": value}} for key, value in values.items()]
            pending = {TABLE: [{"PutRequest": {"Item": item}} for item in items]}
            while pending:
                pending = stator_request("BatchWriteItem", RequestItems=pending).send(self.address)["UnprocessedItems"]

        load(keys, write_batch, min(BATCH_SIZE, BATCH_BYTES_MAX // value_bytes))

    def warm_up(self, seconds: int, keys: int) -> None:
        self.endpoint.measure(READS, max(1, seconds // 3), keys)
        self.endpoint.measure(PUTS, max(1, seconds - seconds // 3), keys)

    def _wrk_command(self, workload: Workload, seconds: int, keys: int) -> list[str]:
        key = {"k": {"S": KEY}}
        if workload.operation == "get":
            get = stator_request("GetItem", '"Item"', TableName=TABLE, Key=key, ConsistentRead=True)
            return wrk_command(self.address, get, 0, workload, seconds, keys)
        put = stator_request("PutItem", TableName=TABLE, Item={**key, "v": {"S": UNIQUE_PREFIX + "%s"}})
        return wrk_command(self.address, put, workload.value_bytes - UNIQUE_PREFIX_LENGTH, workload, seconds, keys)


def default_flags(memory: str | None, balancer: bool, servers: bool) -> list[str]:
    flags = ["--port=0", f"--balancer={str(balancer).lower()}", *([f"--memory={memory}"] if memory else [])]
    return flags + (["--servers=3"] if servers else [])


@contextmanager
def start_default_cluster(memory: str | None, balancer: bool, servers: bool) -> Iterator[StatorCluster]:
    """Runs `stator cluster start` and creates an empty table."""
    with throw_away_cluster(*default_flags(memory, balancer, servers)) as (_, address, named_pids):
        pids = pids_by_role(named_pids)
        router = Processes(pids).running("router")[0]
        create_table(address)
        yield StatorCluster("Stator", address, flag(router, "--join" if servers else "--control-plane"), pids)


@contextmanager
def start_fixed_cluster(
    partitions: int, balancer: bool, node_environment: dict[str, str] | None = None, launcher: str = STATOR
) -> Iterator[StatorCluster]:
    """Starts each server by itself, to set the number of partitions. An empty table is spread over up to 64 of them."""
    addresses = free_addresses(4)
    control_plane, _, first_router, _ = addresses
    service_port, raft_port, *router_ports = (address.partition(":")[2] for address in addresses)
    layout = ["--initial-nodes=3", f"--initial-partitions={partitions}", f"--split-new-tables={SLICES}"]
    ports = [f"--service-port={service_port}", f"--raft-port={raft_port}"]
    any_ports = ["--service-port=0", "--raft-port=0"]
    servers = [
        ["control-plane", *ports, *layout, f"--balancer={str(balancer).lower()}"],
        *(["storage-node", f"--control-plane={control_plane}", f"--az={zone}", *any_ports] for zone in "ABC"),
        *(["router", f"--control-plane={control_plane}", f"--port={port}"] for port in router_ports),
    ]
    with tempfile.TemporaryDirectory(prefix="stator-bench-") as directory, ExitStack() as stack:
        log_path = Path(directory, "servers.log")
        log = stack.enter_context(log_path.open("a"))
        pids: dict[str, list[int]] = {}
        started = []
        for number, server in enumerate(servers):
            command = [launcher, *server, f"--data={directory}/{number}", "--memory=small", "--metrics-port=0"]
            environment = {**os.environ, **(node_environment or {})} if server[0] == "storage-node" else None
            process = subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            stack.enter_context(process)
            stack.callback(process.kill)
            started.append(process)
            pids.setdefault(server[0], []).append(process.pid)
        for _ in poll("the cluster did not start"):
            if any(process.poll() is not None for process in started):
                raise OSError(f"a server exited:\n{log_path.read_text()[-2000:]}")
            with suppress(OSError):  # the router is still starting
                stator_request("ListTables").send(first_router)
                break
        cluster = StatorCluster(f"{partitions} partitions", first_router, control_plane, pids, launcher)
        for _ in poll(f"{partitions} partitions did not elect leaders", seconds=180, pause=2):
            status = cluster.admin("status")
            if status["healthy"] and len(status["partitions"]) == partitions:
                break
        create_table(first_router)
        yield cluster
