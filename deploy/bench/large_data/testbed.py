"""A cluster of separate processes in which a storage node can be destroyed and replaced."""

import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any

from cluster import STATOR
from comparison.processes import Processes
from comparison.stator_cluster import run_stator
from systems import free_addresses, poll, stator_request


class Testbed:
    def __init__(self, directory: Path, memory: str, stack: ExitStack) -> None:
        self._directory = directory
        self._memory = memory
        self._stack = stack
        self._servers: dict[str, subprocess.Popen[bytes]] = {}
        self._store = f"--object-store={directory}/store"
        self._control_plane, raft, self.address = addresses = free_addresses(3)
        ports = {address: address.partition(":")[2] for address in addresses}
        member_ports = [f"--service-port={ports[self._control_plane]}", f"--raft-port={ports[raft]}"]
        (directory / "store").mkdir()
        layout = ["--initial-nodes=3", "--split-new-tables=8", "--balancer=true"]
        self._start("member", "control-plane", *member_ports, *layout, "--memory=small", self._store)
        for zone in "ABC":
            self.start_node(zone)
        self._start("router", "router", f"--control-plane={self._control_plane}", f"--port={ports[self.address]}", "--memory=2g")

    def _start(self, name: str, *arguments: str) -> None:
        with (self._directory / f"{name}.log").open("a") as log:
            command = [STATOR, *arguments, f"--data={self._directory / name}"]
            self._servers[name] = self._stack.enter_context(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        self._stack.callback(self._servers[name].kill)

    def start_node(self, zone: str, *more: str) -> None:
        network = [f"--control-plane={self._control_plane}", "--service-port=0", "--raft-port=0"]
        self._start(zone, "storage-node", *network, f"--az={zone}", f"--memory={self._memory}", self._store, *more)

    def destroy_node(self, zone: str) -> str:
        """Kills a node and deletes its data. Returns its ID."""
        node: str = next(each["node"] for each in self.status()["nodes"] if each["az"] == zone)
        server = self._servers.pop(zone)
        server.kill()
        server.wait()
        shutil.rmtree(self._directory / zone)
        return node

    def require_running(self) -> None:
        for name, server in self._servers.items():
            if server.poll() is not None:
                raise RuntimeError(f"the server {name} exited:\n{(self._directory / f'{name}.log').read_text()[-2000:]}")

    def status(self) -> Any:
        return run_stator("cluster", "status", "--control-plane", self._control_plane)

    def call(self, operation: str, **body: object) -> Any:
        return stator_request(operation, "{", **body).send(self.address)

    def processes(self) -> Processes:
        return Processes({name: [server.pid] for name, server in self._servers.items()})

    def peak_node_mib(self) -> int:
        statuses = (Path(f"/proc/{self._servers[zone].pid}/status").read_text() for zone in "ABC")
        return max(int(re.findall(r"VmHWM:\s+(\d+)", status)[0]) for status in statuses) // 1024


@contextmanager
def start_testbed(memory: str) -> Iterator[Testbed]:
    with tempfile.TemporaryDirectory(prefix="stator-bench-") as directory, ExitStack() as stack:
        testbed = Testbed(Path(directory), memory, stack)
        for _ in poll("the cluster did not start"):
            testbed.require_running()
            with suppress(OSError):  # the router is still starting
                testbed.call("ListTables")
                break
        yield testbed
