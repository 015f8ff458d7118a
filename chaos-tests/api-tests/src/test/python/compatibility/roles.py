"""Starts every server role with its main settings, once as flags and once as keys of a config file."""

import re
from pathlib import Path

from .api import request
from .assertions import wait_until
from .pins import Pins
from .processes import Server, Stator

# A name without a value is a switch.
COMMON = "host=127.0.0.1 log=json log-level=WARNING"
SHARED_BY_ROLE = {
    "control-plane": "id=c1 initial-nodes=2 initial-zones=2 initial-partitions=1 replicas=1 split-new-tables=1"
    " stream-retention-ms=2000 election-timeout-ms=1000",
    "storage-node": "control-plane=127.0.0.1:7100 region=us-east-1 election-timeout-ms=1000 expiry-interval-ms=500"
    " min-free-disk-bytes=1000000 planted-bug=short-log",
    "router": "control-plane=127.0.0.1:7100 account=123456789012 region=us-east-1 election-timeout-ms=1000"
    " admission-limit=16MiB local-triggers insecure",
    "server": "az=A join=127.0.0.1:7500,127.0.0.1:7600,127.0.0.1:7700 internal-port=7500 insecure",
    "local": "split-new-tables=2 stream-retention-ms=600000 insecure",
}


class Roles:
    def __init__(self, stator: Stator, pins: Pins) -> None:
        self.stator = stator
        self.pins = pins
        self.settings: dict[int, dict[str, str]] = {}

    def start(self, role: str, source: str, own_settings: str) -> Server:
        """Starts a role. The source of its settings is 'flag' or 'config key'."""
        words = f"{COMMON} {SHARED_BY_ROLE[role]} {own_settings}".split()
        settings = {name: value for name, _, value in (word.partition("=") for word in words)}
        self.pins.add(role, (f"{source} {name}" for name in settings))
        if source == "flag":
            arguments = " ".join(f"--{name} {value}" for name, value in settings.items())
        else:
            file = Path(f"{role}-{settings['data']}.conf")
            file.write_text("# Comment\n\n" + "".join(f"{k} = {v or 'true'}\n" for k, v in settings.items()))
            arguments = f"--config={file}"
        server = self.stator.start(f"{role} {arguments}")
        self.settings[server.process.pid] = settings
        return server

    def metrics_port(self, server: Server) -> int:
        return int(self.settings[server.process.pid]["metrics-port"])

    def wait_for(self, path: str, server: Server) -> None:
        """Waits for status 200 on the metrics port, and checks that the server uses the given data directory."""

        def succeeds() -> bool:
            server.expect_running()
            try:
                return request(self.metrics_port(server), "GET", path).status == 200 and data.is_dir()
            except ConnectionError:
                return False

        data = Path(self.settings[server.process.pid].get("data", "."))
        wait_until(f"{server.log.stem} serves {path} and has created {data}", succeeds)

    def observe_declared_settings(self) -> None:
        """Notes every flag in a role's help, which includes those that need an external service to start."""
        for role in SHARED_BY_ROLE:
            names = re.findall(r"^ {1,8}(?:-\w+, )?--([a-z-]+)", self.stator.output(f"{role} --help"), re.MULTILINE)
            self.pins.add(role, (f"declares {name}" for name in names))
