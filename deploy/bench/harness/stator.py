"""Starts Stator in the configurations that the measurements use."""

import json
import os
import re
import signal
from collections.abc import Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from harness.builds import AOT_CACHE, Build
from harness.client import Client, Security
from harness.load import Endpoint
from harness.processes import BenchmarkError, Servers, free_ports, output_of, progress

INTERNAL_PORT_OFFSET, METRICS_PORT_OFFSET = 1, 3
SLICES = 64


class Configuration(NamedTuple):
    """One server is `stator local --single-node --in-memory`. More are `stator server` processes in three zones."""

    servers: int
    partitions: int
    secure: bool
    memory: str  # of each server
    balancer: bool = False
    flags: tuple[str, ...] = ()

    def __str__(self) -> str:
        security = "secure" if self.secure else "open"
        if self.servers == 1:
            return f"one {security} server without fsync"
        return f"{self.servers} {security} servers with {self.partitions} partition{'s' * (self.partitions > 1)}"


class Stator(Servers):
    def __init__(self, build: Build, configuration: Configuration) -> None:
        super().__init__()
        self.build, self.configuration = build, configuration
        self.ports = [free_ports() for _ in range(configuration.servers)]
        self.security: Security | None = None
        if configuration.servers == 1:
            self.stop_signal = signal.SIGTERM  # so that it deletes its data in /dev/shm

    def launch(self) -> None:
        progress(f"Starting {self.configuration}: {self.build.release}")
        if self.configuration.secure:
            self._create_keys()
        for number in range(len(self.ports)):
            self._start_server(number)
        self.await_ready()
        if self.build.has_aot_cache and not all(process.has_mapped(AOT_CACHE) for process in self.processes):
            raise BenchmarkError(f"the JVM rejected {self.build.home / AOT_CACHE}. Delete that file, or remove the option in STATOR_JAVA_OPTS that conflicts with it.")

    def add_servers(self, count: int) -> None:
        for _ in range(count):
            self.ports.append(free_ports())
            self._start_server(len(self.ports) - 1)
        self.await_ready()

    def await_ready(self) -> None:
        for port in self.ports:
            for _ in self.poll("a server did not become ready"):
                with suppress(OSError):  # the server is still starting
                    Client(port + METRICS_PORT_OFFSET, self.security).send("/ready")
                    break

    @property
    def client(self) -> Client:
        return Client(self.ports[0], self.security)

    def endpoint(self, servers: Sequence[int] = ()) -> Endpoint:
        """Addresses the servers with these numbers, or all."""
        ports = [self.ports[number] for number in servers] or self.ports
        return Endpoint(self, ports, self.security.authority if self.security else None, self.client.access_key)

    def metric(self, server: int, name: str) -> dict[str, float]:
        """Returns the values by their labels."""
        text = Client(self.ports[server] + METRICS_PORT_OFFSET, self.security).send("/metrics")
        return {labels: float(value) for labels, value in re.findall(rf"^stator_{name}({{.*}})? (\S+)$", text, re.MULTILINE)}

    def total(self, name: str) -> float:
        return sum(sum(self.metric(server, name).values()) for server in range(len(self.ports)))

    def leader(self) -> int:
        """Returns the number of the server that leads the most partitions."""
        for _ in self.poll("no partition had a leader", pause=0.5):
            led = [sum(self.metric(server, "raft_serving").values()) for server in range(len(self.ports))]
            if any(led):
                break
        return led.index(max(led))

    def require_leader(self, server: int) -> None:
        if self.leader() != server:
            raise BenchmarkError("Stator's leader changed during the measurement. Stop other work on the machine, and repeat it.")

    def admin(self, *command: object) -> Any:
        """Runs `stator cluster`."""
        security = [f"--security-dir={self.security.directory}"] if self.security else []
        address = f"--endpoint=127.0.0.1:{self.ports[0]}" if self.configuration.servers == 1 else f"--control-plane={self._members()}"
        key_id, secret = self.client.access_key
        variables = {"STATOR_CONNECT_TIMEOUT": "60s", "AWS_ACCESS_KEY_ID": key_id, "AWS_SECRET_ACCESS_KEY": secret}
        return json.loads(output_of(self.build.launcher, "cluster", *command, "--json", address, *security, **variables))

    def _members(self) -> str:
        return ",".join(f"127.0.0.1:{port + INTERNAL_PORT_OFFSET}" for port in self.ports[:3])

    def _create_keys(self) -> None:
        directory = self.directory / "keys"
        output_of(self.build.launcher, "init", "--security-dir", directory)
        values = dict(re.findall(r"(\w+)\s*=\s*(\S+)", (directory / "admin/credentials").read_text()))
        self.security = Security(directory, values["aws_access_key_id"], values["aws_secret_access_key"])

    def _start_server(self, number: int) -> None:
        port, configuration = self.ports[number], self.configuration
        java_options = os.environ.get("STATOR_JAVA_OPTS", "")
        if configuration.servers == 1:
            role = ["local", "--single-node", "--in-memory", f"--metrics-port={port + METRICS_PORT_OFFSET}"]
            java_options = f"-XX:TieredStopAtLevel=4 {java_options}"  # Clusters use the optimizing compiler, and `stator local` does not.
        else:
            role = ["server", f"--join={self._members()}", f"--internal-port={port + INTERNAL_PORT_OFFSET}", f"--az={'ABC'[number % 3]}"]
            role += [f"--data={self.directory}/server{number}", f"--object-store={self.directory}/objects", f"--balancer={configuration.balancer}".lower()]
            role += [f"--initial-partitions={configuration.partitions}", f"--split-new-tables={SLICES if configuration.partitions > 1 else 1}"]
        flags = ["--host=127.0.0.1", f"--port={port}", f"--memory={configuration.memory}", *configuration.flags]
        flags += [f"--security-dir={self.security.directory}"] if self.security else []
        directories = {"STATOR_RUN_DIR": f"{self.directory}/run", "XDG_STATE_HOME": f"{self.directory}/state"}
        self.start(f"server{number}", self.build.launcher, *role, *flags, STATOR_JAVA_OPTS=java_options, **directories)
