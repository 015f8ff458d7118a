"""A cluster with default settings, and load generators for it."""

import json
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from cluster import BIN, throw_away_cluster
from comparison.processes import Processes, api_address
from comparison.results import progress
from comparison.stator_cluster import METRICS_DELAY_SECONDS, pids_by_role
from systems import poll, stator_request

from admission.options import FAMILIES

QUIET_TIMEOUT_SECONDS = 60


class Generator:
    """A running `stator bench`."""

    def __init__(self, process: "subprocess.Popen[str]", log: Path) -> None:
        self._process = process
        self._log = log

    def await_progress(self, text: str) -> None:
        for _ in poll(f"the generator did not print '{text}'", seconds=300, pause=0.05):
            if text in self._log.read_text():
                return
            if self._process.poll() is not None:
                raise self._failure()

    def report(self) -> Any:
        """Waits for the report, which a run with failed requests also has. Ends a run with --stop-on-input."""
        output = self._process.communicate()[0]
        if not output.startswith("{"):
            raise self._failure()
        return json.loads(output)

    def _failure(self) -> OSError:
        return OSError(f"stator bench failed:\n{self._log.read_text()[-1000:]}")


class Testbed:
    """Requests go to the first router. Only the generators can call a secure cluster."""

    def __init__(self, address: str, processes: Processes, secure: bool, warmup: int) -> None:
        self.processes = processes
        self._address = address.removeprefix("https://")
        self._secure = secure
        self._warmup = warmup
        self._loaded: set[str] = set()
        self._warm: set[str] = set()
        self._warm_everywhere: set[str] = set()

    @contextmanager
    def start(self, arguments: str, *more: str) -> Iterator[Generator]:
        """Starts this checkout's generator, so that every build gets the same load."""
        endpoint = ("https://" if self._secure else "") + self._address
        command = [f"{BIN}/stator", "bench", *arguments.split(), *more, "--json", "--attempt-header", f"--endpoint={endpoint}"]
        command += [f"--server-pid={role}-{pid}={pid}" for role, pids in self.processes.pids.items() for pid in pids]
        # Without credentials in the environment, the generator signs as the administrator of the secure cluster.
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("AWS_", "STATOR_SECURITY_DIR"))}
        environment |= {"AWS_SHARED_CREDENTIALS_FILE": os.devnull, "AWS_CONFIG_FILE": os.devnull, "AWS_EC2_METADATA_DISABLED": "true"}
        if not self._secure:
            # The optimizing compiler would take CPU from the servers during a short run. Only TLS needs it.
            environment |= {"STATOR_JAVA_OPTS": "-XX:TieredStopAtLevel=1", "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test"}
        with (
            tempfile.NamedTemporaryFile() as log,
            subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True) as process,
        ):
            try:
                yield Generator(process, Path(log.name))
            finally:
                process.kill()

    def run(self, arguments: str) -> Any:
        with self.start(arguments) as generator:
            return generator.report()

    def prepare(self, family: str) -> str:
        """Loads a workload's table and warms the servers up, once. Returns its arguments."""
        arguments = f"{family} {FAMILIES[family]} --loaded"
        if family not in self._warm:
            progress(f"Warming up with {family}")
            if table_of(family) not in self._loaded and family != "transact":
                reader = next(each for each in FAMILIES if table_of(each) == table_of(family))
                self.run(f"{reader} {FAMILIES[reader]} --conns=128 --warmup=0 --seconds=0.1")
                self._loaded.add(table_of(family))
            self.run(f"{arguments} --conns=32 --warmup=0 --seconds={self._warmup * (1 if self._warm else 2)}")
            self._warm.add(family)
        return arguments

    def warm_every_node(self, family: str) -> None:
        """Makes each node lead some of the workload once, as it would in a cluster with many tables."""
        if family not in self._warm_everywhere:
            progress(f"Warming up every node with {family}")
            shape = [each for each in FAMILIES[family].split() if not each.startswith(("--table=", "--keys=", "--partitions="))]
            self.run(f"{family} {' '.join(shape)} --keys=24000 --partitions=3 --conns=64 --warmup=0 --seconds={3 * self._warmup}")
            self._warm_everywhere.add(family)

    def await_quiet(self) -> None:
        self.processes.await_quiet(QUIET_TIMEOUT_SECONDS)

    def call(self, operation: str, **body: Any) -> Any:
        return stator_request(operation, **body).send(self._address)

    def describe(self, table: str) -> Any:
        return self.call("DescribeTable", TableName=table)["Table"]

    def create_table(self) -> str:
        table = f"Table{time.monotonic_ns()}"
        keys = [{"AttributeName": "pk", "KeyType": "HASH"}]
        attributes = [{"AttributeName": "pk", "AttributeType": "S"}]
        self.call("CreateTable", TableName=table, BillingMode="PAY_PER_REQUEST", KeySchema=keys, AttributeDefinitions=attributes)
        for _ in poll("the table did not become active"):
            if self.describe(table)["TableStatus"] == "ACTIVE":
                break
        return table

    def create_neighbour(self, table: str) -> str:
        """Creates a table that shares a partition with another. Placement is random, so it can take several attempts."""
        for _ in poll("no new table shared a partition with " + table, seconds=180):
            neighbour = self.create_table()
            if self.partition_of(neighbour) == self.partition_of(table):
                break
            self.call("DeleteTable", TableName=neighbour)
        return neighbour

    def avoid_leader(self, table: str) -> None:
        """Addresses another server if this one leads the table, so that the leader can be stopped without the generator's router."""
        servers = self.processes.pids.get("server")
        if servers:
            leader = self.leader_pid(self.partition_of(table))
            if self.is_addressed_server(leader):
                self._address = api_address(next(pid for pid in servers if pid != leader))
                self._warm.clear()

    def is_addressed_server(self, pid: int) -> bool:
        return "server" in self.processes.pids and api_address(pid) == self._address

    def partition_of(self, table: str) -> str:
        """Returns the partition that receives most of some deletes of absent items. The cluster must be idle."""
        names = [key["AttributeName"] for key in self.describe(table)["KeySchema"]]
        before = self.processes.metric("partition_write_units_total")
        for number in range(20):
            self.call("DeleteItem", TableName=table, Key={name: {"S": f"absent{number}"} for name in names})
        time.sleep(METRICS_DELAY_SECONDS)
        after = self.processes.metric("partition_write_units_total")
        return max(after, key=lambda replica: after[replica] - before.get(replica, 0))[1]

    def leader_pid(self, partition: str) -> int:
        serving = {pid: value for (pid, each), value in self.processes.metric("raft_serving").items() if each == partition}
        return max(serving, key=lambda pid: serving[pid])


def table_of(family: str) -> str:
    return FAMILIES[family].split()[0].removeprefix("--table=")


@contextmanager
def start_testbed(launcher: str, warmup: int, secure: bool = False, servers: bool = False) -> Iterator[Testbed]:
    progress(f"Starting a cluster of {launcher}")
    flags = ["--port=0", "--balancer=true", *(["--secure"] if secure else []), *(["--servers=3"] if servers else [])]
    with throw_away_cluster(*flags, launcher=launcher) as (_, address, named_pids):
        yield Testbed(address, Processes(pids_by_role(named_pids)), secure, warmup)
