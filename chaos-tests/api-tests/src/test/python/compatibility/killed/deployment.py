"""The processes of a cluster that a recording kills at a chosen point."""

import signal
import time

from ..api import request
from ..assertions import TIMEOUT_SECONDS, expect, wait_until
from ..database import DATA, Database
from ..processes import Stator

ZONES = "ABCA"  # A fourth server can take a replica from the first.
FIRST_PORT = 8000


def internal_port(index: int) -> int:
    return 7100 + 100 * index


def metrics_port(index: int) -> int:
    return internal_port(index) + 2


def server_command(index: int) -> str:
    members = ",".join(f"127.0.0.1:{internal_port(member)}" for member in range(3))
    ports = f"--internal-port {internal_port(index)} --port {FIRST_PORT + index}"
    return f"server --join {members} {ports} --az {ZONES[index]} --data {DATA}/s{index + 1}"


class Deployment:
    """Several processes of `stator server`, or `stator local` if their number is 0."""

    def __init__(self, stator: Stator, servers: int, with_failpoints: bool) -> None:
        flags = " --planted-bug halt" if with_failpoints else ""
        commands = [server_command(index) for index in range(servers)] or ["local"]
        self.servers = [stator.start(command + flags) for command in commands]
        for index in range(servers):
            self.wait_until_ready(index)
        self.database = Database(stator, self.servers[0], port=FIRST_PORT if servers else None)

    def wait_until_ready(self, index: int) -> None:
        def ready() -> bool:
            self.servers[index].expect_running()
            try:
                return request(metrics_port(index), "GET", "/ready").status == 200
            except ConnectionError:
                return False

        wait_until(f"server {index + 1} is ready", ready)

    def node_id(self, index: int) -> str:
        nodes = self.database.api.status()["nodes"]
        return str(next(node["id"] for node in nodes if node["address"].endswith(f":{internal_port(index) + 3}")))

    def halt_during(self, command: str, *failpoints: str) -> None:
        """Submits a job. The first node that reaches a failpoint raises SIGKILL, and the others are then killed."""
        for partitions in DATA.rglob("partitions"):
            partitions.with_name("halt-at").write_text("".join(f"{point}\n" for point in failpoints))
        client = self.database.stator.start(f"{command} {self.database.endpoint_flag}")
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while all(server.process.poll() is None for server in self.servers):
            expect(client.process.poll() is None, f"The job ended without reaching {failpoints}:\n{client.output()}")
            expect(time.monotonic() < deadline, f"No node reached {failpoints}")
            time.sleep(0.002)
        self.kill()
        client.kill()
        halted = any(f"halting at {failpoints[0]}" in server.output() for server in self.servers)
        expect(halted, f"No node halted at {failpoints[0]}")
        for file in list(DATA.rglob("halt-at")):
            file.unlink()

    def kill(self) -> None:
        """Signals all processes before it waits for any, so that none reacts to the loss of another."""
        for server in self.servers:
            server.send(signal.SIGKILL)
        for server in self.servers:
            expect(server.exit_code() == -signal.SIGKILL, f"{server.log} did not end with SIGKILL")
