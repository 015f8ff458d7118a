"""Starts and stops every server of a benchmark, and reads its CPU time and memory from Linux."""

import os
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import NamedTuple, Self

STARTED = time.monotonic()
STOP_SECONDS = 10
PORT_BLOCK = 10
UNUSED_PORT_BLOCKS = random.sample(range(10_000, 20_000, PORT_BLOCK), 1000)  # below the ports of outgoing connections
CLAIMED_BLOCKS_MAX = 20  # bounds the open files; older blocks are in use or no longer needed
PORT_CLAIMS: list[ExitStack] = []


class BenchmarkError(Exception):
    """Ends the run with a message and exit code 1."""


def progress(message: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - STARTED), 60)
    print(f"[{minutes:2}:{seconds:02}] {message}", file=sys.stderr, flush=True)


def poll(failure: str, seconds: float = 300, pause: float = 0.1) -> Iterator[None]:
    """Yields after each pause, and raises once the seconds have passed."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        yield
        time.sleep(pause)
    raise BenchmarkError(f"{failure} within {seconds:g} s")


def require(program: str, installation: str) -> str:
    path = shutil.which(program)
    if not path:
        raise BenchmarkError(f"{program} is not on PATH. Install it: {installation}")
    return path


def free_ports() -> int:
    """Returns the first of PORT_BLOCK consecutive free ports.

    A server binds its ports some time after they are chosen. Stator and its tests therefore claim a port by holding the UDP
    port of the same number, and so does this function.
    """
    while True:
        first = UNUSED_PORT_BLOCKS.pop()
        with suppress(OSError), ExitStack() as sockets:
            for port in range(first, first + PORT_BLOCK):
                sockets.enter_context(socket.socket(type=socket.SOCK_DGRAM)).bind(("127.0.0.1", port))
                socket.create_server(("127.0.0.1", port)).close()
            PORT_CLAIMS.append(sockets.pop_all())
            if len(PORT_CLAIMS) > CLAIMED_BLOCKS_MAX:
                PORT_CLAIMS.pop(0).close()
            return first


def environment(variables: Mapping[str, str]) -> dict[str, str]:
    """Leaves out the user's credentials and server settings, except for STATOR_JAVA_OPTS."""
    inherited = {name: value for name, value in os.environ.items() if name == "STATOR_JAVA_OPTS" or not name.startswith(("AWS_", "STATOR_", "ETCD_", "PG"))}
    credentials = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_EC2_METADATA_DISABLED": "true"}
    return {**inherited, **credentials, "AWS_CONFIG_FILE": os.devnull, "STATOR_NO_BUILD": "1", **variables}


def output_of(*command: object, **variables: str) -> str:
    words = list(map(str, command))
    done = subprocess.run(words, env=environment(variables), stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise BenchmarkError(f"{' '.join(words[:3])} failed:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
    return done.stdout


def cpu_seconds(pid: int) -> float:
    """Reads the clock that clock_getcpuclockid(3) returns. The 10 ms ticks in /proc are too coarse for short rounds."""
    return time.clock_gettime(~pid << 3 | 2)


class Cpu(NamedTuple):
    """Seconds. The total includes the JIT compilers."""

    total: float
    jit: float

    def since(self, earlier: "Cpu") -> "Cpu":
        return Cpu(self.total - earlier.total, self.jit - earlier.jit)

    @property
    def without_jit(self) -> float:
        return self.total - self.jit


class Process:
    """A server. Linux kills it if the harness dies."""

    def __init__(self, command: list[str], log: Path, variables: Mapping[str, str]) -> None:
        self.log = log
        self._command, self._variables = command, variables
        self.start()

    def start(self) -> None:
        self._thread_names: dict[str, str] = {}
        self._compiler_seconds: dict[str, float] = {}
        self._cpu = Cpu(0, 0)
        with self.log.open("a") as log:
            command = ["setpriv", "--pdeathsig=KILL", *self._command]
            self._process = subprocess.Popen(command, cwd=self.log.parent, env=environment(self._variables), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.pid = self._process.pid

    def send_signal(self, number: signal.Signals) -> None:
        self._process.send_signal(number)

    def stop(self, number: signal.Signals, seconds: float = STOP_SECONDS) -> None:
        self._process.send_signal(number)
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(seconds)
        self._process.kill()
        self._process.wait()

    def require_running(self) -> None:
        if self._process.poll() is not None:
            raise BenchmarkError(f"{self.log.stem} exited with {self._process.returncode}:\n{self.log.read_text()[-2000:]}")

    def cpu(self) -> Cpu:
        """A process or compiler thread that has ended counts with its last known time."""
        if self._process.poll() is None:
            for thread in os.listdir(f"/proc/{self.pid}/task"):
                with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
                    if self._thread_names.get(thread, "java\n") == "java\n":  # A new thread has not set its name yet.
                        self._thread_names[thread] = self._read(f"task/{thread}/comm")
                    if "CompilerThre" in self._thread_names[thread]:
                        self._compiler_seconds[thread] = int(self._read(f"task/{thread}/schedstat").split()[0]) / 1e9
            self._cpu = Cpu(cpu_seconds(self.pid), sum(self._compiler_seconds.values()))
        return self._cpu

    def resident_mib(self) -> float:
        return int(self._read("statm").split()[1]) * os.sysconf("SC_PAGE_SIZE") / 2**20

    def has_mapped(self, file_name: str) -> bool:
        return f"/{file_name}\n" in self._read("maps")

    def _read(self, file: str) -> str:
        return Path(f"/proc/{self.pid}/{file}").read_text()


class Servers:
    """The processes of one system, and their temporary directory. Leaving the context removes both."""

    stop_signal = signal.SIGKILL

    def __init__(self) -> None:
        self.directory = Path(tempfile.mkdtemp(prefix="stator-bench-"))
        self.processes: list[Process] = []

    def __enter__(self) -> Self:
        try:
            self.launch()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.processes:
            process.stop(self.stop_signal)
        shutil.rmtree(self.directory, ignore_errors=True)

    def launch(self) -> None:
        """Starts the processes, and returns when they are ready."""

    def start(self, name: str, *command: object, **variables: str) -> Process:
        self.processes.append(Process(list(map(str, command)), self.directory / f"{name}.log", variables))
        return self.processes[-1]

    def poll(self, failure: str, seconds: float = 300, pause: float = 0.1) -> Iterator[None]:
        """Also raises if a process exits."""
        for _ in poll(failure, seconds, pause):
            for process in self.processes:
                process.require_running()
            yield

    def cpu(self) -> Cpu:
        times = [process.cpu() for process in self.processes]
        return Cpu(sum(each.total for each in times), sum(each.jit for each in times))

    def resident_mib(self) -> float:
        return sum(process.resident_mib() for process in self.processes)
