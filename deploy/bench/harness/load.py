"""Runs the load generator in native/, which sends the load of every measurement to Stator and to its peers.

The generator replaces placeholders of 8 bytes in prepared requests. Keys are numbers, and 100 consecutive keys form an item collection.
"""

import json
import resource
import struct
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple, Self

from harness.processes import (
    BenchmarkError,
    Cpu,
    Servers,
    cpu_seconds,
    output_of,
    require,
)

COLLECTION_ITEMS = 100

# These choose the current key, and are replaced by the number of its collection.
CHOOSE_RANDOM = "@R######"
CHOOSE_OTHER = "@O######"  # does not repeat a key within a batch
CHOOSE_NEXT = "@N######"  # counts from 0

COLLECTION = "@C######"
KEY = "@K######"
GROUP = "@G######"  # one of 1,000 values
RANDOM_HEX = "@X######"
SESSION_ID = b"@I######"
OPERATION_NUMBER = b"@T######"

BUILD_DIRECTORY = tempfile.TemporaryDirectory(prefix="stator-bench-load-")  # deleted on exit


class Request(NamedTuple):
    """The generator sends the bodies in turn. A correct response reports success, and has the marker exactly `markers` times."""

    protocol: str  # a file in native/
    settings: Mapping[str, str]  # of that file
    bodies: Sequence[bytes]
    marker: bytes
    markers: int = 1


class Endpoint(NamedTuple):
    """The ports over which the clients are spread, and the servers whose CPU counts."""

    servers: Servers
    ports: Sequence[int]
    authority: Path | None = None  # turns TLS on
    access_key: tuple[str, str] = ("test", "")


class Sample(NamedTuple):
    """A period of load. An operation takes one or more attempts, and its latency counts from its scheduled start."""

    seconds: float
    cpu: Cpu
    generator_cpu: float
    started: int
    succeeded: int
    failed: int  # operations that used all their attempts
    skipped: int  # operations that were due while no client was free
    throttled: int  # attempts, like the next two
    timeouts: int
    faults: int  # errors, wrong responses and lost connections
    response_bytes: int
    p50_ms: float
    p99_ms: float
    longest_ms: float
    longest_gap_ms: float  # without a success

    @property
    def per_second(self) -> float:
        return self.succeeded / self.seconds

    @property
    def cpu_us(self) -> float:
        return self.cpu.without_jit / max(1, self.succeeded) * 1e6


@cache
def compile_generator(protocol: str) -> Path:
    sources, program = Path(__file__).with_name("native"), Path(BUILD_DIRECTORY.name, protocol)
    compiler = require("cc", "apt-get install gcc libssl-dev")
    libraries = ["-lssl", "-lcrypto", "-lm", *(["-lnghttp2"] if protocol == "grpc" else [])]
    try:
        output_of(compiler, "-O2", "-Wall", "-Wextra", "-o", program, sources / "load.c", sources / f"{protocol}.c", *libraries)
    except BenchmarkError as error:
        raise BenchmarkError(f"{error}The generator needs libssl-dev, and for gRPC libnghttp2-dev.") from error
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    return program


class Load:
    """A generator process, which keeps its connections until the context ends. `streams` clients share each connection.

    With `own_session`, Linux's autogroup scheduling gives it as much CPU as all servers together, instead of one thread's share.
    """

    def __init__(
        self, endpoint: Endpoint, request: Request, clients: int, keys: int, *, streams: int = 1, attempts: int = 10, timeout_seconds: float = 60, own_session: bool = False
    ) -> None:
        self.servers = endpoint.servers
        program = compile_generator(request.protocol)
        with tempfile.NamedTemporaryFile(dir=BUILD_DIRECTORY.name, delete=False) as records:
            records.writelines(struct.pack("I", len(each)) + each for each in (request.marker, *request.bodies))
        settings = {
            **request.settings,
            "RECORDS": records.name,
            "MARKERS": request.markers,
            "PORTS": " ".join(map(str, endpoint.ports)),
            "CA": endpoint.authority or "",
            "KEY_ID": endpoint.access_key[0],
            "SECRET": endpoint.access_key[1],
            "CLIENTS": clients,
            "STREAMS": streams,
            "KEYS": keys,
            "ATTEMPTS": attempts,
            "TIMEOUT_SECONDS": timeout_seconds,
        }
        variables = {name: str(value) for name, value in settings.items()}
        self._process = subprocess.Popen([program], env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1, start_new_session=own_session)
        self._period_start = (0.0, Cpu(0, 0), 0.0)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.communicate()

    def start(self, rate: float = 0, count: int = 0) -> None:
        """Starts a period. Without a rate, each client sends as fast as it can. With one, more clients are used as responses get slower."""
        cpu = self.servers.cpu()
        self._period_start = (time.monotonic(), cpu, cpu_seconds(self._process.pid))
        print("run", rate, count, file=self._process.stdin)

    def report(self) -> Sample:
        """Ends a period and starts the next, while the load continues."""
        print("report", file=self._process.stdin)
        return self._read_sample()

    def pause(self) -> Sample:
        """Ends the period once all operations have ended."""
        print("pause", file=self._process.stdin)
        return self._read_sample()

    def run(self, seconds: float, rate: float = 0) -> Sample:
        self.start(rate)
        time.sleep(seconds)
        return self.pause()

    def run_times(self, count: int) -> Sample:
        self.start(count=count)
        sample = self._read_sample()
        if sample.succeeded != count:
            raise BenchmarkError(f"only {sample.succeeded} of {count} requests succeeded")
        return sample

    def _read_sample(self) -> Sample:
        line = self._process.stdout.readline() if self._process.stdout else ""
        if not line:
            raise BenchmarkError("the load generator exited")
        started, cpu_before, generator_before = self._period_start
        now, cpu, generator = self._period_start = time.monotonic(), self.servers.cpu(), cpu_seconds(self._process.pid)
        return Sample(now - started, cpu.since(cpu_before), generator - generator_before, **json.loads(line))
